import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { commandLinePage } from '../../scripts/command-reference.ts';
import { COMMAND } from '../support/command.ts';

const page = readFileSync(new URL('../../docs/reference/command-line.md', import.meta.url), 'utf8');

test('docs/reference/command-line.md is up to date (npm run docs writes it)', async () => {
  expect(page).toBe(await commandLinePage());
});

test('the page has a section for each command that the built program offers', () => {
  const help = execFileSync(process.execPath, [COMMAND, '--help'], { encoding: 'utf8' });
  const offered = help.match(/(?<=^ {2})(?!help )[a-z][a-z-]*/gm) ?? [];

  expect(page.match(/(?<=^## ottla ).+/gm)?.sort()).toEqual(offered.sort());
});
