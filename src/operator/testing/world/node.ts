import type { KubeObject } from '../../../api/objects.ts';
import { HOST_LABEL, ZONE_LABEL, type Candidate } from './scheduler.ts';

/** The topology key of a local CSI driver, whose value is the name of the node. */
export const CSI_NODE_LABEL = 'topology.topolvm.io/node';

/** A machine and its Node object. */
export class SimulatedNode implements Candidate {
  readonly name: string;
  readonly zone: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly memoryBytes: number;
  isCordoned = false;
  /** Its kubelet rejects each new pod, and the scheduler does not know that. */
  rejectsPods = false;
  /** As Kubernetes sees it, which notices a dead machine late. */
  isReady = true;
  /** Undefined while the machine runs. */
  diedAtMs: number | undefined;
  /** Undefined while the Node object exists. */
  deletedAtMs: number | undefined;

  constructor(name: string, zone: string, memoryBytes: number) {
    this.name = name;
    this.zone = zone;
    this.labels = { [HOST_LABEL]: name, [CSI_NODE_LABEL]: name, [ZONE_LABEL]: zone };
    this.memoryBytes = memoryBytes;
  }

  get isUp(): boolean {
    return this.diedAtMs === undefined;
  }

  get isTainted(): boolean {
    return this.isCordoned || !this.isReady;
  }

  get object(): KubeObject & { readonly spec: object } {
    const keys = [...(this.isCordoned ? ['unschedulable'] : []), ...(this.isReady ? [] : ['unreachable'])];
    const taints = keys.map((key) => ({ key: `node.kubernetes.io/${key}`, effect: 'NoSchedule' }));
    return { apiVersion: 'v1', kind: 'Node', metadata: { name: this.name, labels: this.labels }, spec: { taints } };
  }
}
