/** Java keeps a CRL for the same time. */
const AGE_MAX_MS = 30_000;

/** A verified CRL or OCSP response. */
export interface Answer {
  /** From when on its issuer has a newer one, in milliseconds since 1970. */
  readonly nextUpdateMs: number;
}

/** Keeps answers for a short time, and lets concurrent handshakes share one request. Failures are not kept. */
export class AnswerCache<Value extends Answer> {
  readonly #countMax: number;
  /** The oldest first. */
  readonly #answers = new Map<string, { readonly value: Value; readonly expiresAtMs: number }>();
  /** Limited by the number of unfinished handshakes. */
  readonly #loading = new Map<string, Promise<Value>>();

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  async get(key: string, load: () => Promise<Value>): Promise<Value> {
    const kept = this.#answers.get(key);
    if (kept !== undefined && Date.now() < kept.expiresAtMs) return kept.value;
    const loading = this.#loading.get(key) ?? this.#load(key, load).finally(() => this.#loading.delete(key));
    this.#loading.set(key, loading);
    return await loading;
  }

  async #load(key: string, load: () => Promise<Value>): Promise<Value> {
    this.#answers.delete(key);
    const value = await load();
    this.#answers.set(key, { value, expiresAtMs: Math.min(value.nextUpdateMs, Date.now() + AGE_MAX_MS) });
    const [oldest] = this.#answers.keys();
    if (oldest !== undefined && this.#answers.size > this.#countMax) this.#answers.delete(oldest);
    return value;
  }
}
