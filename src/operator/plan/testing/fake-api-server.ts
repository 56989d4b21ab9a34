import assert from 'node:assert/strict';
import type { KubeObject, OwnerReference } from '../../../api/objects.ts';
import { canonicalJson } from '../../resources/fingerprint.ts';
import type { PersistentVolumeClaim, Secret, Service, StatefulSet } from '../../resources/kubernetes.ts';
import {
  KUBECTL_RESTART_ANNOTATION,
  PREPARES_VOLUMES_ANNOTATION,
  REQUESTED_STORAGE_ANNOTATION,
} from '../../resources/names.ts';
import type { Step } from '../model/result.ts';
import { assertNoImmutableChange } from './api-validation.ts';
import type { FakeDisk } from './fake-ensemble.ts';
import { statefulSetOf, type FakePod } from './fake-pod.ts';

type Deletion = Extract<Step, { readonly do: 'delete' }>;
type MetadataPatch = Extract<Step, { readonly do: 'patchMetadata' }>;

/** The operator applies these annotations only for a while, and its next apply removes them. */
const TEMPORARY_ANNOTATIONS = new Set([PREPARES_VOLUMES_ANNOTATION, REQUESTED_STORAGE_ANNOTATION]);

/** For tests: stores the objects of Kubernetes, and carries out the operator's writes with their preconditions. */
export class FakeApiServer {
  readonly objects = new Map<string, KubeObject>();
  readonly pods = new Map<string, FakePod>();
  readonly claims = new Map<string, PersistentVolumeClaim>();
  readonly disks = new Map<string, FakeDisk>();
  nowMs = Date.parse('2026-01-01T00:00:00Z');
  #now = { ms: 0, text: '' };
  #version = 0;

  get now(): string {
    if (this.#now.ms !== this.nowMs) this.#now = { ms: this.nowMs, text: new Date(this.nowMs).toISOString() };
    return this.#now.text;
  }

  newUid(): string {
    return `uid-${++this.#version}`;
  }

  statefulSet(name: string): StatefulSet | undefined {
    return this.objects.get(`StatefulSet/${name}`) as StatefulSet | undefined;
  }

  get secret(): Secret | undefined {
    return this.objects.get('Secret/test-operator');
  }

  get statefulSets(): StatefulSet[] {
    return [...this.objects.values()].filter((object): object is StatefulSet => object.kind === 'StatefulSet');
  }

  /** The objects of a resource such as `nodes`, which the operator only reads. */
  readOnlyObjects(_plural: string): readonly KubeObject[] {
    return [];
  }

  /** Server-side apply. */
  apply(object: KubeObject): void {
    const key = `${object.kind}/${object.metadata.name}`;
    const before = this.objects.get(key)?.metadata;
    const requiredVersion = object.metadata.resourceVersion;
    assert.ok(
      requiredVersion === undefined || requiredVersion === before?.resourceVersion,
      `${key} is unchanged since it was observed`,
    );
    if (object.kind === 'StatefulSet') {
      this.applyStatefulSet(object as StatefulSet);
      return;
    }
    const uid = before?.uid ?? this.newUid();
    const applied = { ...object, metadata: { ...object.metadata, uid, resourceVersion: this.nextVersion() } };
    // A patch has added these owners, so an apply does not remove them.
    const claims = before?.ownerReferences?.filter(isClaim) ?? [];
    const owners = [...(object.metadata.ownerReferences ?? []), ...claims];
    this.objects.set(key, claims.length === 0 ? applied : withOwners(applied, owners));
  }

  /** Keeps annotations that are not in the applied object, since they belong to other field managers, and counts generations. */
  applyStatefulSet(set: StatefulSet): void {
    const before = this.statefulSet(set.metadata.name);
    if (before !== undefined) assertNoImmutableChange(before, set);
    const restartedAt = before?.spec.template.metadata.annotations?.[KUBECTL_RESTART_ANNOTATION];
    const { template } = set.spec;
    const kept = restartedAt === undefined ? {} : { [KUBECTL_RESTART_ANNOTATION]: restartedAt };
    const annotations = { ...kept, ...template.metadata.annotations };
    const spec = { ...set.spec, template: { ...template, metadata: { ...template.metadata, annotations } } };
    const isSame = before !== undefined && canonicalJson(before.spec) === canonicalJson(spec);
    const generation = (before?.metadata.generation ?? 0) + (isSame ? 0 : 1);
    const uid = before?.metadata.uid ?? this.newUid();
    const lasting = Object.entries(before?.metadata.annotations ?? {}).filter(
      ([key]) => !TEMPORARY_ANNOTATIONS.has(key),
    );
    const metadata = {
      ...set.metadata,
      annotations: { ...Object.fromEntries(lasting), ...set.metadata.annotations },
      uid,
      generation,
      resourceVersion: this.nextVersion(),
    };
    const status = before?.status === undefined ? {} : { status: before.status };
    const applied: StatefulSet = { ...set, ...status, metadata, spec };
    this.objects.set(`StatefulSet/${set.metadata.name}`, applied);
  }

  delete({ kind, name, uid, resourceVersion, keepsDependents = false }: Deletion): void {
    switch (kind) {
      case 'Pod':
        this.#assertUnchanged(this.pods.get(name), name, uid, resourceVersion);
        this.removePod(name);
        return;
      case 'PersistentVolumeClaim': {
        const claim = this.#assertUnchanged(this.claims.get(name), name, uid, resourceVersion);
        const metadata = { ...claim.metadata, deletionTimestamp: this.now, resourceVersion: this.nextVersion() };
        this.claims.set(name, { ...claim, metadata });
        this.removeUnusedClaims();
        return;
      }
      case 'StatefulSet':
        this.objects.delete(`StatefulSet/${name}`);
        if (keepsDependents) return;
        for (const pod of this.pods.keys()) if (statefulSetOf(pod) === name) this.removePod(pod);
        return;
      default:
        this.objects.delete(`${kind}/${name}`);
    }
  }

  patchMetadata({ kind, name, uid, resourceVersion, labels, annotations, ownerReferences }: MetadataPatch): void {
    const patched = <T extends KubeObject>(object: T | undefined): T => {
      const { metadata, ...rest } = this.#assertUnchanged(object, name, uid, resourceVersion);
      const merged = {
        ...metadata,
        labels: { ...metadata.labels, ...labels },
        annotations: { ...metadata.annotations, ...annotations },
        ...(ownerReferences && { ownerReferences }),
        resourceVersion: this.nextVersion(),
      };
      return { ...rest, metadata: merged } as unknown as T;
    };
    if (kind === 'Pod') this.pods.set(name, patched(this.pods.get(name)));
    else this.objects.set(`${kind}/${name}`, patched(this.objects.get(`${kind}/${name}`)));
  }

  /** A strategic merge patch. Unlike the real one, it keeps the resource version. @param key `Kind/name` */
  addOwners(key: string, owners: readonly OwnerReference[]): void {
    const object = this.objects.get(key);
    if (object === undefined) return;
    const { ownerReferences = [] } = object.metadata;
    const others = ownerReferences.filter((one) => !owners.some((added) => added.uid === one.uid));
    this.objects.set(key, withOwners(object, [...others, ...owners]));
  }

  /** The owners of the object that are claims, and still exist. */
  owningClaims({ metadata }: KubeObject): OwnerReference[] {
    const owners = metadata.ownerReferences ?? [];
    return owners.filter((owner) => isClaim(owner) && this.claims.get(owner.name)?.metadata.uid === owner.uid);
  }

  /** A merge patch, in which null removes a label from the selector. */
  patchService({ name, spec }: Extract<Step, { readonly do: 'patchService' }>): void {
    const service = this.objects.get(`Service/${name}`) as Service | undefined;
    assert.ok(service, `Service ${name} exists`);
    const labels = Object.entries({ ...service.spec.selector, ...spec.selector }).filter(([, value]) => value !== null);
    const patched = { ...service, spec: { ...service.spec, ...spec, selector: Object.fromEntries(labels) } };
    this.apply(patched);
  }

  expand(name: string, storage: string): void {
    const claim = this.claims.get(name);
    assert.ok(claim?.status?.capacity, `only a claim with a volume can be expanded: ${name}`);
    const spec = { ...claim.spec, resources: { requests: { storage } } };
    this.claims.set(name, { ...claim, spec, status: { capacity: { storage } } });
  }

  removePod(name: string): void {
    this.pods.delete(name);
    this.removeUnusedClaims();
  }

  /** A terminating claim exists as long as a pod uses it. A pod without a node does not use a lost one. */
  protected removeUnusedClaims(): void {
    for (const [name, { metadata, status }] of this.claims) {
      const pods = [...this.pods.values()].filter(({ claimName }) => claimName === name);
      const isUsed = pods.some(({ process }) => process !== 'pending' || status?.phase !== 'Lost');
      if (metadata.deletionTimestamp === undefined || isUsed) continue;
      this.claims.delete(name);
      this.disks.delete(name);
    }
  }

  #assertUnchanged<T extends KubeObject>(
    object: T | undefined,
    name: string,
    uid: string,
    resourceVersion?: string,
  ): T {
    assert.ok(object, `${name} exists`);
    assert.equal(object.metadata.uid, uid);
    assert.ok(
      resourceVersion === undefined || resourceVersion === object.metadata.resourceVersion,
      `${name} is unchanged since it was observed`,
    );
    return object;
  }

  protected nextVersion(): string {
    return String(++this.#version);
  }
}

export function isClaim({ kind }: OwnerReference): boolean {
  return kind === 'PersistentVolumeClaim';
}

export function withOwners(object: KubeObject, ownerReferences: readonly OwnerReference[]): KubeObject {
  return { ...object, metadata: { ...object.metadata, ownerReferences } };
}
