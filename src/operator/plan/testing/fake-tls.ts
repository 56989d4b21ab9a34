import assert from 'node:assert/strict';
import { TLS_MODES } from '../../../api/tls.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import type { Certificate } from '../../resources/tls/cert-manager.ts';
import { PURPOSES } from '../../resources/tls/identities.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import { CERTIFICATES_VERSION_ANNOTATION, type Credentials } from '../../resources/tls/secrets.ts';
import type { MemberReport } from '../model/member-report.ts';
import type { Observed, StoredCredentials } from '../model/observed.ts';
import type { FakeKubernetes } from './fake-kubernetes.ts';
import { fakePki } from './fake-pki.ts';

/** One end of a connection: what it has loaded, and the file of its own certificate. */
type Endpoint = readonly [credentials: Credentials | undefined, file: string];

/** For tests: the certificates that members have loaded. A kubelet updates them only when it starts a pod, or the pod changes. */
export class FakeTls {
  /** Names of pods whose volume is not updated for now. */
  readonly stalled = new Set<string>();
  readonly #kubernetes: FakeKubernetes;
  /** By the UID of the pod. */
  readonly #mounts = new Map<string | undefined, { version: string | undefined; credentials: Credentials }>();

  constructor(kubernetes: FakeKubernetes) {
    this.#kubernetes = kubernetes;
  }

  secret(name: string): StoredCredentials | undefined {
    const secret = this.#kubernetes.objects.get(`Secret/${name}`);
    return secret && { ...secret, ...fakePki.read(secret) };
  }

  /** What a member has loaded; undefined without TLS. */
  loaded(podName: string): Credentials | undefined {
    return this.#mounts.get(this.#kubernetes.pods.get(podName)?.metadata.uid)?.credentials;
  }

  /** The kubelets mount and update volumes. */
  updateVolumes(): void {
    const credentials = this.secret('test-tls');
    if (credentials === undefined) return;
    for (const { metadata } of this.#podsWithTls) {
      const version = metadata.annotations?.[CERTIFICATES_VERSION_ANNOTATION];
      const mount = this.#mounts.get(metadata.uid);
      const isUpdated = mount === undefined || (mount.version !== version && !this.stalled.has(metadata.name));
      if (isUpdated) this.#mounts.set(metadata.uid, { version, credentials });
    }
  }

  /** Adds what members have loaded to their reports, and drops those that the operator cannot get because of TLS. */
  observe(plain: ReadonlyMap<string, MemberReport>): Pick<Observed, 'tls' | 'reports'> {
    const admin = this.secret('test-admin-tls');
    const reports = new Map<string, MemberReport>();
    const handshakeErrors = new Map<string, string>();
    for (const [name, report] of plain) {
      const loaded = this.loaded(name);
      const certificate = loaded?.keyPairs.get(name);
      if (loaded === undefined || certificate === undefined) reports.set(name, report);
      else if (this.#canConnect([admin, 'tls'], [loaded, name])) {
        const quorum = { certificate, trusted: loaded.trusted };
        reports.set(name, { ...report, tls: { stores: { quorum }, failures: [] } });
      } else handshakeErrors.set(name, 'certificate verify failed');
    }
    const issued = PURPOSES.map((purpose) => {
      const name = `test-issued-${purpose}`;
      const certificate = this.#kubernetes.objects.get(`Certificate/${name}`) as Certificate | undefined;
      return [purpose, { certificate, secret: this.secret(name) }] as const;
    });
    const secrets = { ca: this.secret('test-ca'), members: this.secret('test-tls'), admin };
    return { reports, tls: { ...secrets, issued: Object.fromEntries(issued), handshakeErrors } };
  }

  /** Every member can connect to every other one, and the operator to all of them. */
  assertConnected(): void {
    const modes = [...this.#kubernetes.pods.values()].map((pod) => TLS_MODES.indexOf(tlsModeOf(pod)));
    assert.ok(Math.max(...modes) - Math.min(...modes) <= 1, `the TLS modes ${modes.join()} are not adjacent`);
    const members = this.#podsWithTls.map(({ metadata: { name } }): Endpoint => [this.loaded(name), name]);
    const operator: Endpoint = [this.secret('test-admin-tls'), 'tls'];
    for (const member of members) {
      for (const peer of [...members, operator]) {
        assert.ok(this.#canConnect(member, peer), `TLS between ${member[1]} and ${peer[1]} fails`);
      }
    }
  }

  get #podsWithTls(): Pod[] {
    return [...this.#kubernetes.pods.values()].filter((pod) => tlsModeOf(pod) !== 'Off');
  }

  #canConnect(a: Endpoint, b: Endpoint): boolean {
    const accepts = ([own]: Endpoint, [other, file]: Endpoint): boolean => {
      const { authority, notAfterMs = 0 } = other?.keyPairs.get(file) ?? {};
      return this.#kubernetes.nowMs < notAfterMs && (own?.trusted ?? []).some((ca) => ca.fingerprint === authority);
    };
    return accepts(a, b) && accepts(b, a);
  }
}
