/** The flags of kafka-producer-perf-test. */
import { resolve } from 'node:path';
import { decodeTextFile, randomUuid, SeededRandom } from '../../../base/index.ts';
import type { Properties } from '../../../config/index.ts';
import { compileJavaPattern } from '../../../adapters/regex/index.ts';
import { withServers } from '../connecting.ts';
import { fail, misuse } from '../failures.ts';
import { nameAndValue } from '../java/text.ts';
import { Options, type Given, type OptionsOf } from '../options/options.ts';
import { parseAsArgparse } from '../options/parsing.ts';
import type { Session } from '../session.ts';

const flags = {
  'bootstrap-server <host:port,…>': 'the brokers to connect to',
  'topic <name>': 'required',
  'num-records <count>': 'required',
  'throughput <rate>': 'records per second, or -1 for no limit; required',
  'record-size <bytes>': 'sends random capital letters',
  'payload-file <file>': 'sends random lines of this file',
  'payload-delimiter <pattern>': 'separates the records in that file; by default \\n',
  'payload-monotonic': 'sends the numbers from 0',
  'key-distribution <kind>': 'none (the default), range for the keys 0, 1, … in turn, or random',
  'record-key-range <count>': 'the number of different keys',
  'random-seed <number>': 'for values and keys; by default 0',
  'command-property <name=value…>': 'client properties',
  'command-config <file>': 'client properties, such as those for TLS and SASL',
  'transactional-id <id>': 'sends in transactions',
  'transaction-duration-ms <ms>': 'commits after this time; by default 3000',
  'warmup-records <count>': 'leaves this number of records out of a second summary',
  'reporting-interval <ms>': 'by default 5000',
  'print-metrics': 'prints the totals and rates as metrics too',
  'producer-props <name=value…>': 'older spelling of --command-property',
  'producer.config <file>': 'older spelling of --command-config',
} as const;

export const syntax = { purpose: 'Measures how fast a producer writes, and its latency.', flags };

export type PerfOptions = OptionsOf<typeof flags>;

/** The flags for properties take all words up to the next flag. */
export function parseFlags(args: readonly string[]): Options {
  const all: Given[] = [];
  for (let words = args; words.length > 0;) {
    const { given, rest } = parseAsArgparse(words, syntax);
    all.push(...given);
    const [value, ...others] = rest;
    const name = all.at(-1)?.name;
    if (value === undefined) break;
    if (name !== 'command-property' && name !== 'producer-props') misuse(`unrecognized arguments: '${value}'`);
    all.push({ name, value });
    words = others;
  }
  return new Options(all, 'last counts');
}

export function positive(options: PerfOptions, name: Parameters<PerfOptions['integer']>[0]): number | undefined {
  const value = options.integer(name, name === 'record-key-range' ? 32 : 64);
  return value === undefined || value > 0 ? value : misuse(`--${name} should be greater than zero.`);
}

export function propertiesIn(options: PerfOptions, session: Session): Properties {
  const spelling = (older: 'producer-props' | 'producer.config', current: 'command-property' | 'command-config') => {
    if (options.atMostOne(older, current) !== older) return current;
    session.print(
      `Option --${older} has been deprecated and will be removed in a future version. Use --${current} instead.`,
    );
    return older;
  };
  const pairs = options.values(spelling('producer-props', 'command-property')).map((text) => {
    const [name, value] = nameAndValue(text);
    return [name, value ?? fail(`Invalid property: ${text}`, 'java.lang.IllegalArgumentException')] as const;
  });
  const file = options.value(spelling('producer.config', 'command-config'));
  const properties = new Map(session.clientProperties(file, new Map(pairs)));
  const isTransactional =
    options.has('transactional-id', 'transaction-duration-ms') || properties.has('transactional.id');
  if (isTransactional) {
    const id = options.value('transactional-id') ?? properties.get('transactional.id');
    properties.set('transactional.id', id ?? `performance-producer-${randomUuid(session.random)}`);
  }
  const servers = options.value('bootstrap-server') ?? properties.get('bootstrap.servers');
  return withServers(properties, servers ?? options.missing('bootstrap-server'));
}

/** Returns the key or value of the n-th record. */
export type Content<T> = (index: number) => T;

/** Random values are windows of this many random letters, so that making them costs no time. It exceeds a batch and the window of gzip. */
const LETTERS = 16 * 1024 * 1024;
const MAX_RECORD_BYTES = 1024 * 1024 * 1024;

export function contentsIn(
  options: PerfOptions,
  session: Session,
): { key: Content<Buffer | null>; value: Content<Buffer> } {
  const random = new SeededRandom(options.integer('random-seed', 64) ?? 0);
  return { key: keysIn(options, random), value: valuesIn(options, session, random) };
}

function keysIn(options: PerfOptions, random: SeededRandom): Content<Buffer | null> {
  const kind = options.value('key-distribution') ?? 'none';
  const range = positive(options, 'record-key-range');
  if (!['none', 'range', 'random'].includes(kind)) misuse(`--key-distribution ${kind}: expected none, range or random`);
  if ((kind === 'none') !== (range === undefined))
    misuse('--record-key-range and --key-distribution range or random need each other');
  if (range === undefined) return () => null;
  return (index) => Buffer.from(String(kind === 'range' ? index % range : random.below(range)));
}

function valuesIn(options: PerfOptions, session: Session, random: SeededRandom): Content<Buffer> {
  const kind = options.exactlyOne('record-size', 'payload-file', 'payload-monotonic');
  if (kind === 'payload-monotonic') return (index) => Buffer.from(String(index));
  if (kind === 'payload-file') {
    const payloads = payloadsIn(options, session);
    return () => payloads[random.below(payloads.length)] as Buffer;
  }
  const size = positive(options, 'record-size') ?? 0;
  if (size > MAX_RECORD_BYTES) misuse(`--record-size can be ${MAX_RECORD_BYTES} at most`);
  const spare = Math.min(LETTERS, size * (options.integer('num-records', 64) ?? 1));
  const letters = Buffer.allocUnsafe(spare + size);
  for (let at = 0; at < letters.length; at++) letters[at] = 65 + random.below(26);
  return (index) => letters.subarray((index * size) % spare, ((index * size) % spare) + size);
}

function payloadsIn(options: PerfOptions, session: Session): Buffer[] {
  const path = resolve(session.terminal.cwd(), options.required('payload-file'));
  session.print(`Reading payloads from: ${path}`);
  const text = session.fs.info(path) === undefined ? '' : decodeTextFile(session.fs.readFile(path), path);
  const pattern = compileJavaPattern(options.value('payload-delimiter') ?? '\\r?\\n');
  if (typeof pattern === 'string') misuse(`--payload-delimiter is not a regular expression: ${pattern}`);
  // Like Java's Scanner, it skips one delimiter at each end.
  const payloads = pattern.replaceAll(text, '\0').replace(/^\0|\0$/g, '');
  if (payloads === '') fail('File does not exist or empty file provided.', 'java.lang.IllegalArgumentException');
  const all = payloads.split('\0');
  session.print(`Number of records read: ${all.length}`);
  return all.map((each) => Buffer.from(each));
}
