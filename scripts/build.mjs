// Builds dist/ from src/: the command and the test harness, bundled so that a start reads only a few files, with type
// declarations and licences. Does nothing if the bundler is not installed.
// It is the script `prepare`, the only one that every package manager runs for a package from git.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
if (parseInt(process.versions.node) < 26) {
  console.error(`Ottla needs Node 26 or newer, and this is Node ${process.versions.node}`);
  process.exit(1);
}
if (!existsSync(`${root}node_modules/rolldown`)) {
  // For `npm install --global git+URL`, npm installs no dependencies in its clone. The package would have no command.
  if (process.env.npm_config_global === 'true' && !existsSync(`${root}dist`)) {
    console.error(
      'ottla: npm cannot build a global package from git; run: npm install --global "./$(npm pack --allow-git=all git+URL)"',
    );
    process.exit(1);
  }
  console.log('ottla: the bundler is not installed (production install), so dist/ is not rebuilt');
  process.exit(0);
}
const { MARK_EXTERNAL, writeBundles } = await import('./bundles.mjs');
const { writeDeclarations } = await import('./declarations.mjs');
const { bundledPackages, licencesText } = await import('./licences.mjs');

// Build in a separate directory and rename it at the end, so that a command that starts meanwhile finds a complete
// dist/.
const fresh = `${root}.dist-${process.pid}`;
const modules = await writeBundles(fresh);
writeFileSync(`${fresh}/LICENSES.txt`, licencesText(root, bundledPackages(modules)));
// The ES module and the CommonJS module share one instance of the code.
const exported = Object.keys(createRequire(import.meta.url)(`${fresh}/testing/index.cjs`));
writeFileSync(
  `${fresh}/testing/index.js`,
  `import { createRequire } from 'node:module';
if (!import.meta.url?.includes('/testing/index.js')) throw new Error(${MARK_EXTERNAL});
export const { ${exported.join(', ')} } = createRequire(import.meta.url)('./index.cjs');
`,
);
writeDeclarations(`${root}src`, `${fresh}/testing`);

const old = `${fresh}-old`;
if (existsSync(`${root}dist`)) renameSync(`${root}dist`, old);
renameSync(fresh, `${root}dist`);
rmSync(old, { recursive: true, force: true });
await makeCodeCache(`${root}dist`);

/** Starts a broker until it has written V8's code cache. The cache contains the functions that this start has called. */
async function makeCodeCache(folder) {
  const data = mkdtempSync(`${tmpdir()}/ottla-build-`);
  const ports = ['--port', '--metrics-port', '--schema-registry-port', '--console-port'].flatMap((flag) => [flag, '0']);
  const args = ['start', '--data-dir', data, '--host', 'localhost', ...ports];
  const broker = spawn(process.execPath, [`${folder}/cli/main.js`, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
  broker.stdout.once('data', (readyMessage) => {
    const port = /localhost:(\d+)/.exec(readyMessage)?.[1];
    if (port !== undefined) sendFirstRequests(Number(port));
  });
  const ended = once(broker, 'exit');
  for (let tries = 0; tries < 100 && broker.exitCode === null; tries++) {
    await new Promise((done) => setTimeout(done, 100));
    if (readdirSync(`${folder}/chunks`).some((name) => name.endsWith('.cache'))) break;
  }
  // It handles the signal after it has written all caches.
  broker.kill();
  await ended;
  rmSync(data, { recursive: true });
}

/** Adds the functions that answer a client's first requests to the cache. */
function sendFirstRequests(port) {
  // Version 0 with size, API key, version, correlation id and an empty client id; Metadata has an empty list of topics.
  const apiVersions = '0000000a 0012 0000 00000000 0000';
  const metadata = '0000000e 0003 0000 00000001 0000 00000000';
  const socket = connect(port, '127.0.0.1');
  // The broker stops while the connection is open.
  socket.on('error', () => {}).resume();
  socket.write(Buffer.from((apiVersions + metadata).replaceAll(' ', ''), 'hex'));
}
