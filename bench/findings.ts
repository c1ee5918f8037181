/**
 * The CPU time of a test broker for produced records, in two builds that take turns; and that of the first call of `findings()`.
 * node --import tsx bench/findings.ts OTHER/dist dist
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import type * as Testing from '../src/testing/index.ts';
import { encodeRequestFrame } from '../src/wire/index.ts';
import { Produce } from '../src/wire/messages/index.ts';
import { buildBatch } from '../src/wire/records/index.ts';

const PARTITIONS = 6;
/** The first round warms up, and does not count. */
const ROUNDS = 8;
const LOADS = [
  { recordsInBatch: 1, requests: 6_000 },
  { recordsInBatch: 100, requests: 2_400 },
];

const cpuMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/** Responds to each message with the CPU time so far. */
async function serve(dist: string): Promise<void> {
  const { startBroker } = createRequire(import.meta.url)(resolve(dist, 'testing/index.cjs')) as typeof Testing;
  const broker = await startBroker({ topics: [{ name: 'orders', partitions: PARTITIONS }] });
  process.on('message', (message) => {
    const isCheck = message === 'findings' && 'findings' in broker;
    const work = isCheck ? broker.findings() : message === 'clear' ? broker.clear() : Promise.resolve();
    void work.then(() => process.send?.(cpuMs()));
  });
  process.send?.(broker.port);
}

/** One request for each partition, with keys and values of 100 bytes, without idempotence. */
function frames(recordsInBatch: number): Buffer {
  const requests = Array.from({ length: PARTITIONS }, (_, index) => {
    const records = Array.from({ length: recordsInBatch }, (_, offset) => ({
      offset,
      timestampMs: Date.now(),
      key: Buffer.from(`customer-${index}-${offset}`),
      value: Buffer.alloc(100, 'x'),
      headers: [],
    }));
    const partitionData = [{ index, records: buildBatch({ baseOffset: 0, records, compressionType: 'none' }) }];
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: 'orders', partitionData }] };
    return encodeRequestFrame(Produce.request, 9, { correlationId: index, clientId: 'bench' }, request);
  });
  return Buffer.concat(requests.flat());
}

async function start(dist: string) {
  const child = fork(process.argv[1] ?? '', [dist]);
  const next = async (): Promise<number> => ((await once(child, 'message')) as [number])[0];
  const ask = (message: string): Promise<number> => (child.send(message), next());
  return { dist, child, port: await next(), ask };
}

async function measure(
  { port, ask }: Awaited<ReturnType<typeof start>>,
  { recordsInBatch, requests }: (typeof LOADS)[number],
): Promise<readonly [number, number]> {
  const socket = connect(port, '127.0.0.1').setNoDelay();
  const round = frames(recordsInBatch);
  const startMs = await ask('clear');
  let responses = 0;
  let received = 0;
  socket.write(round);
  // All responses have the same size.
  let responseBytes = 0;
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    responseBytes ||= 4 + chunk.readInt32BE(0);
    received += chunk.length;
    if (received < PARTITIONS * responseBytes) continue;
    received = 0;
    if ((responses += PARTITIONS) >= requests) break;
    socket.write(round);
  }
  const producedMs = await ask('time');
  const checkedMs = await ask('findings');
  return [producedMs - startMs, checkedMs - producedMs];
}

if (process.send !== undefined) await serve(process.argv[2] ?? '');
else {
  const builds = await Promise.all(process.argv.slice(2).map(start));
  for (const load of LOADS) {
    const results = builds.map((): (readonly [number, number])[] => []);
    for (let round = 0; round < ROUNDS; round++)
      for (const [at, build] of builds.entries()) results[at]?.push(await measure(build, load));
    console.log(`${load.requests} requests with ${load.recordsInBatch} records, CPU ms`);
    for (const [at, [, ...times]] of results.entries()) {
      const producing = times.map(([ms]) => Math.round(ms));
      const checking = Math.round(median(times.map(([, ms]) => ms)));
      console.log(
        `  ${builds[at]?.dist}: producing ${median(producing)} (${producing.join(' ')}), findings() ${checking}`,
      );
    }
  }
  for (const { child } of builds) child.kill('SIGKILL');
}
