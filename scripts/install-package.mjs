// `npm run install:java` and `npm run install:go` in a clone. It is plain JavaScript, because it runs before `npm ci`.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Runs a script of Node, or ends with its status. */
function run(...args) {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

const [language, ...rest] = process.argv.slice(2);
// Each command compares its tools with the manifest of the package.
const [check, needed] = {
  java: ['mvn -q -B validate', 'Java 25 and Maven 3.10'],
  go: ['go list -m', 'Go 1.27'],
}[language];
if (spawnSync(check, { shell: true, cwd: `${root}packages/${language}` }).status !== 0) {
  console.error(`Ottla needs ${needed} or newer on the path, and "${check}" fails in packages/${language}`);
  process.exit(1);
}
if (!existsSync(`${root}node_modules/rolldown`))
  run(process.env.npm_execpath, 'ci', '--include=dev', '--ignore-scripts');
run('scripts/build.mjs');
run('scripts/artifacts/install.ts', language, ...rest);
