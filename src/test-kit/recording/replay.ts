/** Sends recorded requests to another broker and compares its answers. */
import { systemClock } from '../../base/index.ts';
import { connectTcp, type Address, type Link } from '../../adapters/network/index.ts';
import { encodeRequestFrame } from '../../wire/index.ts';
import { batchesOf, scanBatches } from '../../wire/records/index.ts';
import { Exchange } from '../../observing/index.ts';
import { answerBody, plain, type RecordedFrames } from './recorder.ts';
import type { ReplayDifference } from '../api/index.ts';

/** Values that each broker generates. Later requests contain them, so they are replaced by those of the other broker. */
const GENERATED = new Set(['memberId', 'leader', 'topicId', 'producerId', 'v3AndBelowProducerId', 'sessionId']);
/** Values that differ between brokers or over time. They are not compared. */
const IGNORED = new Set([
  ...GENERATED,
  'hmac',
  ...['clusterId', 'host', 'port', 'nodeId', 'controllerId', 'brokerId', 'rack', 'logAppendTimeMs', 'throttleTimeMs'],
  ...['errorMessage', 'logDir', 'usableBytes', 'totalBytes', 'leaderId', 'leaderEpoch', 'replicaNodes', 'isrNodes'],
]);

/** By `keyOf`. */
type Values = Map<unknown, unknown>;

/** A producer and a fetch session can have the same number. */
const keyOf = (name: string, value: unknown): unknown =>
  /producerId$/i.test(name) ? `producer ${String(value)}` : value;

/** The precision of recorded times, ms. */
const CLOCK_STEP_MS = 1;
/** How much longer than the recorded answer the new one can take, ms. */
const MAX_EXTRA_MS = 5_000;

/** A replayed request, and the time of its recorded answer. */
interface Sent {
  readonly connection: string;
  readonly answeredMs: number;
  readonly done: Promise<void>;
}

/**
 * Replays requests on as many connections as there were. Each request is sent after the answers that preceded it in the
 * recording, so that requests of several clients overlap as before, for example in a rebalance.
 */
export async function replay(frames: readonly RecordedFrames[], to: Address): Promise<ReplayDifference[]> {
  const connections = new Map<string, Promise<Channel>>();
  const translated: Values = new Map();
  const found: ReplayDifference[] = [];
  const sent: Sent[] = [];
  try {
    for (const [
      i,
      { nodeId, connection: id, request, answer, atMs, tookMs = 0, hasHiddenSecrets },
    ] of frames.entries()) {
      // The request would set a password that everyone knows.
      if (hasHiddenSecrets === true) continue;
      const connection = `${nodeId ?? ''} ${id}`;
      const exchange = Exchange.of(request);
      // The client may have closed the connection during a long poll, or a fault rule may have prevented the answer.
      if (exchange?.body === undefined || answer === undefined) continue;
      // The sign-in cannot go on without its secrets.
      if (exchange.api.name.startsWith('Sasl')) continue;
      const earlier = sent.filter((each) => each.connection === connection || each.answeredMs < atMs + CLOCK_STEP_MS);
      await Promise.all(earlier.map(({ done }) => done));
      const opening = connections.get(connection) ?? Channel.open(to);
      connections.set(connection, opening);
      const channel = await opening;
      const { api, version, correlationId, clientId, body } = exchange;
      const translation = translate(body, translated) as Readonly<Record<string, unknown>>;
      const frame = Buffer.concat(encodeRequestFrame(api.request, version, { correlationId, clientId }, translation));
      const done = channel.request(frame, tookMs + MAX_EXTRA_MS).then((received) => {
        // The next request of this client needs another connection.
        if (received === undefined) connections.delete(connection);
        const expected = answerBody(api.apiKey, version, answer);
        const actual = received && answerBody(api.apiKey, version, received);
        learn(expected, actual, translated);
        for (const each of differences(translate(expected, translated), actual, ''))
          found.push({ request: i + 1, api: api.name, version, ...each });
      });
      sent.push({ connection, answeredMs: atMs + tookMs, done });
    }
    await Promise.all(sent.map(({ done }) => done));
  } finally {
    for (const channel of connections.values())
      await channel.then(
        (open) => open.close(),
        () => {},
      );
  }
  return found.sort((one, other) => one.request - other.request);
}

/** A connection with one request at a time. */
class Channel {
  #link: Link | undefined;
  #received = Buffer.alloc(0);
  #waiting: ((frame: Buffer | undefined) => void) | undefined;
  #isClosed = false;

  static async open(to: Address): Promise<Channel> {
    const channel = new Channel();
    channel.#link = await connectTcp(to, {
      data: (bytes) => channel.#take(bytes),
      closed: () => {
        channel.#isClosed = true;
        channel.#waiting?.(undefined);
      },
    });
    return channel;
  }

  /** Resolves to the answer without its size; undefined if the connection closes instead, or after `limitMs`. */
  request(frame: Buffer, limitMs: number): Promise<Buffer | undefined> {
    if (this.#isClosed) return Promise.resolve(undefined);
    return new Promise((answered) => {
      // A late answer would be mistaken for the answer to the next request.
      const limit = systemClock.after(limitMs, () => this.close());
      this.#waiting = (answer) => {
        limit.cancel();
        answered(answer);
      };
      this.#link?.write(frame);
    });
  }

  close(): void {
    this.#link?.close();
  }

  #take(bytes: Buffer): void {
    this.#received = Buffer.concat([this.#received, bytes]);
    if (this.#received.length < 4) return;
    const end = 4 + this.#received.readInt32BE(0);
    if (this.#received.length < end) return;
    const frame = this.#received.subarray(4, end);
    this.#received = this.#received.subarray(end);
    this.#waiting?.(frame);
  }
}

const isStruct = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array);

function translate(value: unknown, values: Values, name = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => translate(item, values, name));
  if (isStruct(value))
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, translate(each, values, key)]));
  if (name === 'records' && value instanceof Uint8Array) return translateBatches(Buffer.from(value), values);
  return GENERATED.has(name) ? (values.get(keyOf(name, value)) ?? value) : value;
}

/** Changes the producer ids in place. A damaged batch stays damaged. */
function translateBatches(records: Buffer, values: Values): Buffer {
  for (const batch of scanBatches(records).batches) {
    const producerId = values.get(keyOf('producerId', batch.producerId));
    if (typeof producerId === 'number' && batch.producerId >= 0 && batch.isValid()) batch.setProducerId(producerId);
  }
  return records;
}

/** Maps the generated values in a recorded answer to those of this broker. */
function learn(expected: unknown, actual: unknown, values: Values): void {
  if (!isStruct(expected) || !isStruct(actual)) return;
  for (const [name, value] of Object.entries(expected)) {
    const other = actual[name];
    if (GENERATED.has(name) && value !== other && value !== '') values.set(keyOf(name, value), other);
    learn(value, other, values);
  }
}

/** Fields that identify the entries of a list, whose order may differ. */
const KEYS = ['apiKey', 'name', 'topic', 'partitionIndex', 'partition', 'index', 'key', 'groupId', 'transactionalId'];

/** The entries by the field that identifies them, or by their index if there is none. */
function byKey(list: readonly unknown[]): ReadonlyMap<string, unknown> {
  const key = KEYS.find((name) => list.every((item) => isStruct(item) && item[name] !== undefined));
  const keyed = new Map(list.map((item) => [isStruct(item) ? String(item[key ?? '']) : '', item]));
  return key !== undefined && keyed.size === list.length ? keyed : new Map(list.map((item, i) => [String(i), item]));
}

function differences(
  expected: unknown,
  actual: unknown,
  path: string,
): Omit<ReplayDifference, 'request' | 'api' | 'version'>[] {
  if (Array.isArray(expected) && Array.isArray(actual)) {
    const [one, other] = [byKey(expected), byKey(actual)];
    return [...new Set([...one.keys(), ...other.keys()])].flatMap((name) =>
      differences(one.get(name), other.get(name), `${path}.${name}`),
    );
  }
  if (isStruct(expected) && isStruct(actual)) {
    const names = new Set([...Object.keys(expected), ...Object.keys(actual)]);
    return [...names].flatMap((name) =>
      IGNORED.has(name) ? [] : differences(expected[name], actual[name], path === '' ? name : `${path}.${name}`),
    );
  }
  if (expected instanceof Uint8Array && actual instanceof Uint8Array) {
    const areRecords = path.endsWith('.records');
    if (areRecords ? contentOf(expected) === contentOf(actual) : Buffer.compare(expected, actual) === 0) return [];
  }
  return expected === actual ? [] : [{ path, recorded: plain(expected), answered: plain(actual) }];
}

/**
 * The offsets and CRCs of the batches. The CRC does not cover the leader epoch. It is left out for control batches, because each
 * broker writes its own time into them.
 */
const contentOf = (records: Uint8Array): string =>
  [...batchesOf(Buffer.from(records))]
    .map(({ baseOffset, isControl, crc }) => `${baseOffset} ${isControl ? 'marker' : crc}`)
    .join();
