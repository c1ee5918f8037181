import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { COMMAND } from '../kit/command.ts';

test('no bundle of the command makes Node scan another one for its exports', () => {
  const folder = dirname(COMMAND);
  const bundles = readdirSync(folder).filter((name) => name.endsWith('.cjs'));
  expect(bundles).toContain('other-commands.cjs');
  expect(bundles.filter((name) => /\bimport\("\./.test(readFileSync(join(folder, name), 'utf8')))).toEqual([]);
});
