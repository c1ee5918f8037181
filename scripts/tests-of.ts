import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

const HOUSE_RULES = 'test/project/house-rules.test.ts';

/**
 * The test files for changed files: those among them, those that import one directly or have its name, and the house rules.
 * Jest's `--findRelatedTests` follows all imports, and so selects nearly every test of a whole broker.
 * @param files all files of the project, as git names them
 */
export function testsOf(
  changed: readonly string[],
  files: readonly string[],
  read = (path: string): string => readFileSync(path, 'utf8'),
): string[] {
  const nameOf = (path: string): string => posix.basename(path).replace(/(\.test)?\.tsx?$/, '');
  const sources = changed.filter((path) => path.startsWith('src/'));
  // Most tests import the entry file of some module.
  const imported = new Set(changed.filter((path) => nameOf(path) !== 'index'));
  const importsOf = (test: string): string[] =>
    [...read(test).matchAll(/ from '(\.[^']+)'/g)].map(([, path = '']) => posix.join(posix.dirname(test), path));
  return files
    .filter((path) => /^(src|test)\/.*\.test\.ts$/.test(path))
    .filter(
      (test) =>
        changed.includes(test) ||
        (test === HOUSE_RULES && sources.length > 0) ||
        sources.some((path) => nameOf(path) === nameOf(test)) ||
        importsOf(test).some((path) => imported.has(path)),
    );
}
