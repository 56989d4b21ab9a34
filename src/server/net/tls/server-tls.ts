import type { TlsStatus, TlsStoreName } from '../../../common/tls-status.ts';
import type { Logger } from '../../../common/types.ts';
import type { TlsConfig } from '../../config/tls-settings.ts';
import type { RejectionLog } from '../rejection-log.ts';
import { TlsContext } from './context.ts';
import { TlsFailures } from './failures.ts';

/** Files are polled, because inotify misses swapped symbolic links and network file systems. */
const RELOAD_INTERVAL_MS = 1000;

/** The TLS contexts of a server, which it keeps up to date with their files. */
export class ServerTls {
  readonly failures: TlsFailures;
  readonly #logger: Logger;
  readonly #contexts = new Map<TlsStoreName, TlsContext>();
  #timer: NodeJS.Timeout | undefined;

  constructor(logger: Logger, rejections: RejectionLog) {
    this.#logger = logger;
    this.failures = new TlsFailures(rejections);
  }

  /**
   * The context of this name. The first call loads it.
   * @throws CodedError ZK_CONFIG_INVALID
   */
  context(name: TlsStoreName, config: TlsConfig): TlsContext {
    const context = this.#contexts.get(name) ?? new TlsContext(name, config, this.failures, this.#logger);
    this.#contexts.set(name, context);
    this.#timer ??= setTimeout(() => void this.#reload(), RELOAD_INTERVAL_MS).unref();
    return context;
  }

  /** How many contexts check for revoked certificates. */
  get revocationCheckers(): number {
    let count = 0;
    for (const { config } of this.#contexts.values()) if (config.revocation !== 'none') count++;
    return count;
  }

  /** Undefined if no port uses TLS. */
  status(): TlsStatus | undefined {
    if (this.#contexts.size === 0) return undefined;
    const stores = Object.fromEntries([...this.#contexts].map(([name, context]) => [name, context.status()]));
    return { stores, failures: this.failures.recent };
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  async #reload(): Promise<void> {
    for (const context of this.#contexts.values()) await context.reload();
    this.#timer?.refresh();
  }
}
