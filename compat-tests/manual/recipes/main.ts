/**
 * Runs the tests that the pages under docs/testing show. A block is saved under the name in its first line, and `node --test` runs each
 * file `*.test.mjs`. Other tests in the manual must be files of the examples, which the suite `examples` runs.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { run } from '../../support/installed.ts';
import { Tally } from '../../support/tally.ts';

const NAMED_BLOCK = /^```\w+\n((?:\/\/|#) ([\w.-]+\.mjs)\n.*?)^```/gms;
/** The files of the examples that each page shows in full. */
const EXAMPLES = {
  'testing/testing.md': ['vitest/vitest.config.ts', 'vitest/orders.test.ts'],
  'testing/python.md': ['pytest/test_orders.py'],
  'testing/go.md': ['go/orders_test.go'],
  'guides/existing-suite.md': ['github-actions.yml'],
  'testing/java.md': ['spring-switch/src/test/java/shop/WaitingTest.java', 'junit5/src/test/java/shop/OrdersTest.java'],
};
/** The suite of a project in CI, which reads the address of its broker from a variable. */
const SUITE = `
const { Kafka } = require('kafkajs');
const producer = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') }).producer();
const order = { topic: 'orders', acks: Number(process.env.ACKS), messages: [{ value: 'tea' }] };
producer.connect().then(() => producer.send(order)).then(() => producer.disconnect());`;

const read = (path: string): string => readFileSync(join(repository, 'docs', path), 'utf8');
const tally = new Tally('recipes');
const home = mkdtempSync(join(tmpdir(), 'ottla-recipes-'));

/** The test of this page attaches to the broker of `ottla run`, beside the application of a recipe. */
function commandOf(page: string, name: string): string[] {
  if (page !== 'attach.md') return [process.execPath, '--test', name];
  const script = `"${process.execPath}" kitchen.mjs & "${process.execPath}" --test ${name}`;
  return [process.execPath, join(repository, 'dist/cli/main.js'), 'run', '--', 'sh', '-c', script];
}

async function runJob(): Promise<void> {
  const [command] = /npx --no-install ottla run .*/.exec(read('testing/ci.md')) ?? assert.fail('no job');
  writeFileSync(join(home, 'suite.cjs'), SUITE);
  writeFileSync(join(home, 'package.json'), JSON.stringify({ scripts: { test: 'node suite.cjs' } }));
  const exitCode = (flags: string): Promise<string> =>
    run(['sh', '-c', `ACKS=1 ${command.replace(' -- ', ` ${flags} -- `)}; echo "exit $?"`], home);
  assert.match(await exitCode(''), /^exit 0$/m);
  assert.match(readFileSync(join(home, 'ottla-evidence/findings.txt'), 'utf8'), /unsafe-acks/);
  assert.match(await exitCode('--fail-on-findings --findings-junit findings.xml'), /^exit 3$/m);
  assert.match(readFileSync(join(home, 'findings.xml'), 'utf8'), /<failure/);
}

try {
  mkdirSync(join(home, 'node_modules/.bin'), { recursive: true });
  symlinkSync(join(repository, 'dist/cli/main.js'), join(home, 'node_modules/.bin/ottla'));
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
  for (const [page, examples] of Object.entries(EXAMPLES))
    await tally.check(`${page} shows its examples`, () => {
      const outdated = examples.filter((example) => !read(page).includes(`\n${read(`examples/${example}`)}\`\`\``));
      assert.deepEqual(outdated, []);
    });
  await tally.check('the job of ci.md only reports a finding, and fails for it with a flag', runJob);
} finally {
  rmSync(home, { recursive: true, force: true });
}
tally.close();
