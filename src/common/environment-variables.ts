/**
 * `true` once the ensemble has been bootstrapped. A server that then starts with an empty disk has lost its data: it must synchronize
 * from the leader and must not bootstrap again. Kubernetes resolves the value whenever a container starts, so a pod created before the
 * bootstrap receives it when its container restarts.
 */
export const BOOTSTRAPPED_VARIABLE = 'ZABKEEPER_BOOTSTRAPPED';

/** How many milliseconds a server continues to serve clients after SIGTERM. */
export const STOP_DELAY_VARIABLE = 'ZABKEEPER_STOP_DELAY_MS';

/** `true` makes a server reject symbolic links in its data directories. */
export const REJECT_LINKS_VARIABLE = 'ZABKEEPER_REJECT_LINKS';

/** The client port of this host that zabctl connects to without `--server`. */
export const CLIENT_PORT_VARIABLE = 'ZABCTL_CLIENT_PORT';
