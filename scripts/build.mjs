// Builds dist/ from src/: the command and the test harness, bundled so that a start reads only a few files, with type
// declarations and licences. Runs on `npm ci` (script `prepare`). Does nothing if the compiler is not installed.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MARK_EXTERNAL } from './bundles.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const tsc = `${root}node_modules/typescript-native/bin/tsc`;
if (!existsSync(tsc)) {
  // For `npm install --global git+URL`, npm installs no dependencies in its clone. The package would have no command.
  if (process.env.npm_config_global === 'true' && !existsSync(`${root}dist`)) {
    console.error('ottla: npm cannot build a global package from git; run: npm install --global "$(npm pack git+URL)"');
    process.exit(1);
  }
  console.log('ottla: the compiler is not installed (production install), so dist/ is not rebuilt');
  process.exit(0);
}
const { writeBundles } = await import('./bundles.mjs');
const { bundledPackages, licencesText } = await import('./licences.mjs');

// Build in a separate directory and rename it at the end, so that a command that starts meanwhile finds a complete
// dist/.
const fresh = `${root}.dist-${process.pid}`;
const declarations = `${fresh}-types`;
const types = spawnSync(process.execPath, [tsc, '-p', `${root}tsconfig.build.json`, '--outDir', declarations], {
  stdio: 'inherit',
});
const metafiles = await writeBundles(fresh);
writeFileSync(`${fresh}/LICENSES.txt`, licencesText(root, bundledPackages(metafiles)));
// The ES module and the CommonJS module share one instance of the code.
const exported = Object.keys(createRequire(import.meta.url)(`${fresh}/testing/index.cjs`));
writeFileSync(
  `${fresh}/testing/index.js`,
  `import { createRequire } from 'node:module';
if (!import.meta.url?.includes('/testing/index.js')) throw new Error(${MARK_EXTERNAL});
export const { ${exported.join(', ')} } = createRequire(import.meta.url)('./index.cjs');
`,
);
for (const name of publicDeclarations(`${declarations}/testing`)) {
  const text = readFileSync(`${declarations}/testing/${name}.d.ts`, 'utf8');
  mkdirSync(posix.dirname(`${fresh}/testing/${name}`), { recursive: true });
  for (const extension of ['js', 'cjs'])
    writeFileSync(
      `${fresh}/testing/${name}.d.${extension.replace('js', 'ts')}`,
      text.replaceAll(/(?<=(?:from |import\()["']\.[\w./-]+\.)ts(?=["'])/g, extension),
    );
}
rmSync(declarations, { recursive: true });

const old = `${fresh}-old`;
if (existsSync(`${root}dist`)) renameSync(`${root}dist`, old);
renameSync(fresh, `${root}dist`);
rmSync(old, { recursive: true, force: true });
await makeCodeCache(`${root}dist/cli`);
process.exitCode = types.status ?? 1;

/** Names of the declaration files that users need: `index` and what it imports, which must be in `folder` or below. */
function publicDeclarations(folder) {
  const names = new Set(['index']);
  for (const name of names) {
    const text = readFileSync(`${folder}/${name}.d.ts`, 'utf8');
    for (const [, path] of text.matchAll(/(?:from|import\()\s*["']([^"']+)["']/g)) {
      const next = posix.join(posix.dirname(name), path.replace(/\.ts$/, ''));
      if (!path.startsWith('.') || next.startsWith('..'))
        throw new Error(`testing/${name}.d.ts refers to ${path}, which is not published`);
      names.add(next);
    }
  }
  return names;
}

/** Starts a broker until it has written V8's code cache. The cache contains the functions that this start has called. */
async function makeCodeCache(folder) {
  const data = mkdtempSync(`${tmpdir()}/ottla-build-`);
  const ports = ['--port', '--metrics-port', '--schema-registry-port', '--console-port'].flatMap((flag) => [flag, '0']);
  const args = ['start', '--data-dir', data, '--host', 'localhost', ...ports];
  const broker = spawn(process.execPath, [`${folder}/main.js`, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
  broker.stdout.once('data', (readyMessage) => {
    const port = /localhost:(\d+)/.exec(readyMessage)?.[1];
    if (port !== undefined) sendFirstRequests(Number(port));
  });
  const ended = once(broker, 'exit');
  for (let tries = 0; tries < 100 && broker.exitCode === null; tries++) {
    await new Promise((done) => setTimeout(done, 100));
    if (readdirSync(folder).some((name) => name.endsWith('.cache'))) break;
  }
  broker.kill('SIGKILL');
  await ended;
  rmSync(data, { recursive: true });
}

/** Adds the functions that answer a client's first requests to the cache. */
function sendFirstRequests(port) {
  // Version 0 with size, API key, version, correlation id and an empty client id; Metadata has an empty list of topics.
  const apiVersions = '0000000a 0012 0000 00000000 0000';
  const metadata = '0000000e 0003 0000 00000001 0000 00000000';
  const socket = connect(port, '127.0.0.1');
  // The broker is killed while the connection is open.
  socket.on('error', () => {}).resume();
  socket.write(Buffer.from((apiVersions + metadata).replaceAll(' ', ''), 'hex'));
}
