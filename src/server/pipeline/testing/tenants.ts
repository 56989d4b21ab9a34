import assert from 'node:assert/strict';
import { digestIdentity, HASHES } from '../../../common/digest-hashes.ts';
import { encodeTenant, hashTenantPassword, tenantPath, TENANTS_ACL, TENANTS_PATH } from '../../../common/tenants.ts';
import type { TenantLimits } from '../../../common/tenants.ts';
import type { ServerId } from '../../../common/types.ts';
import { decodeUtf8, encodeUtf8 } from '../../../common/utf8.ts';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { SASL_CRYPTO } from '../../../security/sasl-crypto.ts';
import type { EnsembleConfig } from './ensemble-config.ts';
import { Ensemble } from './ensemble.ts';
import { send } from './requests.ts';
import { errorOf } from './single-member.ts';
import type { TestClient } from './test-client.ts';

/** The settings with which an ensemble can have tenants. */
export const FOR_TENANTS: EnsembleConfig = {
  digestAuth: { hash: HASHES['SHA-1'], superDigest: digestIdentity('super:secret', 'SHA-1') },
  saslCrypto: SASL_CRYPTO,
  sessionPasswords: [(sessionId) => SASL_CRYPTO.md5(encodeUtf8(`secret ${sessionId}`))],
};

interface TenantOptions {
  readonly root?: string;
  readonly passwords?: readonly string[];
  readonly limits?: TenantLimits;
}

/** By default, the root of tenant `a` is `/t/a`, and its password is `password`. */
export function recordOf(name: string, options: TenantOptions = {}): Uint8Array {
  const { root = `/t/${name}`, passwords = ['password'], limits = {} } = options;
  const passwordHashes = passwords.map((each) => hashTenantPassword(name, each, (bytes) => SASL_CRYPTO.md5(bytes)));
  return encodeTenant({ root, passwordHashes, limits });
}

/** A serving ensemble with the znode `/t` and the session of a super user. */
export class TenantEnsemble {
  readonly ensemble: Ensemble;
  readonly admin: TestClient;

  constructor(size = 1, config: EnsembleConfig = {}) {
    this.ensemble = Ensemble.startServing(size, { ...FOR_TENANTS, ...config });
    this.admin = this.connect('super:secret', this.ensemble.leader);
    send.create(this.admin, '/t');
  }

  /** @param credentials For the scheme `digest`; none for an anonymous client. */
  connect(credentials?: string, id: ServerId = 1): TestClient {
    const client = this.ensemble.connectClient(id);
    if (credentials !== undefined) send.auth(client, 'digest', credentials);
    this.ensemble.run();
    return client;
  }

  /** Runs, and returns the code of the reply. */
  code(client: TestClient, xid: number): number {
    return errorOf(this.ensemble, client, xid);
  }

  /** Tries to create a tenant and its root. */
  tryAdd(name: string, options: TenantOptions = {}): number {
    send.create(this.admin, TENANTS_PATH, { acl: TENANTS_ACL });
    send.create(this.admin, options.root ?? `/t/${name}`);
    return this.code(this.admin, this.sendRecord(name, options));
  }

  sendRecord(name: string, options: TenantOptions = {}): number {
    return send.create(this.admin, tenantPath(name), { data: recordOf(name, options), acl: TENANTS_ACL });
  }

  add(name: string, options: TenantOptions = {}): void {
    assert.equal(this.tryAdd(name, options), ReplyCode.ok);
  }

  change(name: string, options: TenantOptions): number {
    return this.code(this.admin, send.setData(this.admin, tenantPath(name), decodeUtf8(recordOf(name, options))));
  }

  status(name: string, id: ServerId = 1) {
    const tenants = this.ensemble.member(id).inspect().tenants();
    return tenants.find((tenant) => tenant.name === name) ?? assert.fail(`server ${id} has no tenant ${name}`);
  }
}
