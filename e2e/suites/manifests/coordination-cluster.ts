import type { InvalidManifests } from './cases.ts';

const affinityTo = (operator: string): object => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'disk', operator, values: ['fast'] }] }],
    },
  },
});

const SPREAD = { topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'DoNotSchedule', maxSkew: 1 };

const EXTENSIONS: InvalidManifests = {
  'a privileged sidecar': {
    spec: { sidecars: [{ name: 'a', image: 'a', securityContext: { privileged: true } }] },
    message: /unknown field .*privileged/,
  },
  'a sidecar that mounts a volume of the operator': {
    spec: { sidecars: [{ name: 'a', image: 'a', volumeMounts: [{ name: 'session', mountPath: '/mnt' }] }] },
    message: /volumeMounts must name data or a volume of spec.volumes/,
  },
  'a mount that leaves /mnt': {
    spec: { volumeMounts: [{ name: 'data', mountPath: '/mnt/../app' }] },
    message: /volumeMounts must be plain paths/,
  },
  'a variable of the operator': {
    spec: { env: [{ name: 'ZABKEEPER_BOOTSTRAPPED', value: 'false' }] },
    message: /env must not set/,
  },
  'a log level from another variable': {
    spec: { env: [{ name: 'LOG_LEVEL', value: '$(SECRET)' }] },
    message: /LOG_LEVEL must be debug/,
  },
  'members that run as root': {
    spec: { podSecurityContext: { runAsUser: 0 } },
    message: /runAsUser.*greater than or equal to 1/,
  },
};

const SIZE: InvalidManifests = {
  'an even number of voters': { spec: { replicas: 4 }, message: /replicas must be odd/ },
  'too many voters': { spec: { replicas: 11 }, message: /replicas must be 9 or fewer/ },
  'no voters': { spec: { replicas: 0 }, message: /replicas must be odd/ },
  'server ids above the maximum': {
    spec: { serverIdOffset: 250 },
    message: /serverIdOffset must be between 0 and 245/,
  },
  'certificates without a lifetime': {
    spec: { tls: { certificateLifetimeDays: 0 } },
    message: /certificateLifetimeDays must be between 1 and 3650/,
  },
  'a CA that its certificates outlive': {
    spec: { tls: { caLifetimeDays: 100 } },
    message: /caLifetimeDays must be at least three times/,
  },
  'too many observers': {
    spec: { observers: { replicas: 17 } },
    message: /observers\.replicas must be between 0 and 16: the leader sends every write to each of them/,
  },
  'ids of observers above the maximum': {
    spec: { serverIdOffset: 240, observers: { replicas: 1 } },
    message: /observers need serverIdOffset to be 229 or less/,
  },
  'a number of voters that exceeds 32 bits': {
    spec: { replicas: 2_147_483_649 },
    message: /replicas must be 9 or fewer/,
  },
  'a negative number of observers': {
    spec: { observers: { replicas: -1 } },
    message: /observers\.replicas must be between 0 and 16/,
  },
  'a negative server id': { spec: { serverIdOffset: -1 }, message: /serverIdOffset must be between 0 and 245/ },
};

const NAMES: InvalidManifests = {
  'a name that is too long': {
    name: 'a'.repeat(41),
    spec: {},
    message: /metadata\.name must have 40 characters or fewer/,
  },
  'a name with a dot': { name: 'my.zoo', spec: {}, message: /metadata\.name must begin with a letter and have only/ },
  'a name that begins with a digit': { name: '3zoo', spec: {}, message: /metadata\.name must begin with a letter/ },
  'an invalid DNS domain': { spec: { clusterDomain: 'under_score' }, message: /clusterDomain must be a DNS domain/ },
  'a DNS domain with a label that is too long': {
    spec: { clusterDomain: `${'a'.repeat(64)}.local` },
    message: /clusterDomain must be a DNS domain/,
  },
  'a DNS domain that makes addresses too long': {
    spec: { clusterDomain: `${'a'.repeat(40)}.${'b'.repeat(44)}` },
    message: /clusterDomain must have 84 characters or fewer: the addresses of members end with it/,
  },
  'a misspelled field': { spec: { replica: 3 }, message: /unknown field "spec\.replica"/ },
};

const STORAGE: InvalidManifests = {
  'a volume that is too small': { spec: { storage: { size: '1Mi' } }, message: /storage\.size must be 64Mi or more/ },
  'a volume that is too large': {
    spec: { storage: { size: '100Ei' } },
    message: /storage\.size must be 1Ei or less/,
  },
  'a negative size': { spec: { storage: { size: '-5Gi' } }, message: /storage\.size must be 64Mi or more/ },
  'an empty name of a StorageClass': {
    spec: { storage: { storageClassName: '' } },
    message: /storage\.storageClassName must be a name of lower-case letters/,
  },
  'a size that is not a quantity': {
    spec: { storage: { size: 'big' } },
    message: /must be an amount such as 512Mi, 1Gi/,
  },
  'an invalid name of a StorageClass': {
    spec: { storage: { storageClassName: 'Fast SSD' } },
    message: /storage\.storageClassName must be a name of lower-case letters/,
  },
  'an unknown value of whenScaled': {
    spec: { storage: { whenScaled: 'Drop' } },
    message: /Unsupported value: "Drop": supported values: "Retain", "Delete"/,
  },
  'an unknown value of whenDeleted': {
    spec: { storage: { whenDeleted: 'Recycle' } },
    message: /Unsupported value: "Recycle": supported values: "Retain", "Delete"/,
  },
};

const CONFIG: InvalidManifests = {
  'a key of zoo.cfg that the operator sets': {
    spec: { config: { dataDir: '/tmp' } },
    message: /config must not set keys that the operator sets itself \(.*\): remove the key/,
  },
  'a list of members in zoo.cfg': {
    spec: { config: { 'server.1': 'a:1:2' } },
    message: /config must not list members .*: the operator writes them from replicas/,
  },
  'a key of zoo.cfg that has a field in spec': {
    spec: { config: { tickTime: 100 } },
    message: /config must not set tickTime: set spec\.tickTimeMs instead/,
  },
  'a super user in zoo.cfg': {
    spec: { config: { 'DigestAuthenticationProvider.superDigest': 'super:x' } },
    message: /the operator creates the super user; its password is in the Secret/,
  },
  'an unknown key of zoo.cfg': {
    spec: { config: { tickTimes: 100 } },
    message: /config accepts only these keys of zoo\.cfg: 4lw/,
  },
  'a line break in a list of words': {
    spec: { config: { '4lw.commands.whitelist': 'srvr\ndataDir=/tmp' } },
    message: /config\.4lw\.commands\.whitelist must be four-letter words with commas/,
  },
  'a line break in a number': {
    spec: { config: { snapCount: '1000\nskipACL=yes' } },
    message: /config\.snapCount must be a whole number from 2 to/,
  },
  'a line break in a key': {
    spec: { config: { 'snapCount=1\nskipACL': 'yes' } },
    message: /config accepts only these keys of zoo\.cfg/,
  },
  'an empty key': {
    spec: { config: { '': 1 } },
    message: /config accepts only these keys of zoo\.cfg/,
  },
  'an empty number': {
    spec: { config: { snapCount: '' } },
    message: /config\.snapCount must be a whole number from 2 to/,
  },
  'a session timeout of 0': {
    spec: { config: { maxSessionTimeout: 0 } },
    message: /config\.maxSessionTimeout must be a whole number from 1 to/,
  },
  'a word instead of a number': {
    spec: { config: { snapCount: 'many' } },
    message: /config\.snapCount must be a whole number from 2 to/,
  },
  'a number that is too large': {
    spec: { config: { 'jute.maxbuffer': '2147483648' } },
    message: /config\.jute\.maxbuffer must be a whole number from 1024 to 1073741824/,
  },
  'a negative number of connections': {
    spec: { config: { maxClientCnxns: -1 } },
    message: /config\.maxClientCnxns must be a whole number from 0 to/,
  },
  'too few retained snapshots': {
    spec: { config: { 'autopurge.snapRetainCount': 1 } },
    message: /config\.autopurge\.snapRetainCount must be a whole number from 3 to/,
  },
  'a switch that is neither on nor off': {
    spec: { config: { skipACL: 'maybe' } },
    message: /config\.skipACL must be 'yes' or 'no', in quotes/,
  },
  'a minimum session timeout above the maximum': {
    spec: { config: { minSessionTimeout: 60_000 } },
    message: /config\.minSessionTimeout .* must not be above config\.maxSessionTimeout \(default 20 \* tickTimeMs\)/,
  },
  'a tick that is too short': { spec: { tickTimeMs: 5 }, message: /tickTimeMs must be between 100 and 60000/ },
  'an initLimit of 0': { spec: { initLimitTicks: 0 }, message: /initLimitTicks must be between 1 and 10000/ },
  'a replacement without delay': {
    spec: { replacement: { afterSeconds: 0 } },
    message: /afterSeconds must be 10 or more/,
  },
  'no replacement a day': { spec: { replacement: { perDayMax: 0 } }, message: /perDayMax must be between 1 and 24/ },
  'a syncLimit of 0': { spec: { syncLimitTicks: 0 }, message: /syncLimitTicks must be between 1 and 10000/ },
};

const PODS: InvalidManifests = {
  'an image with a space': {
    spec: { image: 'zab keeper' },
    message: /image must be one image reference without spaces/,
  },
  'an image with https://': {
    spec: { image: 'https://registry.example.com/zabkeeper:0.1.0' },
    message: /image must be one image reference without spaces and without https:/,
  },
  'a duplicate image pull Secret': {
    spec: { imagePullSecrets: [{ name: 'registry' }, { name: 'registry' }] },
    message: /imagePullSecrets must not name a Secret twice/,
  },
  'an unknown image pull policy': {
    spec: { imagePullPolicy: 'Sometimes' },
    message: /Unsupported value: "Sometimes": supported values: "Always", "IfNotPresent", "Never"/,
  },
  'a resource request that is not a quantity': {
    spec: { resources: { requests: { memory: '1 GB' } } },
    message: /resources must be amounts such as 500m or 2 for cpu/,
  },
  'a negative resource request': {
    spec: { resources: { requests: { cpu: '-1' } } },
    message: /resources must not be negative/,
  },
  'an unknown resource': {
    spec: { resources: { limits: { mem: '1Gi' } } },
    message: /resources may only name cpu, memory, ephemeral-storage/,
  },
  'a request above the limit': {
    spec: { resources: { requests: { cpu: 2 }, limits: { cpu: '500m' } } },
    message: /resources\.requests\.cpu must not be above resources\.limits\.cpu/,
  },
  'a memory limit that is too low': {
    spec: { resources: { limits: { memory: '32Mi' } } },
    message: /resources\.limits\.memory must be 192Mi or more/,
  },
  'a pod label of the operator': {
    spec: { podLabels: { 'app.kubernetes.io/name': 'books' } },
    message: /keys that begin with zabkeeper\.dev\/ or app\.kubernetes\.io\/ belong to the operator/,
  },
  'a pod label of Kubernetes': {
    spec: { podLabels: { 'controller-revision-hash': 'mine' } },
    message: /podLabels must not have keys that Kubernetes gives each pod itself/,
  },
  'the annotation of kubectl rollout restart': {
    spec: { podAnnotations: { 'kubectl.kubernetes.io/restartedAt': '2026-01-01T00:00:00Z' } },
    message:
      /it would undo kubectl rollout restart; annotate the CoordinationCluster with zabkeeper\.dev\/restarted-at/,
  },
  'an annotation with an invalid key': {
    spec: { podAnnotations: { 'the team': 'books' } },
    message: /podAnnotations: a key must be a name of 63 characters or fewer/,
  },
  'a label with an invalid prefix': {
    spec: { podLabels: { '-.example/team': 'books' } },
    message: /podLabels: the key of a label must be a name/,
  },
  'a label with an invalid value': {
    spec: { podLabels: { team: 'two words' } },
    message: /podLabels: the value of a label must have only letters, digits/,
  },
  'a label with an invalid key': {
    spec: { podLabels: { 'the team': 'books' } },
    message: /podLabels: the key of a label must be a name/,
  },
  'an unknown operator in an affinity': {
    spec: { scheduling: { affinity: affinityTo('Has') } },
    message: /Unsupported value: "Has": supported values: "In", "NotIn", "Exists"/,
  },
  'a toleration without a key': {
    spec: { scheduling: { tolerations: [{ operator: 'Equal', value: 'x' }] } },
    message: /a toleration without a key tolerates everything, and must say so with operator: Exists/,
  },
  'a toleration with Exists and a value': {
    spec: { scheduling: { tolerations: [{ key: 'a', operator: 'Exists', value: 'x' }] } },
    message: /a toleration with operator Exists must have no value/,
  },
  'a duplicate topology spread constraint': {
    spec: { scheduling: { topologySpreadConstraints: [SPREAD, { ...SPREAD, maxSkew: 2 }] } },
    message: /topologySpreadConstraints must not have the same topologyKey and whenUnsatisfiable twice/,
  },
  'an empty topology key': {
    spec: { scheduling: { topologySpreadConstraints: [{ ...SPREAD, topologyKey: '' }] } },
    message: /topologyKey: Invalid value: "": .*should be at least 1 chars long/,
  },
  'a node selector with an invalid value': {
    spec: { scheduling: { nodeSelector: { disk: 'very fast' } } },
    message: /scheduling\.nodeSelector: the value of a label must have only/,
  },
  'an invalid name of a PriorityClass': {
    spec: { scheduling: { priorityClassName: 'Very High' } },
    message: /scheduling\.priorityClassName must be a name of lower-case letters/,
  },
};

const CHANGES: InvalidManifests = {
  'a changed serverIdOffset': {
    previousSpec: {},
    spec: { serverIdOffset: 10 },
    message: /serverIdOffset cannot be changed: a member's id is written into its data/,
  },
  'hibernation of a paused cluster': {
    previousSpec: { paused: true },
    spec: { paused: true, hibernated: true },
    message: /hibernated cannot be changed while paused is set: set paused to false first/,
  },
  'more voters of a hibernated cluster': {
    previousSpec: { paused: true, hibernated: true },
    spec: { paused: true, hibernated: true, replicas: 5 },
    message: /replicas cannot be changed while hibernated is set/,
  },
  'observers of a hibernated cluster': {
    previousSpec: { paused: true, hibernated: true },
    spec: { paused: true, hibernated: true, observers: { replicas: 1 } },
    message: /observers\.replicas cannot be changed while hibernated is set/,
  },
};

const KERBEROS = { keytab: 'kerberos/keytab', realm: 'A', kdcs: ['[::1]:88'], servicePrincipal: 'zk/_HOST' };

const takingOver = (takeOver: object): object => ({ bootstrap: { takeOver } });

const TAKE_OVER: InvalidManifests = {
  'a take-over without a source': { spec: takingOver({}), message: /takeOver must have exactly one of statefulSet/ },
  'a directory that leaves its volume': {
    spec: takingOver({ statefulSet: 'zk', directories: { dataDir: '/data/..', dataLogDir: '/data' } }),
    message: /a directory must be an absolute path/,
  },
  'a directory with a second line': {
    spec: takingOver({ statefulSet: 'zk', directories: { dataDir: '/data', dataLogDir: '/data\nskipACL=yes' } }),
    message: /a directory must be an absolute path/,
  },
  'directories of servers elsewhere': {
    spec: takingOver({ servers: ['zk1:2181'], goal: 'Attach', directories: { dataDir: '/a', dataLogDir: '/a' } }),
    message: /directories needs statefulSet/,
  },
  'a source without a port': {
    spec: takingOver({ servers: ['zk1'], goal: 'Attach' }),
    message: /a server must be host:port/,
  },
  'a source without credentials': {
    spec: takingOver({ servers: ['zk1:2181'] }),
    message: /servers needs credentialsSecret/,
  },
  'an attached StatefulSet': {
    spec: takingOver({ statefulSet: 'zk', goal: 'Attach' }),
    message: /goal Attach needs servers/,
  },
  'the name of its source': {
    spec: takingOver({ statefulSet: 'invalid' }),
    message: /needs another name than the StatefulSet/,
  },
  'a take-over without a plaintext listener': {
    spec: { ...takingOver({ statefulSet: 'zk' }), listeners: [{ name: 'client', port: 2181, tls: 'Required' }] },
    message: /a take-over needs a listener on port 2181/,
  },
  'a file of a source without its Secret': {
    spec: takingOver({ statefulSet: 'zk', quorumJaas: '/etc/jaas.conf' }),
    message: /a file must be SECRET\/KEY/,
  },
  'a file of a source with a second line': {
    spec: takingOver({ statefulSet: 'zk', quorumJaas: 'jaas/jaas.conf\nskipACL=yes' }),
    message: /a file must be SECRET\/KEY/,
  },
  'a secured source for members without TLS': {
    spec: { ...takingOver({ statefulSet: 'zk', quorumJaas: 'jaas/jaas.conf' }), tls: { enabled: false } },
    message: /quorumTls and quorumJaas need tls.enabled/,
  },
  'a keytab for each pod': {
    spec: takingOver({ statefulSet: 'zk', quorumKerberos: { ...KERBEROS, keytab: 'kerberos/{pod}' } }),
    message: /merge the keytabs/,
  },
  'a principal of servers without a host': {
    spec: takingOver({ statefulSet: 'zk', quorumKerberos: { ...KERBEROS, learnerPrincipal: 'learner' } }),
    message: /a principal must be NAME\/_HOST or NAME\/HOST/,
  },
  'a KDC with a second line': {
    spec: takingOver({ statefulSet: 'zk', quorumKerberos: { ...KERBEROS, kdcs: ['kdc:88\nskipACL=yes'] } }),
    message: /a KDC must be host:port/,
  },
  'both a JAAS file and Kerberos for a source': {
    spec: takingOver({ statefulSet: 'zk', quorumJaas: 'jaas/jaas.conf', quorumKerberos: KERBEROS }),
    message: /remove quorumJaas/,
  },
  'a source with Kerberos for members without TLS': {
    spec: { ...takingOver({ statefulSet: 'zk', quorumKerberos: KERBEROS }), tls: { enabled: false } },
    message: /quorumKerberos needs tls.enabled/,
  },
  'a hibernated take-over': {
    spec: { ...takingOver({ statefulSet: 'zk' }), hibernated: true },
    message: /hibernated cannot be set during a take-over/,
  },
};

/** Invalid CoordinationClusters. */
export const COORDINATION_CLUSTER: InvalidManifests = {
  ...SIZE,
  ...EXTENSIONS,
  ...NAMES,
  ...STORAGE,
  ...CONFIG,
  ...PODS,
  ...CHANGES,
  ...TAKE_OVER,
};
