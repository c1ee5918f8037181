/** The steps that concern one broker. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ottla, type Operator } from './operator.ts';

const EXIT_DAMAGED = 3;
/** A position in the records of a segment's first batch. */
const IN_FIRST_BATCH = 65;

const eventsIn = (folder: string): string[] => readdirSync(folder).filter((name) => /^events-\d+$/.test(name));

export async function replaceDisk(operator: Operator): Promise<void> {
  const broker = operator.broker(1);
  const disk = join(broker.folder, 'second-disk');
  await operator.restart(broker, () => {
    mkdirSync(disk);
    for (const name of eventsIn(broker.dataFolder)) renameSync(join(broker.dataFolder, name), join(disk, name));
    broker.configure(`log.dirs=${broker.dataFolder},${disk}`);
  });
  await operator.restart(broker, () => rmSync(disk, { recursive: true }));
  await operator.balance();
  await operator.restart(broker, () => broker.configure(`log.dirs=${broker.dataFolder}`));
}

export async function repairLog(operator: Operator): Promise<void> {
  const broker = operator.broker(3);
  await operator.restart(broker, async () => {
    for (const name of eventsIn(broker.dataFolder)) {
      const segment = join(broker.dataFolder, name, '00000000000000000000.log');
      const bytes = readFileSync(segment);
      bytes.writeUInt8(bytes.readUInt8(IN_FIRST_BATCH) ^ 1, IN_FIRST_BATCH);
      writeFileSync(segment, bytes);
    }
    await ottla(['log', 'verify', broker.dataFolder], EXIT_DAMAGED);
    await ottla(['log', 'repair', broker.dataFolder]);
  });
  await operator.balance();
}

/** The old machine hangs, and wakes up when its replacement has started at another address. */
export async function replaceBroker(operator: Operator): Promise<void> {
  const { cluster } = operator;
  const old = operator.broker(2);
  old.suspend();
  const replacement = await cluster.newNode(old.id, 'ottla', 'broker');
  await replacement.start();
  cluster.brokers = cluster.brokers.map((broker) => (broker === old ? replacement : broker));
  old.resume();
  assert.equal(await old.ended(), 1, 'the replaced process ends by itself');
  await operator.balance();
}

export async function addBroker(operator: Operator): Promise<void> {
  const { cluster } = operator;
  const added = await cluster.newNode(4, 'ottla', 'broker');
  await added.start();
  cluster.brokers = [...cluster.brokers, added];
  await operator.run('balance');
  assert.deepEqual(eventsIn(added.dataFolder), [], 'the preview moves nothing');
  await operator.balance();
  assert.notDeepEqual(eventsIn(added.dataFolder), [], 'the new broker has replicas');
}

export async function retireBroker(operator: Operator): Promise<void> {
  const { cluster } = operator;
  if (cluster.brokers.length === 3) await addBroker(operator);
  const retired = operator.broker(1);
  await operator.run('drain', '1', '--execute');
  await retired.stop();
  cluster.brokers = cluster.brokers.filter((broker) => broker !== retired);
  await operator.run('unregister', '1');
  await operator.untilHealthy();
}
