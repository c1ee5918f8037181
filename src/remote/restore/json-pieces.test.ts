import { expect, test } from '@jest/globals';
import { jsonPieces } from './json-pieces.ts';

test.each([{}, { a: undefined, b: [] }, { 'a"': [{ b: [1] }, undefined, 'é'], c: null, d: { e: 1 } }])(
  'the pieces of %j are the text of JSON.stringify',
  (value) => expect([...jsonPieces(value)].join('')).toBe(JSON.stringify(value)),
);
