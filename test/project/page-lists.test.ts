/** Pages that are written by hand, and list all of something in the source. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const url = (path: string): URL => new URL(`../../${path}`, import.meta.url);
const read = (path: string): string => readFileSync(url(path), 'utf8');

const paths = readdirSync(url('src'), { recursive: true, encoding: 'utf8' })
  .filter((path) => /(?<!\.test|-fixture)\.ts$/.test(path))
  .map((path) => path.replaceAll('\\', '/'));
const source = paths.map((path) => read(`src/${path}`)).join('\n');

test.each([
  {
    page: 'docs/reference/metrics.md',
    what: 'metric',
    names: source.match(/(?<=(?<!_OPTION = )')ottla_[a-z_]+(?=')/g) ?? [],
  },
  {
    page: 'docs/operating/configuration.md',
    what: 'config and logger of Ottla',
    names: source.match(/(?<=(?<!Symbol\.for\()')ottla\.(?!ya?ml)[a-z.-]+(?=')/g) ?? [],
  },
])('$page names every $what', ({ page, names }) => {
  const text = read(page);

  expect(names.length).toBeGreaterThan(0);
  expect(names.filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
});
