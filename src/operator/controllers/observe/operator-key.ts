import { createHmac, randomBytes } from 'node:crypto';
import type { KubeObject } from '../../../api/objects.ts';
import { CodedError } from '../../../common/errors.ts';
import { isConflict } from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import { KINDS, type Secret } from '../../resources/kubernetes.ts';
import type { DerivedSecrets } from '../../resources/operator-secret.ts';

const SECRET_NAME = 'zabkeeper-operator-key';
const KEY_BYTES = 32;

/**
 * The key in the operator's namespace from which the secrets of all ensembles are derived. A deleted Secret NAME-operator therefore comes
 * back with the same values, and no member restarts. Losing the key alone costs nothing either: existing Secrets are never replaced.
 */
export class OperatorKey {
  readonly #client: Pick<KubeClient, 'get' | 'create'>;
  readonly #namespace: string;
  #key: Buffer | undefined;

  constructor(client: Pick<KubeClient, 'get' | 'create'>, namespace: string) {
    this.#client = client;
    this.#namespace = namespace;
  }

  /**
   * The secrets of a cluster. They depend on its UID, so a later cluster of the same name gets other ones.
   *
   * @throws CodedError ZK_OPERATOR_KEY_INVALID
   */
  async derive({ metadata: { uid = '' } }: KubeObject): Promise<DerivedSecrets> {
    const key = (this.#key ??= await this.#load());
    const derive = (purpose: string): string =>
      createHmac('sha256', key).update(`${purpose}/${uid}`).digest('base64url');
    return { password: derive('super-password'), sessionSecret: derive('session-secret') };
  }

  async #load(): Promise<Buffer> {
    const secret = (await this.#read()) ?? (await this.#create());
    const key = Buffer.from(secret?.data?.['key'] ?? '', 'base64');
    if (key.length >= KEY_BYTES) return key;
    throw new CodedError(
      'ZK_OPERATOR_KEY_INVALID',
      `Secret ${this.#namespace}/${SECRET_NAME} has no entry "key" of ${KEY_BYTES} bytes or more. Delete the Secret, and the operator creates a new one`,
    );
  }

  async #read(): Promise<Secret | undefined> {
    return await this.#client.get<Secret>(KINDS.Secret, this.#namespace, SECRET_NAME);
  }

  async #create(): Promise<Secret | undefined> {
    try {
      return await this.#client.create<Secret>(KINDS.Secret, {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: SECRET_NAME, namespace: this.#namespace },
        type: 'Opaque',
        immutable: true,
        data: { key: randomBytes(KEY_BYTES).toString('base64') },
      });
    } catch (error) {
      if (!isConflict(error)) throw error;
      // Another reconcile or replica was faster.
      return await this.#read();
    }
  }
}
