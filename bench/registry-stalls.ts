/**
 * Measures how long Kafka requests wait while the schema registry works on large or difficult schemas. Prints a table, and fails
 * if a request gets another status than expected, or a Kafka request waits longer than the limit.
 *
 *   node --import tsx bench/registry-stalls.ts [--limit 50] [--smoke]
 */
import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Broker, freePort } from '../compat-tests/brokers.ts';

const { values } = parseArgs({
  options: { limit: { type: 'string', default: '50' }, smoke: { type: 'boolean', default: false } },
});
const API_VERSIONS = Buffer.from('0000000a00120000000000010000', 'hex');

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));
const avro = (schema: unknown): object => ({ schema: JSON.stringify(schema) });
const json = (schema: unknown): object => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });
const record = (name: string, fields: number): object => ({
  type: 'record',
  name,
  fields: times(fields, (index) => ({ name: `column_${index}`, type: ['null', 'string'], default: null })),
});
const withPattern = (pattern: string): object[] =>
  [{}, { customer_shipping_address_additional_line2: {} }].map((properties) =>
    json({ type: 'object', properties, patternProperties: { [pattern]: {} }, additionalProperties: false }),
  );
const constants = (count: number): object[] =>
  times(2, (version) =>
    json({
      oneOf: times(count, (index) => ({
        const: version === 0 ? index : count - 1 - index,
        description: `v${version}`,
      })),
    }),
  );
const messages = (count: number): object => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; ${times(count, (index) => `message M${index} { string name = 1; M0 first = 2; }`).join('\n')}`,
});

/** The versions of a subject, and the status of the last one. */
const CASES: readonly (readonly [name: string, versions: () => object[], status: number])[] = [
  ['the first schema', () => [avro('int')], 200],
  ['a pattern with nested repetitions', () => withPattern('^([a-z]+_?)+$'), 200],
  ['the same with a lookahead', () => withPattern('^(?!_)([a-z]+_?)+$'), 422],
  ['`oneOf` with 1,000 constants', () => constants(1_000), 200],
  ['`oneOf` with 20,000 constants', () => constants(20_000), 200],
  ['Avro with 13,000 fields', () => [avro(record('R', 13_000)), avro(record('R', 13_001))], 200],
  [
    'an Avro union of 5,000 records',
    () => [1, 2].map((fields) => avro(times(5_000, (index) => record(`R${index}`, fields)))),
    200,
  ],
  ['Protobuf with 15,000 messages', () => [messages(15_000), messages(15_001)], 200],
  ['3.8 MB of Avro', () => [avro(record('R', 60_000))], 422],
  ['7.7 MB of Avro', () => [avro(record('R', 120_000))], 422],
  ['a body with three million values', () => [{ references: times(3_000_000, () => ({})) }], 413],
  ['a pattern that reaches the time limit', () => withPattern('^([a-z]+_?)+\\u{21}'), 422],
];

const port = await freePort();
const broker = await Broker.start('ottla', { 'ottla.schema.registry.listener': `127.0.0.1:${port}` });
const kafka = connect({ host: '127.0.0.1', port: broker.port, noDelay: true });

const send = (path: string, body?: Buffer): Promise<number | undefined> =>
  new Promise((done, failed) => {
    const options = { host: '127.0.0.1', port, path, method: body === undefined ? 'GET' : 'POST' };
    request(options, (response) => response.resume().on('end', () => done(response.statusCode)))
      .on('error', failed)
      .end(body);
  });

/** Sends ApiVersions requests one after another while `work` runs, and prints a row. */
async function measure(name: string, expected: number, work: () => Promise<number | undefined>): Promise<void> {
  const startMs = performance.now();
  const status = work();
  let longestMs = 0;
  do {
    const sentMs = performance.now();
    kafka.write(API_VERSIONS);
    await once(kafka, 'data');
    longestMs = Math.max(longestMs, performance.now() - sentMs);
  } while ((await Promise.race([status, sleep(1, 'running')])) === 'running');
  const figures = [performance.now() - startMs, longestMs, broker.residentMiB].map((figure) => figure.toFixed(0));
  console.log(`| ${[name, await status, ...figures].join(' | ')} |`);
  if ((await status) !== expected || (!values.smoke && longestMs > Number(values.limit))) process.exitCode = 1;
}

try {
  console.log(
    '| request | status | ms | longest wait of a Kafka request, ms | broker MiB |\n| --- | --: | --: | --: | --: |',
  );
  await measure('the first request, which loads the registry', 200, () => send('/subjects'));
  for (const [index, [name, versions, expected]] of (values.smoke ? CASES.slice(0, 4) : CASES).entries()) {
    const bodies = versions().map((body) => Buffer.from(JSON.stringify(body)));
    const path = `/subjects/case-${index}/versions`;
    for (const body of bodies.slice(0, -1)) await send(path, body);
    await measure(name, expected, () => send(path, bodies.at(-1)));
  }
  await measure('the list of all these schemas', 200, () => send('/schemas'));
} finally {
  kafka.destroy();
  await broker.dispose();
}
