import { isFailure } from '../../../client/errors.ts';
import { readTenants, readTenantUsage, type StoredTenant } from '../../../client/tenants.ts';
import type { TenantUsage } from '../../../common/tenants.ts';
import type { Session, Tenant, TenantList } from '../api.ts';
import { Cached, CachedByKey } from '../cache.ts';
import { Refusal } from '../failures.ts';
import { isServing, type Ensemble } from './ensemble.ts';
import { includesText, pageAt } from './paging.ts';
import { isOfTenant, type Sessions } from './sessions.ts';

const PAGE_SIZE = 24;
const KEEP_MS = 2500;
const KEEP_MS_PER_TENANT = 50;

/** The tenants, with what they use of their limits. Only the usage of those on the page is read. */
export class Tenants {
  readonly #table = new Cached<readonly StoredTenant[]>(
    { keepMs: KEEP_MS, extraMs: ({ length }) => length * KEEP_MS_PER_TENANT },
    () => this.#readTable(),
  );
  readonly #usages = new CachedByKey<readonly TenantUsage[]>({ keepMs: KEEP_MS, keysMax: 4 * PAGE_SIZE });
  readonly #ensemble: Ensemble;
  readonly #sessions: Sessions;

  constructor(ensemble: Ensemble, sessions: Sessions) {
    this.#ensemble = ensemble;
    this.#sessions = sessions;
  }

  async list(text: string, offset: number): Promise<TenantList> {
    const all = (await this.#table.get()).filter(({ name, root }) => includesText([name, root], text));
    const [shown, page] = pageAt(all, offset, PAGE_SIZE);
    if (shown.length === 0) return { ...page, tenants: [], notes: [] };
    const { sessions, notes } = await this.#sessions.inventory.get();
    const tenants = shown.map(async (tenant) => {
      const own = sessions.values().filter((session) => isOfTenant(session, tenant.name));
      return describe(tenant, await this.#usages.get(tenant.name, () => this.#readUsages(tenant.name)), own.toArray());
    });
    return { ...page, notes, tenants: await Promise.all(tenants) };
  }

  async #readTable(): Promise<StoredTenant[]> {
    const zk = await (await this.#ensemble.reader()).member.client();
    return await readTenants(zk).catch((error: unknown) => {
      if (!isFailure(error, 'noAuth')) throw error;
      throw new Refusal('Only the super user may list tenants. Start the console with that login in --auth.');
    });
  }

  /** One for each member that answers. The notes of the sessions name the others. */
  async #readUsages(name: string): Promise<TenantUsage[]> {
    const serving = (await this.#ensemble.statuses()).filter(({ view }) => isServing(view));
    const answers = await Promise.allSettled(
      serving.map(async ({ member }) => readTenantUsage(await member.client(), name)),
    );
    return answers.flatMap((answer) => (answer.status === 'fulfilled' ? (answer.value ?? []) : []));
  }
}

function describe(
  { name, root, passwordHashes, limits }: StoredTenant,
  usages: readonly TenantUsage[],
  sessions: readonly Session[],
): Tenant {
  const use = (limit: keyof TenantUsage) => ({
    used: usages.length === 0 ? undefined : Math.max(...usages.map((usage) => usage[limit])),
    limit: limits[limit],
  });
  const rates = Array.from(Map.groupBy(sessions, ({ member }) => member).values(), (connected) =>
    connected.reduce((sum, { requestsPerSecond = 0 }) => sum + requestsPerSecond, 0),
  );
  const uses = {
    znodes: use('znodes'),
    bytes: use('bytes'),
    connections: use('connections'),
    watches: use('watches'),
    requestsPerSecond: { used: Math.round(Math.max(0, ...rates)), limit: limits.requestsPerSecond },
  };
  return { name, root, uses, hasLogin: passwordHashes.length > 0, sessions: sessions.length };
}
