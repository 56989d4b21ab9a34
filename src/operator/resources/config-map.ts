import { oncePerEnsemble, ownedMetadata } from './ensemble.ts';
import type { ConfigMap } from './kubernetes.ts';
import { configMapName } from './names.ts';
import { zooCfg } from './zoo-cfg.ts';

/**
 * The ConfigMap with the current zoo.cfg, which new pods mount. Existing pods keep theirs, see {@link configMapName}.
 */
export const configMap = oncePerEnsemble((ensemble): ConfigMap => {
  const { cluster } = ensemble;
  const text = zooCfg(ensemble);
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(cluster, configMapName(cluster, text)),
    data: { 'zoo.cfg': text },
    immutable: true,
  };
});
