/**
 * Runs the tests that the pages under docs/testing show. A block is saved under the name in its first line, and `node --test` runs each
 * file `*.test.mjs`. The tests of the first page must be parts of the examples, which the suite `examples` runs.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../brokers.ts';
import { run } from '../installed.ts';
import { Tally } from '../tally.ts';

const NAMED_BLOCK = /^```\w+\n((?:\/\/|#) ([\w.-]+\.(?:mjs|yaml))\n.*?)^```/gms;
const EXAMPLES = {
  js: 'node-test/orders.test.js',
  python: 'pytest/test_orders.py',
  java: 'junit5/src/test/java/shop/OrdersTest.java',
  go: 'go/orders_test.go',
};

const read = (path: string): string => readFileSync(join(repository, 'docs', path), 'utf8');
const tally = new Tally('recipes');
const home = mkdtempSync(join(tmpdir(), 'ottla-recipes-'));

/** The test of this page attaches to the broker of `ottla run`, beside the application of a recipe. */
function commandOf(page: string, name: string): string[] {
  if (page !== 'attach.md') return [process.execPath, '--test', name];
  const script = `"${process.execPath}" kitchen.mjs & "${process.execPath}" --test ${name}`;
  return [process.execPath, join(repository, 'dist/cli/main.js'), 'run', '--', 'sh', '-c', script];
}

try {
  mkdirSync(join(home, 'node_modules'));
  symlinkSync(repository, join(home, 'node_modules/ottla'));
  symlinkSync(join(repository, 'node_modules/kafkajs'), join(home, 'node_modules/kafkajs'));
  const blocks = readdirSync(join(repository, 'docs/testing')).flatMap((page) =>
    [...read(`testing/${page}`).matchAll(NAMED_BLOCK)].map(([, code = '', name = '']) => ({ page, code, name })),
  );
  for (const { code, name } of blocks) writeFileSync(join(home, name), code, { flag: 'wx' });
  for (const { page, name } of blocks.filter((each) => each.name.endsWith('.test.mjs')))
    await tally.check(`${name} of ${page}`, async () =>
      assert.match(await run(commandOf(page, name), home), /pass [1-9]/),
    );
  for (const [language, example] of Object.entries(EXAMPLES))
    await tally.check(`the first page shows a part of ${example}`, () => {
      const [, shown = 'no block'] = new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'ms').exec(read('why.md')) ?? [];
      const plain = (code: string): string => code.replace(/^ +/gm, '');
      assert.ok(plain(read(`examples/${example}`)).includes(plain(shown)), shown);
    });
} finally {
  rmSync(home, { recursive: true, force: true });
}
tally.close();
