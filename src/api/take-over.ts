import { z } from 'zod';
import { celList, exactlyOneOf, rule, validated, type ValidationRule } from './cel.ts';
import { KEEPS_CLUSTER_DOMAIN } from './cluster-domain.ts';
import { objectName, timestamp } from './common-schemas.ts';
import { DEFAULT_CLIENT_PORT } from './ports.ts';

const SERVERS_MAX = 32;

// It is written into a zoo.cfg, and compared with the paths of mounts.
const directory = z
  .string()
  .max(512)
  .meta(
    validated(
      rule(
        "self.matches('^(/[-A-Za-z0-9_.@+]+)+/?$') && !(self + '/').contains('/../')",
        'a directory must be an absolute path of letters, digits and -_.@+, without .., such as /data',
      ),
    ),
  );

// It becomes a path in a zoo.cfg.
const secretFile = z
  .string()
  .max(512)
  .meta(
    validated(
      rule(
        "self.matches('^[a-z0-9][-a-z0-9.]*/([-._a-zA-Z0-9]|[{]pod[}])+$')",
        'a file must be SECRET/KEY: the name of a Secret and one of its keys, such as zookeeper-tls/{pod}.jks',
      ),
    ),
  );

const sourceStores = z.object({
  keyStore: secretFile.describe(
    'The key store in JKS, PKCS12 or PEM, as SECRET/KEY. {pod} in a key stands for the name of each pod of the StatefulSet, or with servers of each member.',
  ),
  privateKey: secretFile.optional().describe('The private key in PEM, if it is not in the key store.'),
  keyStorePassword: secretFile.optional().describe('The password of the key store or of the private key.'),
  trustStore: secretFile.describe('The trust store, as SECRET/KEY. It must accept the certificates of the servers.'),
  trustStorePassword: secretFile.optional().describe('The password of the trust store.'),
});

const KDCS_MAX = 8;

/** It is written into a zoo.cfg. */
function matching(pattern: string, message: string): z.ZodString {
  return z
    .string()
    .max(260)
    .meta(validated(rule(`self.matches('^${pattern}$')`, message)));
}

const principal = matching(
  '[-._a-zA-Z0-9]+/[-._a-zA-Z0-9]+',
  'a principal must be NAME/_HOST or NAME/HOST without the realm, such as zkquorum/_HOST',
);

// Not a krb5.conf: that can load code into the pods, and names hosts that the restrictions of the installer would not see.
const quorumKerberos = z.object({
  keytab: matching(
    '[a-z0-9][-a-z0-9.]*/[-._a-zA-Z0-9]+',
    'keytab must be SECRET/KEY without {pod}: merge the keytabs of all servers into one',
  ).describe(
    'One keytab for all pods, as SECRET/KEY. It has the keys of both principals, and with _HOST in servicePrincipal one for the host of each member.',
  ),
  realm: matching('[-._a-zA-Z0-9]+', 'realm must be a name such as EXAMPLE.COM').describe(
    'The realm of the principals.',
  ),
  kdcs: z
    .array(matching('[-.:a-zA-Z0-9\\\\[\\\\]]+:[0-9]{1,5}', 'a KDC must be host:port, such as kdc.example.com:88'))
    .min(1)
    .max(KDCS_MAX)
    .describe('The KDCs of the realm, as host:port.'),
  servicePrincipal: principal.describe(
    'quorum.auth.kerberos.servicePrincipal of its zoo.cfg. _HOST stands for the host in the server.N line of each server and member.',
  ),
  learnerPrincipal: principal
    .optional()
    .describe(
      'The principal of the section QuorumLearner of its JAAS file. _HOST stands for the host of each old pod, and for that of the first old server in the members. Default: servicePrincipal.',
    ),
});

/** A running ensemble that a cluster takes over. */
export const takeOver = z
  .object({
    statefulSet: objectName('bootstrap.takeOver.statefulSet', 63)
      .optional()
      .describe(
        'A StatefulSet of this namespace, whose servers are replaced on their own volumes. It must have the annotation zabkeeper.dev/take-over-by with the name of this cluster.',
      ),
    directories: z
      .object({
        dataDir: directory.describe('dataDir of its zoo.cfg.'),
        dataLogDir: directory.describe('dataLogDir of its zoo.cfg; the same as dataDir if it has none.'),
      })
      .optional()
      .describe(
        'With statefulSet: where its servers keep their data, as paths in their container. Default: what the StatefulSet or the four-letter word conf shows. Read only before the first change of the source.',
      ),
    servers: z
      .array(
        z
          .string()
          .max(260)
          .meta(
            validated(
              rule(
                "self.matches('^[^[:space:],/]+:[0-9]{1,5}$')",
                'a server must be host:port, such as zk1.example.com:2181',
              ),
            ),
          ),
      )
      .min(1)
      .max(SERVERS_MAX)
      .optional()
      .describe(
        'All servers of an ensemble elsewhere, as host:port. The host is that of the server.N line, the port is the client port.',
      ),
    credentialsSecret: objectName('bootstrap.takeOver.credentialsSecret')
      .optional()
      .describe(
        'With servers: a Secret with the username and password of a user that may reconfigure the ensemble. It must have the annotation zabkeeper.dev/take-over-by with the name of this cluster.',
      ),
    quorumTls: sourceStores
      .extend({
        hostnameVerification: z.boolean().optional().describe('false if ssl.quorum.hostnameVerification is.'),
      })
      .optional()
      .describe('For a source with sslQuorum: its stores ssl.quorum.*. They are used until the old servers are gone.'),
    quorumJaas: secretFile
      .optional()
      .describe(
        'For a source with quorum.auth.learnerRequireSasl and passwords: its JAAS file with the sections QuorumServer and QuorumLearner, as SECRET/KEY. It is used until the old servers are gone.',
      ),
    quorumKerberos: quorumKerberos
      .optional()
      .describe(
        'For a source with quorum.auth.learnerRequireSasl and Kerberos, instead of quorumJaas. It is used until the old servers are gone.',
      ),
    clientTls: sourceStores
      .optional()
      .describe(
        'For a source with TLS for clients: its stores ssl.*. Listeners with TLS use them for as long as this field is set, and the operator connects with them.',
      ),
    goal: z
      .enum(['Trial', 'Complete', 'Revert', 'Attach'])
      .default('Trial')
      .describe(
        'How far to go. Trial: zabkeeper serves the data, and everything can be reverted. Complete: the old servers leave, which is final. Revert: restore the source as it was. Attach: only observe an ensemble elsewhere, for backups and metrics.',
      ),
  })
  .meta(
    validated(
      exactlyOneOf('bootstrap.takeOver', { statefulSet: 'in this namespace', servers: 'an ensemble elsewhere' }),
      rule(
        '!has(self.directories) || has(self.statefulSet)',
        'directories needs statefulSet: remove it, because the volumes of servers elsewhere are not used',
      ),
      rule(
        '!has(self.quorumJaas) || !has(self.quorumKerberos)',
        'quorumKerberos replaces the JAAS file: remove quorumJaas',
      ),
      rule("self.goal != 'Attach' || has(self.servers)", 'goal Attach needs servers: list them instead of statefulSet'),
      rule(
        "!has(self.servers) || has(self.credentialsSecret) || self.goal in ['Attach', 'Revert']",
        'servers needs credentialsSecret: name a Secret with the username and password for reconfig',
      ),
    ),
  )
  .describe('A running ensemble of Apache ZooKeeper to take over without downtime.');

/** The stages from which there is no way back. */
export const FINAL_STAGES = ['Moving', 'Retiring', 'Securing', 'Completed'] as const;

const sourceServer = z.object({
  id: z.int().describe('Its server id.'),
  name: z.string().describe('Its pod, or its client address.'),
  host: z.string().describe('The host of its server.N line.'),
  quorumPort: z.int().describe('Its quorum port.'),
  electionPort: z.int().describe('Its election port.'),
  clientPort: z.int().optional().describe('The client port of its server.N line.'),
  role: z.enum(['participant', 'observer']).describe('Whether it votes.'),
});

const sourceLayout = z.object({
  uid: z.string().describe('The UID of the original StatefulSet.'),
  generation: z.int().describe('Its generation.'),
  manifestSha256: z.string().describe('The checksum of the manifest that is kept for the way back.'),
  container: z.string().describe('The container that runs ZooKeeper.'),
  clientPort: z.int().describe('Its client port.'),
  dataDir: z.string().describe('Its directory for snapshots.'),
  dataLogDir: z.string().describe('Its directory for the transaction log.'),
  runAsUser: z.int().describe('Its user.'),
  fsGroup: z.int().optional().describe('The group of its volumes.'),
});

/** What was found before the first change, and how far the take-over is. */
export const takeOverStatus = z
  .object({
    id: z.string().describe('The UID of the resource that this take-over belongs to.'),
    stage: z
      .enum(['Replacing', 'Joining', 'Trial', 'Attached', 'Reverting', 'Reverted', ...FINAL_STAGES])
      .describe(
        'Replacing: the pods of the StatefulSet change to zabkeeper. Joining: the members of this cluster synchronize. Trial, Attached, Reverted: that goal is reached. Reverting: on the way back. Moving: the old servers lose their votes; from here on there is no way back. Retiring: they are stopped. Securing: the members restart with TLS and secret session passwords.',
      ),
    startedAt: timestamp.describe('When the source was examined.'),
    zxid: z.string().describe('The last transaction of the source at that time.'),
    reconfigEnabled: z.boolean().describe('The source allowed reconfiguration at that time.'),
    attachOnly: z.boolean().describe('It began with the goal Attach.'),
    replicas: z.int().describe('How many members of this cluster join. Scaling waits for the end of the take-over.'),
    servers: z.array(sourceServer).max(SERVERS_MAX).describe('The servers of the source.'),
    clientServices: z
      .array(z.string().max(253))
      .optional()
      .describe('The Services of the source that forward to the members once the way back is closed.'),
    clientServicesRepairedAt: timestamp
      .optional()
      .describe('When the operator last tried to redirect one of them again.'),
    statefulSet: sourceLayout.optional().describe('The detected layout of the StatefulSet.'),
  })
  .meta({ 'x-kubernetes-map-type': 'atomic' });

const NOT_ACTIVE =
  "!has(self.status) || !has(self.status.takeOver) || self.status.takeOver.stage == 'Reverted' || !oldSelf.spec.?bootstrap.?takeOver.hasValue() || self.status.takeOver.stage == 'Completed' && !self.spec.?bootstrap.?takeOver.hasValue()";
const GOAL = "self.spec.?bootstrap.?takeOver.?goal.orValue('')";

/** Members can change from the credentials of the source to their own certificates, or will not have to. */
const MAY_BORROW = `self.spec.tls.enabled || ${GOAL} in ['', 'Attach', 'Revert'] || self.?status.?takeOver.?stage.orValue('') == 'Completed'`;

const CLIENT_TLS = 'self.spec.?bootstrap.?takeOver.?clientTls.hasValue()';

/** The operator probes at this listener: with the certificate of `clientTls`, as a user of `usersSecret`, or with the keytab of `kerberos`. */
const ADMITS_OPERATOR = `one.port == ${DEFAULT_CLIENT_PORT} && (${CLIENT_TLS} || one.tls != 'Required' && !('x509' in one.authentication)) && (size(one.authentication) == 0 || 'x509' in one.authentication || 'sasl' in one.authentication && (has(self.spec.clientAuthentication.usersSecret) || has(self.spec.clientAuthentication.kerberos)))`;

/** A take-over creates no member before it has recorded the source, and none with an id that is too low. */
const AWAITS_FREE_IDS =
  'oldSelf.spec.?bootstrap.?takeOver.hasValue() && !self.?status.?bootstrap.hasValue() && (!self.?status.?takeOver.hasValue() || self.status.takeOver.servers.exists(server, server.id > oldSelf.spec.serverIdOffset))';

/** Without optional values: the API server cannot estimate the cost of comparing two of them. */
function unchanged(field: string): string {
  const path = `spec.bootstrap.takeOver.${field}`;
  return `(!has(oldSelf.${path}) || has(self.${path}) && self.${path} == oldSelf.${path})`;
}

/** The rules of a CoordinationCluster that compare `takeOver` with other fields. */
export const TAKE_OVER_RULES: readonly ValidationRule[] = [
  rule(
    "self.spec.?bootstrap.?takeOver.?statefulSet.orValue('') != self.metadata.name",
    'the cluster needs another name than the StatefulSet that it takes over: both exist at the same time',
    '.spec.bootstrap',
  ),
  rule(
    `${NOT_ACTIVE} || ${GOAL} != '' && ${unchanged('statefulSet')} && ${unchanged('servers')} && ${KEEPS_CLUSTER_DOMAIN}`,
    'the source and clusterDomain cannot be changed during a take-over: set goal to Revert first',
    '.spec.bootstrap',
  ),
  rule(
    `${NOT_ACTIVE} || !(self.status.takeOver.stage in ${celList(FINAL_STAGES)}) || ${GOAL} == 'Complete'`,
    'goal must stay Complete: the old servers are leaving, which cannot be reverted',
    '.spec.bootstrap',
  ),
  rule(
    `${NOT_ACTIVE} || ${GOAL} == 'Revert' || (${GOAL} == 'Attach') == self.status.takeOver.attachOnly`,
    'goal cannot be changed to or from Attach: set it to Revert first',
    '.spec.bootstrap',
  ),
  rule(
    `${GOAL} == '' || !self.spec.hibernated || self.?status.?bootstrap.hasValue()`,
    'hibernated cannot be set during a take-over: use paused',
    '.spec.hibernated',
  ),
  rule(
    `${GOAL} == '' || self.?status.?bootstrap.hasValue() || self.spec.listeners.exists(one, ${ADMITS_OPERATOR})`,
    `a take-over needs a listener on port ${DEFAULT_CLIENT_PORT} that admits the operator: it may require TLS or x509 only with takeOver.clientTls, and sasl only with usersSecret or kerberos`,
    '.spec.listeners',
  ),
  rule(
    `${MAY_BORROW} || !has(self.spec.bootstrap.takeOver.quorumTls) && !has(self.spec.bootstrap.takeOver.quorumJaas)`,
    "quorumTls and quorumJaas need tls.enabled: the members change from the source's credentials to their own certificates",
    '.spec.tls',
  ),
  rule(
    `${MAY_BORROW} || !has(self.spec.bootstrap.takeOver.quorumKerberos)`,
    "quorumKerberos needs tls.enabled: the members change from the source's credentials to their own certificates",
    '.spec.tls',
  ),
  rule(
    `self.spec.serverIdOffset == oldSelf.spec.serverIdOffset || ${AWAITS_FREE_IDS}`,
    "serverIdOffset cannot be changed: a member's id is written into its data; make a new cluster",
    '.spec.serverIdOffset',
  ),
];

/** See {@link takeOver}. */
export type TakeOver = z.output<typeof takeOver>;
/** The key store and the trust store of a source. */
export type SourceStores = z.output<typeof sourceStores>;
/** How the servers of a source log in to each other with Kerberos. */
export type QuorumKerberos = z.output<typeof quorumKerberos>;
/** See {@link takeOverStatus}. */
export type TakeOverStatus = z.output<typeof takeOverStatus>;
/** Where and how the servers of a StatefulSet keep their data. */
export type SourceLayout = z.output<typeof sourceLayout>;
