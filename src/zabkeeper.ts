import { hasImageVariables } from './common/environment-variables.ts';
import { VERSION } from './common/version.ts';

// Entry point of the container image. `zabkeeper server ...` starts src/server, `zabkeeper operator ...` starts src/operator.

const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  server: () => import('./server/main.ts'),
  operator: () => import('./operator/main.ts'),
  health: () => import('./server/image/health.ts'),
};

/** The commands of ZooKeeper's official image, which compose files and charts repeat. */
const ALIASES: Readonly<Record<string, readonly string[]>> = {
  'zkServer.sh start-foreground': ['server', '--as-zkserver'],
  'zkServer.sh status': ['health'],
};

if (process.argv[1]?.endsWith('/zkServer.sh') === true) process.argv.splice(2, 0, 'zkServer.sh');
const command = process.argv.slice(2, 4).join(' ');
const alias = Object.hasOwn(ALIASES, command) ? ALIASES[command] : undefined;
if (alias !== undefined) process.argv.splice(2, 2, ...alias);
if (process.argv.length === 2 && hasImageVariables(process.env)) process.argv.push('server');

const name = process.argv[2] ?? '';
const start = Object.hasOwn(programs, name) ? programs[name] : undefined;
if (name === '--version') {
  process.stdout.write(`${VERSION}\n`);
} else if (start === undefined) {
  process.stderr.write(
    `usage: zabkeeper <${Object.keys(programs).join('|')}> [arguments]; add --help for the arguments\n`,
  );
  if (hasImageVariables(process.env)) {
    process.stderr.write(
      `'${name}' is not a command of this image, which has no shell and no scripts: to start a server, remove the command\n`,
    );
  }
  process.exitCode = 2;
} else {
  // The program expects its own arguments at this position.
  process.argv.splice(2, 1);
  await start();
}
