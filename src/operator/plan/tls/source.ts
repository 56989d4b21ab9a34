import type { Credentials } from '../../resources/tls/secrets.ts';
import type { Report, Step } from '../model.ts';

/** What the operator's CA or cert-manager provides. It has either credentials or a report. */
export interface CertificateSource {
  /** A valid key pair for every identity. */
  readonly credentials?: Credentials;
  /** Why there are none. */
  readonly report?: Report;
  /** The steps that request new certificates. */
  readonly steps: readonly Step[];
}
