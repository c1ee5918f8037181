import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { CONTENTS_SCHEMA } from '../../scripts/contents-schema.ts';

test('the JSON Schema of contents files is up to date; `npm run docs` writes it', () => {
  const text = readFileSync(new URL('../../docs/reference/contents.schema.json', import.meta.url), 'utf8');
  expect(JSON.parse(text)).toEqual(CONTENTS_SCHEMA);
});
