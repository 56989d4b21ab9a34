import { z } from 'zod';
import { exactlyOneOf, rule, validated, type ValidationRule } from './cel.ts';
import { intOrString, objectName, stringMap } from './common-schemas.ts';

// Subsets of Kubernetes' own types. Each field is listed, so that a manifest cannot ask for a privilege or name an object that
// `operator/plan/restrictions` does not know. Patterns are used where CEL in nested lists would exceed the API server's cost limit.

const localName = z
  .string()
  .max(57)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/);
const referenceName = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/)
  .describe('The name of the object, in this namespace.');
const optional = z.boolean().optional().describe('The pod also starts if it does not exist.');
const id = z
  .int()
  .min(0)
  .max(2 ** 31 - 1);

function keyedBy(key: string, ...rules: readonly ValidationRule[]): Record<string, unknown> {
  const list = { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': [key] };
  return rules.length === 0 ? list : { ...list, ...validated(...rules) };
}

const keyReference = z.object({ name: referenceName, key: z.string().max(253).describe('The key.'), optional });

const variable = z
  .object({
    name: z
      .string()
      .max(128)
      .regex(/^[-._a-zA-Z][-._a-zA-Z0-9]*$/)
      .describe('The name of the variable.'),
    value: z.string().max(32768).optional().describe('Its value.'),
    valueFrom: z
      .object({
        secretKeyRef: keyReference.optional().describe('A key of a Secret.'),
        configMapKeyRef: keyReference.optional().describe('A key of a ConfigMap.'),
        fieldRef: z
          .object({ fieldPath: z.string().max(512).describe('Its path, such as status.podIP.') })
          .optional()
          .describe('A field of the pod.'),
      })
      .meta(
        validated(
          exactlyOneOf('valueFrom', {
            secretKeyRef: 'a Secret',
            configMapKeyRef: 'a ConfigMap',
            fieldRef: 'a field of the pod',
          }),
        ),
      )
      .optional()
      .describe('Where its value comes from.'),
  })
  .meta(
    validated(
      rule('!has(self.value) || !has(self.valueFrom)', 'a variable must not have both value and valueFrom: remove one'),
    ),
  );

const mount = z.object({
  name: localName.describe('A volume of spec.volumes, or data for the volume of the member.'),
  mountPath: z
    .string()
    .max(256)
    .regex(/^\/[^:]+$/)
    .describe('The absolute path in the container.'),
  subPath: z.string().max(256).optional().describe('Mounts only this path of the volume.'),
  readOnly: z.boolean().optional().describe('Mounts it read-only.'),
});

const files = {
  items: z
    .array(
      z.object({
        key: z.string().max(253).describe('The key.'),
        path: z.string().max(256).describe('The name of its file.'),
      }),
    )
    .max(64)
    .optional()
    .describe('The keys to mount. Default: all.'),
  defaultMode: z.int().min(0).max(0o777).optional().describe('The permissions of the files.'),
  optional,
};

const volume = z
  .object({
    name: localName.describe('The name for volumeMounts. In the pod it has the prefix extra-.'),
    configMap: z
      .object({ name: referenceName, ...files })
      .optional()
      .describe('A ConfigMap.'),
    secret: z
      .object({ secretName: referenceName, ...files })
      .optional()
      .describe('A Secret.'),
    emptyDir: z
      .object({
        medium: z.enum(['', 'Memory']).optional().describe('Memory for a tmpfs.'),
        sizeLimit: intOrString.optional().describe('Its maximum size.'),
      })
      .optional()
      .describe('A directory that lasts as long as the pod.'),
    persistentVolumeClaim: z
      .object({ claimName: referenceName, readOnly: z.boolean().optional().describe('Mounts it read-only.') })
      .optional()
      .describe('A claim that all members share.'),
  })
  .meta(
    validated(
      exactlyOneOf('a volume', {
        configMap: 'a ConfigMap',
        secret: 'a Secret',
        emptyDir: 'a temporary directory',
        persistentVolumeClaim: 'a claim',
      }),
      rule(
        "self.name != 'data'",
        'a volume must not be named data, which is the volume of the member: choose another name',
      ),
    ),
  );

const words = z.array(z.string().max(32768)).max(64).optional();
const amounts = z.record(z.string(), intOrString).optional();
const userId = id.min(1).optional();

const container = z.object({
  name: localName.describe('The name of the container.'),
  image: z.string().max(512).regex(/^\S+$/).describe('Its image.'),
  imagePullPolicy: z.enum(['Always', 'IfNotPresent', 'Never']).optional().describe('When a node pulls the image.'),
  command: words.describe('Replaces the entrypoint of the image.'),
  args: words.describe('The arguments.'),
  workingDir: z.string().max(256).optional().describe('The working directory.'),
  env: z.array(variable).max(64).meta(keyedBy('name')).optional().describe('Environment variables.'),
  volumeMounts: z.array(mount).max(16).meta(keyedBy('mountPath')).optional().describe('The volumes to mount.'),
  ports: z
    .array(
      z.object({
        name: localName.max(15).optional().describe('The name of the port.'),
        containerPort: z.int().min(1).max(65535).describe('Its number.'),
        protocol: z.enum(['TCP', 'UDP']).optional().describe('Its protocol.'),
      }),
    )
    .max(8)
    .optional()
    .describe('The ports on which it listens. Open them with a NetworkPolicy of your own.'),
  resources: z
    .object({
      requests: amounts.describe('What a node must have free.'),
      limits: amounts.describe('What it may use at most.'),
    })
    .optional()
    .describe('CPU and memory.'),
  securityContext: z
    .object({
      runAsUser: userId.describe('Its user. Default: that of the pod.'),
      readOnlyRootFilesystem: z
        .boolean()
        .optional()
        .describe('Whether the files of the image are read-only. Default: true.'),
    })
    .optional()
    .describe('Its user and file system. It never has capabilities or privileges.'),
});

const containers = z
  .array(container)
  .max(8)
  .meta(
    keyedBy(
      'name',
      rule(
        "self.all(one, !(one.name in ['server', 'restore']))",
        'the containers server and restore belong to the operator: choose another name',
      ),
    ),
  )
  .optional();

/** The fields of `spec` that extend the members' pods. */
export const podExtensions = {
  env: z
    .array(variable)
    .max(64)
    .meta(
      keyedBy(
        'name',
        rule(
          "self.all(one, one.name != 'POD_UID' && !one.name.startsWith('ZABKEEPER_') && !one.name.startsWith('ZABCTL_'))",
          'env must not set POD_UID, ZABKEEPER_* or ZABCTL_*: they belong to the operator',
        ),
        // The server prints an invalid level, so a value from a Secret would appear in the status.
        rule(
          "self.all(one, one.name != 'LOG_LEVEL' || has(one.value) && one.value in ['debug', 'info', 'warn', 'error'])",
          'env: the value of LOG_LEVEL must be debug, info, warn or error',
        ),
      ),
    )
    .optional()
    .describe('Additional environment variables of the server, such as LOG_LEVEL.'),
  volumes: z.array(volume).max(16).meta(keyedBy('name')).optional().describe('Additional volumes of the pods.'),
  volumeMounts: z
    .array(mount)
    .max(16)
    .meta(
      keyedBy(
        'mountPath',
        rule(
          "self.all(one, !one.mountPath.matches('^/(data|txnlog|etc/zabkeeper[^/]*)(/|$)|//|/[.][.]?(/|$)'))",
          'volumeMounts must be plain paths outside /data, /txnlog and /etc/zabkeeper*, which belong to the operator: use one below /mnt',
        ),
      ),
    )
    .optional()
    .describe('Additional mounts of the server, preferably below /mnt.'),
  sidecars: containers.describe('Containers that run beside the server. A member is ready only while they run.'),
  initContainers: containers.describe('Containers that run one after the other before the server starts.'),
  serviceAccount: z
    .object({
      name: objectName('serviceAccount.name')
        .optional()
        .describe('An existing ServiceAccount. Default: the operator creates NAME-member.'),
      annotations: stringMap
        .optional()
        .describe('Annotations of the ServiceAccount that the operator creates, such as a cloud identity.'),
      automountToken: z
        .boolean()
        .default(false)
        .describe('Mounts its token in all containers. The server does not need it.'),
    })
    .meta(
      validated(
        rule(
          '!has(self.name) || !has(self.annotations)',
          'serviceAccount must not have both name and annotations: annotate the existing ServiceAccount yourself, or remove name',
        ),
      ),
    )
    .optional()
    .describe("The ServiceAccount of the members. Default: the namespace's default, without its token."),
  podSecurityContext: z
    .object({
      runAsUser: userId.describe('The user of the containers; not root.'),
      runAsGroup: id.optional().describe('Their primary group.'),
      fsGroup: id.optional().describe('The group that owns the volumes.'),
      fsGroupChangePolicy: z
        .enum(['OnRootMismatch', 'Always'])
        .optional()
        .describe(
          'When Kubernetes gives the files to fsGroup. Default: Always if runAsUser is set, otherwise OnRootMismatch.',
        ),
      supplementalGroups: z.array(id).max(32).optional().describe('Further groups.'),
      runAsNonRoot: z
        .boolean()
        .optional()
        .describe('Always true.')
        .meta(
          validated(
            rule('self', 'podSecurityContext.runAsNonRoot must be true: no container of a member runs as root'),
          ),
        ),
      seLinuxOptions: z
        .object({ level: z.string().max(256).describe('The level, such as s0:c26,c5.') })
        .optional()
        .describe('The SELinux context.'),
      seccompProfile: z
        .object({
          type: z.enum(['RuntimeDefault', 'Localhost']).describe('The kind of profile.'),
          localhostProfile: z.string().max(256).optional().describe('The file of the profile, for Localhost.'),
        })
        .optional()
        .describe('The seccomp profile. Default: RuntimeDefault.'),
    })
    .optional()
    .describe(
      'Overrides single fields of the security context of members and Jobs. User and groups are 65532 by default; on OpenShift, the namespace assigns them.',
    ),
};

function mountsExist(owner: string): string {
  return `(!has(${owner}.volumeMounts) || ${owner}.volumeMounts.all(m, m.name == 'data' || has(self.spec.volumes) && self.spec.volumes.exists(v, v.name == m.name)))`;
}

/** Rules about several of these fields, for the whole CoordinationCluster. */
export const podExtensionRules: readonly ValidationRule[] = [
  rule(
    [
      mountsExist('self.spec'),
      ...['sidecars', 'initContainers'].map(
        (field) => `(!has(self.spec.${field}) || self.spec.${field}.all(c, ${mountsExist('c')}))`,
      ),
    ].join(' && '),
    'volumeMounts must name data or a volume of spec.volumes: add the volume, or correct the name',
    '.spec.volumes',
  ),
  rule(
    '!has(self.spec.sidecars) || !has(self.spec.initContainers) || self.spec.sidecars.all(a, self.spec.initContainers.all(b, a.name != b.name))',
    'a sidecar and an init container must not have the same name: rename one',
    '.spec.sidecars',
  ),
];

/** An environment variable in a manifest. */
export type ExtraVariable = z.output<typeof variable>;
/** A mount in a manifest. */
export type ExtraMount = z.output<typeof mount>;
/** A sidecar or init container in a manifest. */
export type ExtraContainer = z.output<typeof container>;
