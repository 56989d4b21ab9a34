import { join } from 'node:path';
import { build, type Metafile } from 'esbuild';
import type { PageAssets } from './http-server.ts';

/** Bundles `page/` for the browser. The paths in the metafile are relative to `src`. */
export async function buildPage(): Promise<{ assets: PageAssets; metafile: Metafile }> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: join(import.meta.dirname, '../..'),
    entryPoints: ['cli/console/page/main.tsx', 'cli/console/page/console.css'],
    outdir: 'page',
    write: false,
    bundle: true,
    format: 'esm',
    target: ['chrome120', 'firefox121', 'safari17'],
    minify: true,
    legalComments: 'none',
    metafile: true,
  });
  const textOf = (extension: string): string => outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? '';
  return { assets: { script: textOf('.js'), style: textOf('.css') }, metafile };
}
