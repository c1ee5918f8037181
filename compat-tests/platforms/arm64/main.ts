/** A broker on ARM64 continues a folder from this machine, and hands it back. The native codecs for ARM64 are not installed here. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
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
} from '../../support/platform.ts';
import { Tally } from '../../support/tally.ts';
import { arm64Node, kcat } from '../../support/toolchain.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const isLong = process.argv.includes('--long');
const LINES = orderLines(isLong ? 20_000 : 500);

const tally = new Tally('arm64');
const node = await arm64Node();
const arm = new Platform(node);
await kcat();

const topics = CODECS.map((name) => ({
  name,
  config: { 'compression.type': name === 'none' ? 'uncompressed' : name },
}));
writeFileSync(join(project, 'topics.json'), JSON.stringify({ topics }));
let broker = await native.start('--data-dir data --contents topics.json');
for (const codec of CODECS) await withKcat(broker, `-P -t ${codec}`, LINES);
if (isLong)
  await tally.check('it respects the lock of an x64 broker', () =>
    assert.rejects(arm.start('--data-dir data'), /in use by another broker/),
  );
await broker.end('SIGKILL');

broker = await arm.start('--data-dir data');
await tally.check('it recovers a folder that a killed x64 broker wrote', async () => {
  for (const codec of CODECS) await assertLines(broker, codec, LINES);
});
for (const [index, codec] of CODECS.entries()) {
  const sent = CODECS.at(index - 1);
  await tally.check(`it turns batches with ${sent} into ${codec}, with checksums that librdkafka accepts`, async () => {
    await withKcat(broker, `-P -t ${codec} -X compression.codec=${sent}`, LINES);
    await assertLines(broker, codec, LINES.repeat(2));
  });
}
await tally.check('its lock keeps out an x64 broker', async () => {
  assert.doesNotMatch(broker.output(), /by process id only/);
  await assert.rejects(native.start('--data-dir data'), /in use by another broker/);
});
for (const codec of isLong ? CODECS : [])
  await tally.check(`produce and consume work with ${codec}`, async () => {
    await arm.run(broker, `produce own-${codec} -z ${codec}`, LINES);
    await assertLines(broker, `own-${codec}`, LINES);
    assert.ok((await arm.run(broker, `consume ${codec}`)) === LINES.repeat(2));
  });
await tally.check('it stops cleanly, and x64 finds no damage in its folder', async () => {
  assert.equal(await broker.end('SIGTERM'), 0, broker.output());
  await outputOf(native.launch(['log', 'verify', 'data']));
});
if (isLong)
  await tally.check('the test kit works', async () => {
    const script = `require('ottla/testing').startBroker({ records: { t: ['a'] } }).then((b) => b.waitForRecords('t', 'a').then(() => b.stop()))`;
    await outputOf(launch(node, ['-e', script]));
  });
tally.close();
process.exit();
