/**
 * Sends malformed input and overload to Ottla, while an ordinary client produces and consumes without errors.
 *   --seed N          selects other random frames
 *   --only TEXT       runs the cases whose name contains this text
 *   --frames N        number of malformed frames
 *   --arrays-every N  sends long arrays only to every Nth API; the seed selects them
 *   --connections N   number of idle connections
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import kafkajs from 'kafkajs';
import { SeededRandom } from '../../../src/base/index.ts';
import { answersApiVersions, Broker } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { createTopics } from '../../support/topics.ts';
import { cases } from './cases.ts';
import {
  bigTopic,
  compactedTopic,
  plainTopic,
  recompressedTopic,
  logAppendTimeTopic,
  ordinaryTopic,
} from './topics.ts';
import { OrdinaryClient } from './ordinary-client.ts';

/** Limit for the growth of the broker's memory, for decompressed batches, and arrays that are not garbage-collected yet. */
const maxGrowthMiB = 1024;
/** Limit for the broker's CPU time during one send of the ordinary client. */
const cpuLimitMs = 5000;
/** A node id that no generated frame contains, because UnregisterBroker with that id would remove the broker. */
const unusedNodeId = '7001';
/** File descriptors that a process needs in addition to the idle connections. */
const spareFiles = 500;

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    frames: { type: 'string', default: '6000' },
    'arrays-every': { type: 'string', default: '30' },
    connections: { type: 'string', default: '3000' },
  },
});
const seed = Number(options.seed);
const tally = new Tally('robustness');

/** Samples the broker's memory ten times a second. */
class MemoryWatch {
  readonly startMiB: number;
  peakMiB: number;
  private recentMiB = 0;
  private readonly timer: NodeJS.Timeout;

  constructor(broker: Broker) {
    this.startMiB = this.peakMiB = broker.residentMiB;
    this.timer = setInterval(() => {
      if (!broker.isRunning) return;
      const { residentMiB } = broker;
      this.recentMiB = Math.max(this.recentMiB, residentMiB);
      this.peakMiB = Math.max(this.peakMiB, residentMiB);
    }, 100);
  }

  /** The maximum since the last call. */
  takeRecentMiB(): number {
    const recent = this.recentMiB;
    this.recentMiB = 0;
    return recent;
  }

  stop(): void {
    clearInterval(this.timer);
  }
}

async function prepare(address: string): Promise<void> {
  const configured = (topic: string, ...configs: readonly (readonly [name: string, value: string])[]) => ({
    topic,
    configEntries: configs.map(([name, value]) => ({ name, value })),
  });
  const large = ['max.message.bytes', '67108864'] as const;
  await createTopics(address, [
    { topic: bigTopic },
    { topic: plainTopic },
    { topic: 'orders' },
    { topic: ordinaryTopic },
    configured(compactedTopic, ['cleanup.policy', 'compact'], large),
    configured(recompressedTopic, ['compression.type', 'lz4'], large),
    configured(logAppendTimeTopic, ['message.timestamp.type', 'LogAppendTime'], large),
  ]);
  const kafka = new kafkajs.Kafka({ brokers: [address], logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  for (let i = 0; i < 96; i++) {
    await producer.send({ topic: bigTopic, messages: [{ value: Buffer.alloc(1_000_000, i) }] });
  }
  await producer.disconnect();
}

/** The number of idle connections that `ulimit -n` allows. */
function idleConnectionCount(): number {
  const limit = Number(/Max open files\s+\d+\s+(\d+)/.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? 1024);
  const wanted = Number(options.connections);
  if (limit >= wanted + spareFiles) return wanted;
  console.log(
    `   fewer than ${wanted} idle connections, because ulimit -n is ${limit} at most, and they need ${wanted + spareFiles}`,
  );
  return Math.max(limit - spareFiles, 100);
}

async function runCases(broker: Broker): Promise<void> {
  await prepare(broker.address);
  const ordinaryClient = new OrdinaryClient(broker.address, broker.pid);
  await ordinaryClient.start();
  await sleep(1000);
  const { pid } = broker;
  const watch = new MemoryWatch(broker);
  const context = {
    port: broker.port,
    address: broker.address,
    broker,
    random: new SeededRandom(seed),
    seed,
    frames: Number(options.frames),
    arraysEvery: Number(options['arrays-every']),
    idleConnections: idleConnectionCount(),
    print: (result: string) => console.log(`   ${result}`),
  };
  for (const [name, runCase] of Object.entries(cases)) {
    if (!name.includes(options.only)) continue;
    const startMs = Date.now();
    watch.takeRecentMiB();
    await ordinaryClient.takeReport();
    const limitMs = 600_000 + context.frames * 10;
    await tally.check(
      name,
      async () => {
        await runCase(context).finally(() =>
          assert.ok(broker.isRunning && broker.pid === pid, `the broker has ended: ${broker.lastOutput.slice(-2000)}`),
        );
        // With a full accept queue, the system retries a connection after a second.
        for (let tries = 0; !(await answersApiVersions(broker.port)); tries++)
          assert.ok(tries < 10, 'the broker does not respond to ApiVersions');
        const { sent, maxMs, maxCpuMs, problem } = await ordinaryClient.takeReport();
        console.log(
          `   ${((Date.now() - startMs) / 1000).toFixed(1)} s, ${watch.takeRecentMiB().toFixed()} MiB at most, ` +
            `${sent} sends of the ordinary client, which took at most ${maxMs} ms and ${maxCpuMs} ms of the broker's CPU time`,
        );
        assert.equal(problem, undefined);
        assert.ok(
          maxCpuMs <= cpuLimitMs,
          `the broker used ${maxCpuMs} ms of CPU time during a send of the ordinary client`,
        );
      },
      limitMs,
    );
    if (!broker.isRunning) break;
  }
  await tally.check('no send of the ordinary client failed, and it read each record once and in order', async () => {
    const { sent, problem } = await ordinaryClient.finish();
    assert.equal(problem, undefined);
    console.log(`   ${sent} records sent and read`);
  });
  await sleep(1000);
  watch.stop();
  await tally.check(`the broker's memory grew by at most ${maxGrowthMiB} MiB`, () => {
    console.log(
      `   ${watch.startMiB.toFixed()} MiB before, ${watch.peakMiB.toFixed()} at most, ${broker.residentMiB.toFixed()} after`,
    );
    assert.ok(watch.peakMiB - watch.startMiB <= maxGrowthMiB);
  });
}

console.log(`   seed ${options.seed}`);
let broker: Broker | undefined;
try {
  broker = await Broker.start('ottla', { 'node.id': unusedNodeId });
  await runCases(broker);
} catch (error) {
  tally.fail('the suite stopped', error);
} finally {
  await broker?.dispose();
}
tally.close();
process.exit();
