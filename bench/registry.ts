/**
 * Measures the schema registry: memory, the first request after a start, registrations and look-ups. Prints a table.
 *
 *   node bench/registry.ts [--subjects 10000] [--seconds 10]
 */
import { Agent, request } from 'node:http';
import { parseArgs } from 'node:util';
import { Broker, freePort } from '../compat-tests/support/brokers.ts';
import { Meter, type Figures } from './load/measure.ts';

const { values } = parseArgs({
  options: { subjects: { type: 'string', default: '10000' }, seconds: { type: 'string', default: '10' } },
});
const subjects = Number(values.subjects);
const durationMs = Number(values.seconds) * 1000;

/** Concurrent requests, each on a separate connection. */
const CONCURRENCY = 8;

const agent = new Agent({ keepAlive: true, maxSockets: CONCURRENCY });
const port = await freePort();

function send(path: string, body?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
    const sent = request({ agent, port, path, method: body === undefined ? 'GET' : 'POST', headers }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => (text += part));
      response.on('end', () => (response.statusCode === 200 ? resolve(text) : reject(new Error(`${path}: ${text}`))));
    });
    sent.on('error', reject).end(body);
  });
}

/** The request body for a typical Avro schema, which differs for each subject. */
function registration(subject: number): string {
  const fields = Array.from({ length: 10 }, (_, index) => ({ name: `field${index}`, type: 'string', default: '' }));
  return JSON.stringify({ schema: JSON.stringify({ type: 'record', name: `Order${subject}`, fields }) });
}

/** Calls `work` with increasing numbers from 0 until `isDone`, several concurrently. */
async function measure(work: (index: number) => Promise<string>, isDone: (index: number) => boolean): Promise<Figures> {
  const meter = new Meter(broker.pid);
  let next = 0;
  meter.start();
  const worker = async (): Promise<void> => {
    for (let index = next++; !isDone(index); index = next++) {
      const sentMs = performance.now();
      meter.answered(sentMs, (await work(index)).length);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  return meter.stop();
}

/** Returns a function that returns true after the configured duration. */
const forDuration = (): (() => boolean) => {
  const endMs = performance.now() + durationMs;
  return () => performance.now() > endMs;
};

const broker = await Broker.start('ottla', { 'ottla.schema.registry.listener': `127.0.0.1:${port}` });
const printRow = (
  request: string,
  { 'requests/s': rate, 'p99 ms': p99, 'broker cpu us/request': cpu = NaN }: Figures,
): void => console.log(`| ${request} | ${Math.round(rate)} | ${p99.toFixed(1)} | ${Math.round(cpu)} |`);
const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
};

const unusedMiB = broker.residentMiB;
const firstMs = await timed(() => send('/subjects'));
const emptyMiB = broker.residentMiB;
console.log('| request | requests/s | p99 ms | broker CPU µs |\n| --- | --: | --: | --: |');
printRow(
  'register a new schema',
  await measure(
    (index) => send(`/subjects/orders${index}-value/versions`, registration(index)),
    (index) => index >= subjects,
  ),
);
printRow(
  'register a known schema',
  await measure(
    (index) => send(`/subjects/orders${index % subjects}-value/versions`, registration(index % subjects)),
    forDuration(),
  ),
);
printRow('schema by id', await measure((index) => send(`/schemas/ids/${(index % subjects) + 1}`), forDuration()));
const fullMiB = broker.residentMiB;
await broker.restart();
const reloadMs = await timed(() => send('/subjects'));
console.log(
  `\nResident MiB: ${unusedMiB.toFixed(0)} before the first request, ${emptyMiB.toFixed(0)} after it, ${fullMiB.toFixed(0)} with ` +
    `${subjects} subjects after all requests. First request: ${firstMs.toFixed(0)} ms, with ${subjects} subjects ${reloadMs.toFixed(0)} ms.`,
);
agent.destroy();
await broker.dispose();
