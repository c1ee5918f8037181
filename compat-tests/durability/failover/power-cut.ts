/** All nodes lose power and the unsynced ends of their logs, and one does not return. The operator does what the messages say. */
import assert from 'node:assert/strict';
import { copyFileSync, readdirSync, readFileSync, renameSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '../../../test/support/until.ts';
import type { Stage } from './stage.ts';
import type { Node, Voters } from './voters.ts';

/** No survivor keeps the last record of this topic. Of the clients' topics one keeps all, because each of their records is verified. */
const TOPIC = 'unsynced';
const PARTITIONS = [0, 1, 2, 3, 4, 5];

function lastSegmentOf({ dataFolder }: Node, partition: string): string {
  const names = readdirSync(join(dataFolder, partition)).filter((name) => name.endsWith('.log'));
  return join(dataFolder, partition, names.sort().at(-1) ?? assert.fail(`${partition} has no segment`));
}

/** Sends one record to each partition. Returns the sizes of their logs. */
async function send(voters: Voters, node: Node, value: string): Promise<number[]> {
  const file = join(dirname(node.dataFolder), 'records.jsonl');
  writeFileSync(file, PARTITIONS.map((partition) => JSON.stringify({ partition, value })).join('\n'));
  await voters.run('produce', TOPIC, '--json', file);
  return PARTITIONS.map((partition) => statSync(lastSegmentOf(node, `${TOPIC}-${partition}`)).size);
}

/** The offsets of a checkpoint, by partition. */
function offsetsIn({ dataFolder }: Node, name: string): Map<string, number> {
  const lines = readFileSync(join(dataFolder, `${name}-offset-checkpoint`), 'utf8').matchAll(/^(\S+) (\d+) (\d+)/gm);
  return new Map([...lines].map(([, topic, partition, offset]) => [`${topic}-${partition}`, Number(offset)]));
}

/** Cuts the last batch of each log that has unsynced records, if the other node has a replica too. */
function tearEnds(node: Node, other: Node): void {
  const copies = offsetsIn(other, 'replication');
  const synced = offsetsIn(node, 'recovery-point');
  for (const [partition, highWatermark] of offsetsIn(node, 'replication')) {
    if (partition.startsWith(TOPIC) || !copies.has(partition) || highWatermark <= (synced.get(partition) ?? 0))
      continue;
    const path = lastSegmentOf(node, partition);
    truncateSync(path, Math.max(0, statSync(path).size - 10));
  }
}

/** Runs the commands that a message names. Returns their output. */
async function runNamedIn(voters: Voters, message: string): Promise<string> {
  const commands = new Set([...message.matchAll(/`ottla ([^`]+)`/g)].map(([, words = '']) => words));
  let output = '';
  for (const words of commands) output += await voters.run(...words.split(' ')).catch(String);
  return output;
}

/** The controller fences the absent node last, so that its replicas stay eligible leaders. */
export async function powerCut(stage: Stage): Promise<void> {
  const { voters } = stage;
  const dead = await voters.controller();
  const survivors = voters.brokers.filter((node) => node !== dead);
  await voters.run('topics', 'create', TOPIC, '--partitions', String(PARTITIONS.length), '--replication-factor', '3');
  const sizes = [await send(voters, dead, 'first'), await send(voters, dead, 'second')];
  await send(voters, dead, 'third');
  await eventually(async () => {
    for (const node of survivors)
      assert.ok(PARTITIONS.every((partition) => offsetsIn(node, 'replication').get(`${TOPIC}-${partition}`) === 3));
  }, 60_000);
  await Promise.all(voters.brokers.map((node) => node.kill()));
  for (const [at, node] of survivors.entries()) {
    if (at === 0) tearEnds(node, survivors[1] ?? assert.fail());
    for (const partition of PARTITIONS)
      truncateSync(lastSegmentOf(node, `${TOPIC}-${partition}`), sizes[(at + partition) % 2]?.[partition]);
    // A broker takes copied files for a reboot of its machine.
    const file = join(node.dataFolder, 'meta.properties');
    copyFileSync(file, `${file}.new`);
    renameSync(`${file}.new`, file);
  }
  await Promise.all(survivors.map((node) => node.start()));
  await eventually(async () => {
    const health = await voters.fail('cluster', 'health');
    await runNamedIn(voters, health);
    assert.match(health, new RegExp(`broker ${dead.id} is down`));
    assert.doesNotMatch(health, /without a leader/);
  }, 150_000);
  await stage.assertWorks('on two nodes');
  assert.equal((await voters.run('consume', TOPIC)).match(/second/g)?.length, PARTITIONS.length);
  dead.wipe();
  await dead.start();
  await stage.settle();
  const damage = await runNamedIn(voters, await voters.fail('cluster', 'health'));
  assert.deepEqual(
    damage.match(/\S+(?= is damaged)/g)?.sort(),
    PARTITIONS.map((partition) => `${TOPIC}-${partition}`),
    damage,
  );
  await voters.run('cluster', 'accept-loss', '--execute');
  await voters.controller();
}
