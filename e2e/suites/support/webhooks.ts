import type { ClientPod } from './client-pod.ts';
import { apply, kubectl } from './kubectl.ts';

const KIND = 'ValidatingWebhookConfiguration';

/** Sets the admission webhook `policy.example.com` for one namespace. The settings must have its rules and its address. */
export async function applyWebhook(namespace: string, settings: object): Promise<void> {
  const webhook = {
    name: 'policy.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    ...settings,
  };
  const metadata = { name: namespace };
  await apply({ apiVersion: 'admissionregistration.k8s.io/v1', kind: KIND, metadata, webhooks: [webhook] });
}

export async function removeWebhook(namespace: string): Promise<void> {
  await kubectl(['delete', KIND, namespace, '--ignore-not-found']);
}

/** The rules of a webhook for one resource of any API group. */
export function rulesFor(operation: string, resource: string): object[] {
  return [
    { apiGroups: ['*'], apiVersions: ['*'], operations: [operation], resources: [resource], scope: 'Namespaced' },
  ];
}

/** Runs the work while a webhook in this pod does not answer, as after the failure of its node. */
export async function withSilentWebhook(
  pod: ClientPod,
  namespace: string,
  settings: object,
  work: () => Promise<unknown>,
): Promise<void> {
  const server = await pod.background('silent_server');
  try {
    await server.waitForLines('the server listens', (lines) => lines.length > 0);
    await applyWebhook(namespace, { clientConfig: { url: `https://${server.lines[0]}` }, ...settings });
    await work();
  } finally {
    await removeWebhook(namespace);
    await server.finish();
  }
}
