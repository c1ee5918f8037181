/** A broker in Bun continues a folder of Node, and hands it back. The test kit runs under `bun test`. */
import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  assertLines,
  launch,
  native,
  orderLines,
  outputOf,
  Platform,
  project,
  withKcat,
  type Started,
} from '../../support/platform.ts';
import { Tally } from '../../support/tally.ts';
import { bunProgram, kcat } from '../../support/toolchain.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const LINES = orderLines(20_000);

const tally = new Tally('bun');
const command = { command: await bunProgram(), args: [] };
const bun = new Platform(command);
await kcat();

const urlOf = ({ output }: Started, what: RegExp): string =>
  new RegExp(`${what.source}.*?(http://\\S+)`, 'i').exec(output())?.[1] ?? assert.fail(output());

await tally.check('the test kit and its matchers work under bun test', async () => {
  copyFileSync(join(import.meta.dirname, 'kit.test.mjs'), join(project, 'kit.test.mjs'));
  assert.match(await outputOf(launch(command, ['test'])), /\b6 pass\n/);
});

const topics = CODECS.map((name) => ({
  name,
  config: { 'compression.type': name === 'none' ? 'uncompressed' : name },
}));
writeFileSync(join(project, 'topics.json'), JSON.stringify({ topics }));
let broker = await native.start('--data-dir data --contents topics.json');
for (const codec of CODECS) await withKcat(broker, `-P -t ${codec}`, LINES);
await tally.check('it respects the lock of a broker in Node', () =>
  assert.rejects(bun.start('--data-dir data'), /in use by another broker/),
);
await broker.end('SIGKILL');

broker = await bun.start('--data-dir data');
await tally.check('its lock keeps out brokers in Node and in Bun', async () => {
  assert.doesNotMatch(broker.output(), /by process id only/);
  for (const other of [native, bun]) await assert.rejects(other.start('--data-dir data'), /in use by another broker/);
});
for (const [index, codec] of CODECS.entries()) {
  const sent = CODECS.at(index - 1);
  await tally.check(`it recovers ${codec}, and turns batches with ${sent} into that`, async () => {
    await withKcat(broker, `-P -t ${codec} -X compression.codec=${sent}`, LINES);
    await assertLines(broker, codec, LINES.repeat(2));
  });
}
await tally.check('produce and consume work', async () => {
  await bun.run(broker, 'produce own -z zstd', LINES);
  await assertLines(broker, 'own', LINES);
  assert.ok((await bun.run(broker, 'consume lz4')) === LINES.repeat(2));
});
await tally.check('the registry, the metrics and the console respond', async () => {
  const registered = await fetch(`${urlOf(broker, /registry/)}/subjects/orders-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"int"' }),
  });
  assert.match(await registered.text(), /"id":1\b/);
  assert.match(await (await fetch(new URL('/metrics', urlOf(broker, /metrics/)))).text(), /^ottla_/m);
  assert.match(await (await fetch(urlOf(broker, /console/))).text(), /<title>/);
});
await tally.check('after a kill, it stops cleanly, and Node finds no damage in its folder', async () => {
  await broker.end('SIGKILL');
  broker = await bun.start('--data-dir data');
  await assertLines(broker, 'own', LINES);
  assert.equal(await broker.end('SIGTERM'), 0, broker.output());
  await outputOf(native.launch(['log', 'verify', 'data']));
});
await tally.check('it runs a local cluster', async () => {
  const cluster = await bun.start('--brokers 3 --data-dir cluster');
  await withKcat(cluster, '-P -t orders', LINES);
  await assertLines(cluster, 'orders', LINES);
  assert.equal(await cluster.end('SIGTERM'), 0, cluster.output());
});
await tally.check('it runs a command with a broker', async () => {
  const words = ['run', '--topics', 'orders', '--', 'sh', '-c', 'kcat -L -b "$KAFKA_BOOTSTRAP_SERVERS"'];
  assert.match(await outputOf(bun.launch(words)), /topic "orders"/);
});
tally.close();
process.exit();
