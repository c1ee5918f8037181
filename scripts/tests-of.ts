import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { moduleOf } from './modules.ts';

/** These read all sources: the house rules, and the pages that are generated from the code or list its names. */
const OF_ALL_SOURCES = /^test\/project\/(house-rules|page-lists|.*-page)(\.slow)?\.test\.ts$/;
const OF_PAGES = /^test\/project\/(links|page-lists|.*-page)(\.slow)?\.test\.ts$/;

/** The folders of test/ for the modules that have none with their name. */
const TEST_FOLDERS: Readonly<Record<string, string>> = {
  authentication: 'security',
  cli: 'commands',
  coordinator: 'coordinators',
  groups: 'coordinators',
  launch: 'commands',
  metadata: 'cluster',
  replication: 'cluster',
  run: 'commands',
  server: 'broker',
  share: 'coordinators',
  transactions: 'coordinators',
};

/**
 * The test files for changed files: those among them, those that import one directly or have its name, those of its module unless
 * they are slow, and the checks of the structure and the pages.
 * Jest's `--findRelatedTests` follows all imports, and so selects nearly every test of a whole broker.
 * @param files all files of the project, as git names them
 */
export function testsOf(
  changed: readonly string[],
  files: readonly string[],
  read = (path: string): string => readFileSync(path, 'utf8'),
): string[] {
  const nameOf = (path: string): string => posix.basename(path).replace(/(\.slow)?(\.test)?\.tsx?$/, '');
  const sources = changed.filter((path) => path.startsWith('src/'));
  const moduleAt = (path: string): string => moduleOf(posix.relative('src', path));
  const modules = [...new Set(sources.filter((path) => !path.endsWith('.test.ts')).map(moduleAt))];
  const isOfChangedModule = (test: string): boolean =>
    modules.some((module) => module === moduleAt(test) || test.startsWith(`test/${TEST_FOLDERS[module] ?? module}/`));
  // Most tests import the entry file of some module.
  const imported = new Set(changed.filter((path) => nameOf(path) !== 'index'));
  const importsOf = (test: string): string[] =>
    [...read(test).matchAll(/ from '(\.[^']+)'/g)].map(([, path = '']) => posix.join(posix.dirname(test), path));
  return files
    .filter((path) => /^(src|test)\/.*\.test\.ts$/.test(path))
    .filter(
      (test) =>
        changed.includes(test) ||
        (OF_ALL_SOURCES.test(test) && sources.length > 0) ||
        (OF_PAGES.test(test) && changed.some((path) => path.endsWith('.md'))) ||
        (isOfChangedModule(test) && !test.endsWith('.slow.test.ts')) ||
        sources.some((path) => nameOf(path) === nameOf(test)) ||
        importsOf(test).some((path) => imported.has(path)),
    );
}
