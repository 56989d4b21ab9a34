import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
import { buildPage } from '../../cli/console/build-page.ts';

const SOURCES = join(import.meta.dirname, '../..');

/** Bundled CommonJS packages call require(), which ES modules do not have. */
const REQUIRE_FOR_COMMON_JS =
  "import { createRequire as createRequireOfNode } from 'node:module'; const require = createRequireOfNode(import.meta.url);";

/**
 * Puts a program that has neither exports nor a top-level await into one function. V8 assumes that every function and `var` of a module can
 * change, and esbuild turns classes and constants into `var`. In a function, V8 sees which never change, and compiles them as constants.
 */
function inOneFunction(banner: string): BuildOptions {
  return {
    format: 'iife',
    define: { 'import.meta': 'importMeta' },
    banner: { js: `${banner} const importMeta = import.meta;` },
  };
}

/** Makes a bundle import another one that it loads on demand, instead of containing a copy of it. */
function keepSeparate(programs: Record<string, string>): Plugin {
  const names = new Map(Object.entries(programs).map(([name, entry]) => [join(SOURCES, entry), name]));
  return {
    name: 'keep-separate',
    setup(bundling) {
      bundling.onResolve({ filter: /^\..*\.ts$/ }, ({ path, kind, resolveDir }) => {
        const name = kind === 'dynamic-import' ? names.get(join(resolveDir, path)) : undefined;
        return name === undefined ? undefined : { path: `./${name}.mjs`, external: true };
      });
    },
  };
}

/** Replaces the module that builds the console's page by that page, and collects what the page contains. */
function embedPage(metafiles: Metafile[]): Plugin {
  return {
    name: 'embed-page',
    setup(bundling) {
      bundling.onLoad({ filter: /\/console\/page-assets\.ts$/ }, async () => {
        const { assets, metafile } = await buildPage();
        metafiles.push(metafile);
        return { contents: `export const PAGE_ASSETS = ${JSON.stringify(assets)};` };
      });
    },
  };
}

/** Large parts of `zabctl`. Apart, so that only the commands that need them read them. */
export const ZABCTL_PARTS = {
  'console-page': 'cli/console/page-assets.ts',
  'azure-bucket': 'history/stores/azure-bucket.ts',
  'gcs-bucket': 'history/stores/gcs-bucket.ts',
};

/** The entry points below `src` of what the image contains, by the name of the bundle. */
export const IMAGE_PROGRAMS = {
  zabkeeper: 'zabkeeper.ts',
  server: 'server/main.ts',
  operator: 'operator/main.ts',
  zabctl: 'cli/zabctl/main.ts',
  // A child process for Kerberos between members. The server expects its file next to its own.
  'initiator-main': 'security/kerberos/initiator-main.ts',
  // A child process for the Kerberos logins of the operator, next to its file.
  'keytab-client-main': 'security/kerberos/keytab-client-main.ts',
  // Apart, so that a server without TLS does not read its library.
  subject: 'server/net/auth/subject.ts',
  // Apart, so that only a server with `crl` or `ocsp` reads it.
  revocation: 'server/net/tls/revocation/checker.ts',
  'root-acl': 'server/image/root-acl.ts',
  health: 'server/image/health.ts',
  ...ZABCTL_PARTS,
};

/** Every program that users get, in the image or for their own machines. */
export const ALL_PROGRAMS = { ...IMAGE_PROGRAMS, 'kubectl-zab': 'cli/kubectl-zab/main.ts' };

/** Writes what becomes /app in the image: NAME.mjs for each program, and a link bin/NAME for those that users start. */
export async function bundleImagePrograms(folder: string): Promise<void> {
  // The image has neither a shell nor /usr/bin/env.
  await bundle(folder, '/usr/local/bin/node', IMAGE_PROGRAMS);
  mkdirSync(join(folder, 'bin'));
  for (const program of ['zabkeeper', 'zabctl']) {
    chmodSync(join(folder, `${program}.mjs`), 0o755);
    symlinkSync(`../${program}.mjs`, join(folder, 'bin', program));
  }
  symlinkSync('../zabkeeper.mjs', join(folder, 'bin', 'zkServer.sh'));
}

/**
 * Replaces a folder by one file NAME.mjs for each program, and the licenses of what they contain.
 * @param programs Entry points below `src`, by name.
 */
export async function bundle(folder: string, interpreter: string, programs: Record<string, string>): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  const pages: Metafile[] = [];
  const banner = `#!${interpreter}\n${REQUIRE_FOR_COMMON_JS}`;
  const options = {
    absWorkingDir: SOURCES,
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    // Halves the size of the operator. Identifiers are kept and lines are short, so that stack traces stay readable.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    legalComments: 'none',
    logLevel: 'warning',
    banner: { js: banner },
    plugins: [keepSeparate(programs), embedPage(pages)],
  } satisfies BuildOptions;
  const { server, ...others } = programs;
  const builds: BuildOptions[] = [{ entryPoints: others }];
  if (server !== undefined) builds.push({ entryPoints: { server }, ...inOneFunction(banner) });
  const results = await Promise.all(builds.map((own) => build({ ...options, ...own, metafile: true })));
  const metafiles = [...results.map(({ metafile }) => metafile), ...pages];
  copyFileSync(join(SOURCES, '../LICENSE'), join(folder, 'LICENSE'));
  for (const source of bundledPackages(metafiles)) describePackage(source, join(folder, 'third-party'));
}

function bundledPackages(metafiles: readonly Metafile[]): Set<string> {
  const inputs = metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap((output) => Object.entries(output.inputs));
  const folders = inputs
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return new Set(folders.map((folder) => join(SOURCES, folder)));
}

/** Scanners do not recognize a package inside a bundle. They look for its package.json. */
function describePackage(source: string, parent: string): void {
  const manifest = readFileSync(join(source, 'package.json'), 'utf8');
  const { name, version, license } = JSON.parse(manifest) as Record<'name' | 'version' | 'license', string>;
  const folder = join(parent, `${name}@${version}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version, license }));
  for (const file of readdirSync(source).filter((each) => /^(licen[cs]e|notice)/i.test(each))) {
    copyFileSync(join(source, file), join(folder, file));
  }
}
