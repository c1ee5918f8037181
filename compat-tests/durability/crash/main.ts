/**
 * Kills a broker (SIGKILL) at random times under load from Java clients, and restarts it. The broker must keep everything that it
 * acknowledged: records, once and in order, committed offsets, topics and configs.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Broker } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';

const { values } = parseArgs({
  options: { kills: { type: 'string', default: '6' }, seed: { type: 'string', default: '1' } },
});
const kills = Number(values.kills);
const tally = new Tally('crash');
console.log(`   ${kills} kills, seed ${values.seed}`);

/** A random generator (Mulberry32). The same seed gives the same pauses before the kills. */
function randomGenerator(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

// Small segments and frequent checkpoints, so that some kills interrupt rolling and checkpointing.
const broker = await Broker.start('ottla', {
  'log.segment.bytes': '1048576',
  'log.flush.offset.checkpoint.interval.ms': '300',
  'offsets.topic.segment.bytes': '1048576',
  'metadata.log.max.record.bytes.between.snapshots': '20000',
});
try {
  const classPath = await compiledJava([join(import.meta.dirname, 'Load.java')]);
  const load = killAtExit(
    spawn('java', ['-Xmx1g', '-XX:+UseSerialGC', '-cp', classPath, 'Load', broker.address], {
      stdio: ['pipe', 'pipe', 'inherit'],
    }),
  );
  let acknowledged = 0;
  let isReady = false;
  const results: string[] = [];
  createInterface({ input: load.stdout }).on('line', (line) => {
    if (line.startsWith('acknowledged ')) acknowledged = Number(line.split(' ')[1]);
    else if (line === 'ready') isReady = true;
    else results.push(line);
  });
  const ended = new Promise<void>((resolve) => load.once('close', () => resolve()));
  const isAlive = (): boolean => load.exitCode === null && load.signalCode === null;
  const random = randomGenerator(Number(values.seed));

  await tally.check(`the broker restarts after each of ${kills} kills`, killRepeatedly, 60_000 + kills * 10_000);
  load.stdin.end('stop\n');
  await ended;
  for (const result of results) {
    const [, word, what = '', why = ''] = /^(ok|FAIL) ([^:]*)(?:: (.*))?$/.exec(result) ?? [];
    if (word === 'ok') tally.ok(what);
    else if (word === 'FAIL') tally.fail(what, why);
    else console.log(`   ${result}`);
  }
  await tally.check('the load program has reported its results', () => assert.equal(results.length, 8));

  async function killRepeatedly(): Promise<void> {
    while (!isReady && isAlive()) await sleep(20);
    for (let kill = 0; kill < kills; kill++) {
      // The broker is killed only after it has acknowledged new records.
      const before = acknowledged;
      for (const limit = Date.now() + 30_000; acknowledged < before + 200;) {
        assert.ok(isAlive() && Date.now() < limit, `nothing is acknowledged after kill ${kill}`);
        await sleep(5);
      }
      await sleep(random() * 250);
      await broker.kill();
      await broker.up();
    }
  }
} finally {
  tally.close();
  await broker.dispose();
}
