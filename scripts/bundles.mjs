// Bundles src/ and most libraries into dist/chunks, as one graph in which each module exists once. A module that only `import()`
// reaches is loaded on first use. Two small scripts load the chunks, for the command and for `ottla/testing`.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { consolePage } from './console-page.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const { engines, dependencies, optionalDependencies } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));

/** For a user whose bundler has moved the test kit away from its other files, as a string of JavaScript. */
export const MARK_EXTERNAL = JSON.stringify(
  'ottla/testing loads files of its package, so mark it as external in your bundler (esbuild: --external:ottla)',
);

/** The first statement of both loaders. @param refuse turns a message into a statement */
function nodeCheck(refuse) {
  const major = Number(engines.node.replace('>=', ''));
  const message = `"Ottla needs Node ${major} or newer, and this is Node " + process.versions.node`;
  return `if (!process.versions.bun && parseInt(process.versions.node) < ${major}) ${refuse(message)};`;
}

const ENTRIES = {
  command: 'src/cli/main.ts',
  testing: 'src/test-kit/index.ts',
  // The registry starts this one as a child process.
  'schema-process': 'src/schemas/registry/schema-process/main.ts',
};

/**
 * The uses whose start must be quick, with the modules that each loads. All modules that the same uses need share one chunk.
 * Otherwise a broker would start from over fifty chunks.
 */
const USES = {
  start: [ENTRIES.command, 'src/cli/start/start-command.ts'],
  file: [ENTRIES.command, 'src/cli/start/start-command.ts', 'src/operations/contents/files/contents-input.ts'],
  kit: [ENTRIES.testing],
  client: [ENTRIES.command, 'src/cli/client-commands.ts'],
  scripts: [ENTRIES.command, 'src/front-ends/kafka-scripts/index.ts'],
  status: [ENTRIES.command, 'src/cli/project/status-command.ts'],
  version: [ENTRIES.command],
};

const INPUT = {
  cwd: root,
  platform: 'node',
  // These have native code, or are loaded by their name.
  external: Object.keys({ ...dependencies, ...optionalDependencies }),
  resolve: {
    // Only the ES modules of the AWS SDK let the bundler drop the commands that are not used.
    mainFields: ['module', 'main'],
    alias: {
      // Without container files and RPC, which take longer to load than the types.
      avsc: resolve(root, 'node_modules/avsc/etc/browser/avsc-types.js'),
      // just-bash imports it for a command that is not used. This build has no parser of HTML.
      turndown: resolve(root, 'node_modules/turndown/lib/turndown.browser.es.js'),
    },
  },
};

const OUTPUT = {
  // Jest supports neither ES modules nor `import()` without a flag, and V8's code cache needs a script.
  format: 'cjs',
  dynamicImportInCjs: false,
  strict: true,
  charset: 'ascii',
  comments: false,
  entryFileNames: '[name].cjs',
  chunkFileNames: '[name].cjs',
};

/** Libraries get the real timers too, so that a broker works under the fake timers of a test. */
const REAL_TIMERS = Object.fromEntries(
  ['Date', 'setTimeout', 'clearTimeout', 'setImmediate', 'queueMicrotask'].map((name) => [
    name,
    [resolve(root, 'src/base/node-globals.ts'), name],
  ]),
);

/** Returns the names of the uses that load a module, by its id. */
function usesOfModules(chunks) {
  const uses = new Map();
  for (const [use, paths] of Object.entries(USES)) {
    const loaded = new Set(paths.map((path) => chunks.find((chunk) => chunk.moduleIds.includes(resolve(root, path)))));
    for (const { imports, moduleIds } of loaded) {
      for (const chunk of chunks) if (imports.includes(chunk.fileName)) loaded.add(chunk);
      for (const id of moduleIds) uses.getOrInsert(id, []).push(use);
    }
  }
  return uses;
}

async function graph() {
  await using bundle = await rolldown({
    ...INPUT,
    input: ENTRIES,
    preserveEntrySignatures: 'allow-extension',
    transform: { inject: REAL_TIMERS },
  });
  // The first pass shows what each use needs after unused code is dropped.
  const uses = usesOfModules((await bundle.generate(OUTPUT)).output);
  const group = {
    debugName: 'uses',
    name: (id) => uses.get(id)?.join('-').concat('-parts'),
    includeDependenciesRecursively: false,
  };
  return (await bundle.generate({ ...OUTPUT, codeSplitting: { groups: [group] } })).output;
}

const GETTER =
  /^Object\.defineProperty\(exports, "([\w$]+)", \{\n\tenumerable: true,\n\tget: function\(\) \{\n\t\treturn ([\w$]+);\n\t\}\n\}\);$/gm;
const CONSTANT = /^(?:const|(?:async )?function\*?|var(?= [\w$]+ = class\b)) ([\w$]+)/gm;

/** Rolldown ends a chunk with a getter for each export, which costs a call at each use. A value that never changes needs none. */
function withPlainExports(code) {
  const constants = new Set(code.matchAll(CONSTANT).map(([, name]) => name));
  return code.replaceAll(GETTER, (getter, name, value) =>
    constants.has(value) ? `exports.${name} = ${value};` : getter,
  );
}

async function loader(input, banner) {
  await using bundle = await rolldown({ ...INPUT, input });
  return (await bundle.generate({ ...OUTPUT, intro: banner })).output[0].code;
}

/** The containers of `ottla run --containers` have these files of the image. */
const IMAGE_FILES = ['server.properties', ...readdirSync(`${root}docker/confluent`).map((name) => `confluent/${name}`)];

/** Writes the JavaScript files of dist/ to `folder`. Returns the paths of the bundled modules. */
export async function writeBundles(folder) {
  const [chunks, page] = await Promise.all([graph(), consolePage(root)]);
  const isMoved = `typeof __filename !== "string" || !/testing.index\\.cjs$/.test(__filename)`;
  const files = {
    ...page.files,
    ...Object.fromEntries(IMAGE_FILES.map((path) => [`image/${path}`, readFileSync(`${root}docker/${path}`)])),
    'cli/main.js': await loader(
      'src/cli/entry.ts',
      nodeCheck((text) => `console.error(${text}), process.exit(1)`),
    ),
    'cli/package.json': '{ "type": "commonjs" }\n',
    'testing/index.cjs': await loader(
      'src/test-kit/entry.ts',
      `${nodeCheck((text) => `throw new Error(${text})`)}\nif (${isMoved}) throw new Error(${MARK_EXTERNAL});`,
    ),
  };
  for (const { fileName, code } of chunks) {
    // A chunk is read as Latin-1.
    const found = /[^\0-\x7f].{0,60}/.exec(code);
    if (found !== null) throw new Error(`write this character of ${fileName} as \\uXXXX: ${found[0]}`);
    files[`chunks/${fileName}`] = withPlainExports(code);
  }
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(`${folder}/${path}`), { recursive: true });
    writeFileSync(`${folder}/${path}`, text, { mode: path === 'cli/main.js' ? 0o777 : 0o666 });
  }
  const ids = chunks.flatMap(({ moduleIds }) => moduleIds);
  return [...page.modules, ...ids.map((id) => relative(root, id).replaceAll('\\', '/'))];
}
