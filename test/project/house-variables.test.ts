/** `src/cli/start/unknown-variables.ts` must know each variable of the project, or every command would warn of it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { unknownVariables } from '../../src/cli/start/unknown-variables.ts';
import { controllerStoreConfigs, REMOTE_STORAGE } from '../../src/config/index.ts';
import { metricsConfigs } from '../../src/metrics/index.ts';
import { registryConfigs } from '../../src/schemas/registry/index.ts';
import { imitationConfigs } from '../../src/server/index.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

const FOLDERS = [
  'src',
  'test',
  'testing',
  'compat-tests',
  'bench',
  'scripts',
  'docker',
  'packages',
  'docs',
  '.ci',
  '.github',
];
const SKIPPED = /^(node_modules|target|build|dist|images|\..+|unknown-variables\.test\.ts)$/;
/** Names of listeners and constants. */
const NO_VARIABLES = ['OTTLA_NODES', 'OTTLA_CONTROLLER', 'OTTLA_TASKS'];

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !SKIPPED.test(entry.name) && !entry.isSymbolicLink())
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : [join(folder, entry.name)]));

const warningsFor = (names: readonly string[]): string[] =>
  unknownVariables(Object.fromEntries(names.map((name) => [name, '1'])));

test('no variable that the project names gets a warning', () => {
  const files = [
    ...FOLDERS.flatMap((folder) => filesIn(join(root, folder))),
    join(root, 'Dockerfile'),
    join(root, 'package.json'),
  ];
  const names = files.flatMap((path) => readFileSync(path, 'latin1').match(/\bOTTLA_\w*[A-Z\d]\b/g) ?? []);
  expect(names).toContain('OTTLA_IMAGE_STATE');
  expect(warningsFor(names.filter((name) => !NO_VARIABLES.includes(name)))).toEqual([]);
});

test("no variable for one of Ottla's own configs gets a warning", () => {
  const configs = [metricsConfigs, registryConfigs, imitationConfigs, controllerStoreConfigs].flatMap((each) =>
    Object.values<string>(each),
  );
  expect(warningsFor([...configs, REMOTE_STORAGE].map((name) => name.replaceAll('.', '_').toUpperCase()))).toEqual([]);
});
