import { buildPage } from './build-page.ts';

/** Built at each start in a checkout. In a bundle, `src/tools/release/bundle.ts` replaces this file by its result. */
export const PAGE_ASSETS = (await buildPage()).assets;
