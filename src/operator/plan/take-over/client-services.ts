import { DEFAULT_CLIENT_PORT } from '../../../api/ports.ts';
import { selectorLabels } from '../../resources/names.ts';
import { proceed, type Action } from './model.ts';
import type { TakeOverState } from './state.ts';

/** Points the client Services of a source StatefulSet to the own members, so that its clients keep their address and their sessions. */
export function redirectServices({
  own,
  record: { statefulSet: layout },
  source: { set, services },
}: TakeOverState): Action | undefined {
  if (layout === undefined || set === undefined) return undefined;
  const {
    metadata: { labels = {} },
    spec: { containers },
  } = set.spec.template;
  const portName = containers[0]?.ports?.find(({ containerPort }) => containerPort === layout.clientPort)?.name;
  for (const {
    metadata,
    spec: { selector = {}, ports = [] },
  } of services) {
    const { name, resourceVersion } = metadata;
    const entries = Object.entries(selector);
    const selectsSource = entries.length > 0 && entries.every(([key, value]) => labels[key] === value);
    const clientPorts = ports.filter(
      ({ port, targetPort = port }) => targetPort === layout.clientPort || targetPort === portName,
    );
    if (
      !selectsSource ||
      clientPorts.length === 0 ||
      name === set.spec.serviceName ||
      !name.startsWith(set.metadata.name)
    )
      continue;
    const spec = {
      selector: { ...Object.fromEntries(entries.map(([key]) => [key, null])), ...selectorLabels(own.cluster) },
      ports: clientPorts.map((port) => Object.assign({}, port, { targetPort: DEFAULT_CLIENT_PORT })),
    };
    const message = `Service ${name} forwards to the new members from now on`;
    const announce = { type: 'Normal', reason: 'TakingOver', message } as const;
    return proceed(message, [{ do: 'patchService', name, resourceVersion, spec, announce }]);
  }
  return undefined;
}
