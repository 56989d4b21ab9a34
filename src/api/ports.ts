/** The ports of a member besides those of `spec.listeners`, by the names that Services and probes use. */
export const PORTS = { operator: 2182, quorum: 2888, election: 3888, admin: 8080, metrics: 7000 } as const;

/** The port of the default listener. */
export const DEFAULT_CLIENT_PORT = 2181;

/** A plaintext client port on the loopback interface of each pod, for `kubectl exec` and `kubectl port-forward`. */
export const LOCAL_CLIENT_PORT = 2180;

/** Where the archiver serves its status and metrics. */
export const ARCHIVER_PORT = 8080;
