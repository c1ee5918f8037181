// Bundles src/ and most libraries into the JavaScript files of dist/.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { consolePage } from './console-page.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

const { dependencies, optionalDependencies } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
/** The dependencies of the package, which have native code or are loaded by their name on first use. All other packages are bundled. */
const external = Object.keys({ ...dependencies, ...optionalDependencies });

const PROLOGUE = '"use strict";const __url = require("node:url").pathToFileURL(__filename).href;';

/** For a user whose bundler has moved the test kit away from its other files, as a string of JavaScript. */
export const MARK_EXTERNAL = JSON.stringify(
  'ottla/testing loads files of its package, so mark it as external in your bundler (esbuild: --external:ottla)',
);

/** In a user's CommonJS bundle, a broker works without the schema registry, the console and some codecs. */
const TESTING_PROLOGUE = `"use strict";
if (typeof __filename !== "string") throw new Error(${MARK_EXTERNAL});
if (!/testing.index\\.cjs$/.test(__filename)) process.emitWarning(${MARK_EXTERNAL});
${PROLOGUE}`;

const shared = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'cjs',
  external,
  alias: {
    // esbuild cannot follow the `require` calls of this package's default build.
    'jsonc-parser': 'jsonc-parser/lib/esm/main.js',
    // Without container files and RPC, which take longer to load than the types.
    avsc: 'avsc/etc/browser/avsc-types.js',
    // just-bash imports it for a command that is not used. This build has no parser of HTML.
    turndown: 'turndown/lib/turndown.browser.es.js',
  },
  define: { 'import.meta.url': '__url' },
  banner: { js: PROLOGUE },
  // `import()` becomes `require`. Jest does not support it, nor does Node 20 in a script from a code cache.
  supported: { 'dynamic-import': false },
  logLevel: 'warning',
  metafile: true,
  write: false,
};

/**
 * Modules that are loaded on demand, and therefore bundled into separate files. In the same file, esbuild would wrap all modules
 * that they share with the broker into functions, which would turn top-level constants into variables.
 */
const apart = {
  registry: { entry: 'src/services/registry/request-handler.ts', imported: /\/request-handler\.ts$/ },
  // The registry starts this one as a child process.
  'schema-process': { entry: 'src/services/registry/schema-process/main.ts', imported: /\/schema-process\/main\.ts$/ },
  'schema-files': { entry: 'src/services/registry/schema-files.ts', imported: /^\.\/schema-files\.ts$/ },
  validation: { entry: 'src/services/validation/index.ts', imported: /\/validation\/index\.ts$/ },
  authentication: { entry: 'src/security/authentication/index.ts', imported: /\/authentication\/index\.ts$/ },
  candidate: { entry: 'src/metadata/candidate/index.ts', imported: /\/candidate\/index\.ts$/ },
  'metrics-page': { entry: 'src/services/metrics/broker-page.ts', imported: /\/broker-page\.ts$/ },
  'process-metrics': { entry: 'src/services/metrics/process-metrics.ts', imported: /\/process-metrics\.ts$/ },
  lag: { entry: 'src/services/metrics/remote-lag.ts', imported: /\/remote-lag\.ts$/ },
  releases: { entry: 'src/server/imitation/releases.ts', imported: /\/releases\.ts$/ },
  'removed-versions': {
    entry: 'src/server/imitation/removed/removed-versions.ts',
    imported: /\/removed-versions\.ts$/,
  },
  share: { entry: 'src/share/index.ts', imported: /\/share\/index\.ts$/ },
  tiered: { entry: 'src/remote/tiered/index.ts', imported: /\/tiered\/index\.ts$/ },
  saving: { entry: 'src/remote/restore/saving/index.ts', imported: /\/saving\/index\.ts$/ },
  'share-groups': { entry: 'src/groups/share/share-kind.ts', imported: /\/share-kind\.ts$/ },
  'streams-groups': { entry: 'src/groups/streams/streams-kind.ts', imported: /\/streams-kind\.ts$/ },
  // Only the ES modules of the AWS SDK let esbuild drop the commands that are not used.
  s3: { entry: 'src/adapters/object-store/s3-store.ts', imported: /\/s3-store\.ts$/, mainFields: ['module', 'main'] },
  'etcd-store': { entry: 'src/adapters/quorum-store/etcd-store.ts', imported: /\/etcd-store\.ts$/ },
  'managed-etcd': { entry: 'src/adapters/managed-etcd/index.ts', imported: /\/managed-etcd\/index\.ts$/ },
  yaml: { entry: 'src/adapters/yaml/index.ts', imported: /\/yaml\/index\.ts$/ },
  codecs: { entry: 'src/services/serde/codecs/codec-of.ts', imported: /\/codec-of\.ts$/ },
  avro: { entry: 'src/services/serde/codecs/avro.ts', imported: /^\.\/avro\.ts$/ },
  protobuf: { entry: 'src/services/serde/codecs/protobuf.ts', imported: /^\.\/protobuf\.ts$/ },
  'json-schema': { entry: 'src/services/serde/codecs/json-schema/json-codec.ts', imported: /\/json-codec\.ts$/ },
  proxy: { entry: 'src/tools/proxy/server/proxy-app.ts', imported: /\/proxy-app\.ts$/ },
  console: { entry: 'src/tools/console/server/console-app.ts', imported: /\/console-app\.ts$/ },
};

/** The same for modules that the test broker does not need. */
const apartForCommand = {
  'other-commands': { entry: 'src/cli/other-commands.ts', imported: /\/other-commands\.ts$/ },
  compose: { entry: 'src/launch/compose/read-compose.ts', imported: /\/read-compose\.ts$/ },
  interpreter: { entry: 'src/launch/compose/scripts/interpreter.ts', imported: /\/interpreter\.ts$/ },
  rebuild: { entry: 'src/cli/controller/rebuild.ts', imported: /\/rebuild\.ts$/ },
  restore: { entry: 'src/cli/restore/run-restore.ts', imported: /\/run-restore\.ts$/ },
  clone: { entry: 'src/cli/clone/run-clone.ts', imported: /\/run-clone\.ts$/ },
  fill: { entry: 'src/tools/contents/loading/fill.ts', imported: /\/fill\.ts$/ },
  contents: { entry: 'src/tools/contents/loading/initial-contents.ts', imported: /\/initial-contents\.ts$/ },
  apply: { entry: 'src/tools/contents/apply/apply-files.ts', imported: /\/apply-files\.ts$/ },
  export: { entry: 'src/tools/contents/export/export-cluster.ts', imported: /\/export-cluster\.ts$/ },
  'usage-hints': { entry: 'src/cli/usage-hints.ts', imported: /\/usage-hints\.ts$/ },
  hunt: { entry: 'src/hunt/index.ts', imported: /\/hunt\/index\.ts$/ },
  commands: { entry: 'src/tools/commands/index.ts', imported: /\/commands\/index\.ts$/ },
  'windows-spawn': { entry: 'src/launch/process/windows-spawn.ts', imported: /\/windows-spawn\.ts$/ },
  'kafka-scripts': { entry: 'src/tools/kafka-scripts/index.ts', imported: /\/kafka-scripts\/index\.ts$/ },
};

const loadedApart = {
  name: 'loaded-apart',
  setup: ({ onResolve }) => {
    for (const [name, { imported }] of Object.entries({ ...apart, ...apartForCommand }))
      onResolve({ filter: imported }, ({ kind }) =>
        kind === 'dynamic-import' ? { path: `./${name}.cjs`, external: true } : undefined,
      );
  },
};

/** The command and the hunt import the test broker from the bundle that tests use. */
const testingApart = {
  name: 'testing-apart',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/test-kit\/index\.ts$/ }, () => ({ path: '../testing/broker.cjs', external: true })),
};

/** Bundles each module into its own file. Returns the texts by path in `folder`, and the metafiles. */
async function buildApart(modules, folder, options) {
  // One build for many entries parses each source only once.
  const entries = Object.entries(modules);
  const built = await Promise.all(
    [...new Set(entries.map(([, { mainFields }]) => mainFields))].map((mainFields) =>
      build({
        ...options,
        mainFields,
        entryPoints: entries
          .filter(([, each]) => each.mainFields === mainFields)
          .map(([out, { entry }]) => ({ in: entry, out })),
        outdir: 'dist',
        plugins: [testingApart, loadedApart],
      }),
    ),
  );
  const outputs = built.flatMap(({ outputFiles }) => outputFiles);
  return {
    files: Object.fromEntries(outputs.map(({ path, text }) => [`${folder}/${basename(path, '.js')}.cjs`, text])),
    metafiles: built.map(({ metafile }) => metafile),
  };
}

/** A bundle with a code cache is read as Latin-1. esbuild escapes other characters, except in comments and regular expressions. */
async function checkAscii(bundle) {
  const { code } = await transform(bundle, { minifyWhitespace: true, legalComments: 'none' });
  const found = /[^\0-\x7f].{0,60}/.exec(code);
  if (found !== null) throw new Error(`write this character as \\uXXXX: ${found[0]}`);
}

/** Returns the text of each file by its path in dist/, and the metafiles of esbuild. */
async function bundles() {
  const forTesting = {
    ...shared,
    inject: ['src/base/node-globals.ts'],
  };
  const testing = await build({
    ...forTesting,
    entryPoints: ['src/test-kit/index.ts'],
    plugins: [loadedApart],
  });
  const broker = testing.outputFiles[0].text;
  const testingEntry = await build({
    ...shared,
    // A plain `require`, which the bundlers of users can follow.
    banner: { js: `${TESTING_PROLOGUE}\nconst requireBroker = () => require("./broker.cjs");` },
    define: { ...shared.define, BROKER_BYTES: String(Buffer.byteLength(broker)) },
    entryPoints: ['src/test-kit/entry.ts'],
  });
  const besideTesting = await buildApart(apart, 'testing', forTesting);
  const entry = await build({ ...shared, entryPoints: ['src/cli/entry.ts'] });
  const forProgram = {
    ...shared,
    minifyWhitespace: true,
    minifySyntax: true,
  };
  const program = await build({
    ...forProgram,
    // src/cli/code-cache.ts calls this function.
    banner: { js: `(function (require, __filename) {${PROLOGUE}` },
    footer: { js: '})' },
    entryPoints: ['src/cli/main.ts'],
    plugins: [testingApart, loadedApart],
  });
  const programApart = await buildApart({ ...apart, ...apartForCommand }, 'cli', forProgram);
  await Promise.all([broker, program.outputFiles[0].text, programApart.files['cli/commands.cjs']].map(checkAscii));
  const page = await consolePage(root);
  return {
    files: {
      'testing/index.cjs': testingEntry.outputFiles[0].text,
      'testing/broker.cjs': broker,
      'cli/main.js': entry.outputFiles[0].text,
      'cli/program.cjs': program.outputFiles[0].text,
      ...besideTesting.files,
      ...programApart.files,
      ...page.files,
    },
    metafiles: [
      ...[testing, entry, program, page].map(({ metafile }) => metafile),
      ...besideTesting.metafiles,
      ...programApart.metafiles,
    ],
  };
}

/** Writes the JavaScript files of dist/ to `folder`. Returns the metafiles of esbuild. */
export async function writeBundles(folder) {
  const { files, metafiles } = await bundles();
  for (const [path, text] of Object.entries({ ...files, 'cli/package.json': '{ "type": "commonjs" }\n' })) {
    mkdirSync(dirname(`${folder}/${path}`), { recursive: true });
    writeFileSync(`${folder}/${path}`, text, { mode: path === 'cli/main.js' ? 0o777 : 0o666 });
  }
  return metafiles;
}
