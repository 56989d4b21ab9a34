import { parseZooCfg } from '../../../config/zoo-cfg.ts';
import { PeerDirectory } from '../../peer-directory.ts';
import { RejectionLog } from '../../rejection-log.ts';
import { SILENT } from '../../../../common/testing/silent-logger.ts';
import { ServerTls } from '../../tls/server-tls.ts';
import { PeerSecurity } from '../peer-security.ts';

/** Neither TLS nor SASL. */
export function plainSecurity(): PeerSecurity {
  const { config } = parseZooCfg('dataDir=/data', 'zoo.cfg', () => '');
  return new PeerSecurity(
    config,
    new ServerTls(SILENT, new RejectionLog(SILENT)),
    new PeerDirectory(config.ensemble),
    SILENT,
  );
}
