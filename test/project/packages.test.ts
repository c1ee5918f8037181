/** The packages for other languages cover the control API. Their own tests run in compat-tests/platforms/artifacts. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { operations, overview } from '../../src/test-kit/control/control-operations.ts';
import { operation, type Operations } from '../../src/test-kit/control/operation.ts';
import { formsOf, object, text, type Schema } from '../../src/services/input/index.ts';

function sourcesIn(path: string): string {
  const folder = fileURLToPath(new URL(`../../packages/${path}`, import.meta.url));
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!_test)\.(py|java|go)$/.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'))
    .join('\n');
}

/** The names of all properties, at any depth. */
const namesIn = (schema: Schema): string[] =>
  formsOf(schema).flatMap(({ properties = {}, items }) => [
    ...Object.entries(properties).flatMap(([name, each]) => [name, ...namesIn(each)]),
    ...(items === undefined ? [] : namesIn(items)),
  ]);

/** The operations that the sources never call, and the parameters and results that they never name. */
function missingIn(sources: string, all: Operations): string[] {
  return Object.entries(all).flatMap(([name, { request, gives, mayGive }]) => {
    if (!new RegExp(`(call|callWithin|read|send)\\(([\\w.()]+, )?"${name}"`).test(sources)) return [name];
    const names = new Set([...Object.keys(request.properties ?? {}), ...namesIn(object(gives, mayGive))]);
    return [...names].filter((each) => !new RegExp(`"${each}[",]`).test(sources)).map((each) => `${each} of ${name}`);
  });
}

describe.each(['python/src', 'java/src/main', 'go'])('packages/%s', (path) => {
  const sources = sourcesIn(path);

  test('has every operation, with its parameters and results', () => {
    expect(missingIn(sources, operations)).toEqual([]);
    expect(namesIn(overview).filter((name) => !sources.includes(`"${name}"`))).toEqual([]);
  });

  test('a new operation, parameter or result is found missing', () => {
    const run = (): { flavour: string } => ({ flavour: '' });
    const grown = operation({ does: '', takes: { gently: text }, gives: { flavour: text }, run });
    expect(missingIn(sources, { brew: grown, reset: grown })).toEqual(['brew', 'gently of reset', 'flavour of reset']);
  });
});
