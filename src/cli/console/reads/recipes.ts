import type { Participant, Recipe, RecipeList } from '../api.ts';
import { CachedByKey } from '../cache.ts';
import type { Ensemble } from './ensemble.ts';
import type { PathsBySession } from './member.ts';
import { includesText, pageAt } from './paging.ts';
import { inferRecipes, labelOf, type Contender, type InferredRecipe } from './recipe-layouts.ts';
import type { Sessions } from './sessions.ts';
import { Turns } from './turns.ts';

const RECIPES_PER_PAGE = 24;
const PARTICIPANTS_IN_LIST = 6;
const PARTICIPANTS_PER_PAGE = 100;
/** Larger data is no name of a participant. */
const DATA_BYTES_MAX = 4096;

type Details = Pick<Participant, 'label' | 'joinedAtMs'>;

/** Locks, elections and services. Only the znodes on the page are read. */
export class Recipes {
  readonly #ensemble: Ensemble;
  readonly #sessions: Sessions;
  readonly #details = new CachedByKey<Details>({ keepMs: 30_000, keysMax: 2000 });
  readonly #turns = new Turns();
  readonly #inferred = new WeakMap<object, InferredRecipe[]>();

  constructor(ensemble: Ensemble, sessions: Sessions) {
    this.#ensemble = ensemble;
    this.#sessions = sessions;
  }

  /** With `path`, the pages are those of that recipe's participants. */
  async list(text: string, path: string | undefined, offset: number): Promise<RecipeList> {
    const inventory = await this.#sessions.inventory.get();
    const { sessions, notes } = inventory;
    const all = this.#recipesOf(inventory);
    const describe = async (
      { contenders, ...recipe }: InferredRecipe,
      shown: readonly Contender[],
    ): Promise<Recipe> => {
      const participants = shown.map(async (contender): Promise<Participant> => {
        const { path, isActive, mode, session: id } = contender;
        const details = await this.#detailsOf(contender);
        const activeSinceMs = contender.isActiveSinceCreation === true ? details.joinedAtMs : this.#turns.sinceMs(path);
        return { path, isActive, mode, session: sessions.get(id) ?? { id }, ...details, activeSinceMs };
      });
      const described = await Promise.all(participants);
      if (recipe.kind === 'service') described.sort((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true }));
      return { ...recipe, total: contenders.length, participants: described };
    };
    if (path !== undefined) {
      const recipe = all.find((each) => each.path === path);
      const [shown, page] = pageAt(recipe?.contenders ?? [], offset, PARTICIPANTS_PER_PAGE);
      return { ...page, notes, recipes: recipe === undefined ? [] : [await describe(recipe, shown)] };
    }
    const matches = ({ path, layout, kind, contenders }: InferredRecipe): boolean =>
      includesText([path, layout, kind], text) ||
      contenders.some(({ session }) => includesText([session, sessions.get(session)?.pod?.name], text));
    const [shown, page] = pageAt(all.filter(matches), offset, RECIPES_PER_PAGE);
    const recipes = shown.map((recipe) => describe(recipe, recipe.contenders.slice(0, PARTICIPANTS_IN_LIST)));
    return { ...page, notes, recipes: await Promise.all(recipes) };
  }

  #recipesOf(inventory: { readonly ephemerals: PathsBySession }): InferredRecipe[] {
    return this.#inferred.getOrInsertComputed(inventory, () => {
      const recipes = inferRecipes(inventory.ephemerals);
      this.#turns.observe(
        recipes.flatMap(({ contenders }) => contenders),
        Date.now(),
      );
      return recipes;
    });
  }

  /** A znode that is gone or may not be read keeps its name. */
  async #detailsOf({ path, name, session }: Contender): Promise<Details> {
    const read = async (): Promise<Details> => {
      const zk = await (await this.#ensemble.reader()).member.client();
      const stat = await zk.exists(path);
      const data = stat !== undefined && stat.dataLength <= DATA_BYTES_MAX ? (await zk.get(path)).data : null;
      return { label: labelOf(name, Buffer.from(data ?? [])), joinedAtMs: stat?.ctimeMs };
    };
    return await this.#details.get(session + path, read).catch(() => ({ label: name, joinedAtMs: undefined }));
  }
}
