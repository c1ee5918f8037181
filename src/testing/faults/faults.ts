import { FileError, SeededRandom, systemClock, type FaultHook, type MemoryFileSystem } from '../../base/index.ts';
import {
  RefusedRequestError,
  wholeAnswer,
  type BegunRequest,
  type ChangeReply,
  type Interceptor,
  type RunRequest,
} from '../../server/index.ts';
import { encodeRequestFrame, encodeResponseFrame, type Chunk } from '../../wire/index.ts';
import { Fetch, Metadata } from '../../wire/messages/index.ts';
import type { Fault, FaultRule, WaitOptions } from '../api/index.ts';
import { milliseconds } from '../input/duration.ts';
import { errorReply } from './error-replies.ts';
import { Exchange } from '../traffic/exchange.ts';
import { checkRule, errorCodeOf } from './fault-checks.ts';
import { FetchedPartitions } from './fetched-partitions.ts';
import {
  withTopicsOf,
  partitionsIn,
  withErrors,
  withPartitions,
  type TopicNames,
  type TopicPartition,
} from './partitions.ts';
import type { Activity } from '../waits/waiting.ts';

type Struct = Readonly<Record<string, unknown>>;

const CLOSED = 'a fault of the test closes it';

/** Requests that are handled even if they fail, because clients need the rest of the response. */
const ALWAYS_HANDLED: ReadonlySet<number> = new Set([Metadata.request.apiKey, Fetch.request.apiKey]);

interface Active {
  readonly rule: FaultRule;
  readonly random: SeededRandom;
  /** Number of requests that the filter has selected. */
  seen: number;
  count: number;
}

/** Applies the fault rules of a test to the requests of clients and the files of the broker. */
export class Faults {
  readonly #active = new Set<Active>();
  readonly #activity: Activity;
  readonly #names: TopicNames;
  readonly #fetched: FetchedPartitions;
  readonly #files: () => MemoryFileSystem | undefined;

  constructor(activity: Activity, names: TopicNames, files: () => MemoryFileSystem | undefined) {
    this.#activity = activity;
    this.#names = names;
    this.#fetched = new FetchedPartitions(names);
    this.#files = files;
  }

  add(rule: FaultRule): Fault {
    checkRule(rule);
    if (rule.disk !== undefined) {
      const files = this.#files();
      if (files === undefined) throw new Error('only a disk in memory can fail: start the broker without dataDir');
      files.fault = this.#diskFault;
    }
    const active: Active = { rule, random: new SeededRandom(rule.seed ?? 1), seen: 0, count: 0 };
    this.#active.add(active);
    const what = JSON.stringify(rule);
    return {
      get count() {
        return active.count;
      },
      wait: async (count = 1, { timeout }: WaitOptions = {}) => {
        await this.#activity.until(async () => (active.count >= count ? true : undefined), {
          timeout,
          missing: () => `the fault ${what} has changed ${active.count} requests, not ${count}`,
        });
      },
      remove: () => void this.#active.delete(active),
    };
  }

  clear(): void {
    this.#active.clear();
  }

  readonly #diskFault: FaultHook = (operation, path) => {
    for (const active of this.#active) {
      if (active.rule.disk !== operation || !isIn(path, active.rule)) continue;
      if (this.#takes(active)) throw new FileError('EIO', operation, path);
    }
  };

  /** Applies the first rule that matches. */
  readonly intercept: Interceptor = (frame, connection, run) => {
    const isFetch = frame.length >= 2 && frame.readInt16BE(0) === Fetch.request.apiKey;
    // Fetch requests are read even without rules, because a later rule can affect the partitions of an existing fetch session.
    if (this.#active.size === 0 && !isFetch) return run();
    const exchange = Exchange.read(frame, connection);
    if (exchange === undefined) return run();
    const partitions = this.#partitionsOf(exchange);
    for (const active of this.#active) {
      if (active.rule.disk !== undefined || !matches(active.rule, exchange, partitions) || !this.#takes(active))
        continue;
      this.#activity.changed();
      return this.#begin(active.rule, exchange, run, partitions);
    }
    return run();
  };

  #takes(active: Active): boolean {
    const { call, times = Infinity, probability = 1 } = active.rule;
    active.seen++;
    if (call !== undefined && active.seen !== call) return false;
    if (active.count >= times || active.random.below(1_000_000) >= probability * 1_000_000) return false;
    active.count++;
    return true;
  }

  #partitionsOf(exchange: Exchange): readonly TopicPartition[] {
    const request = exchange.bodyOf(Fetch.request);
    if (request === undefined) return partitionsIn(exchange.body, this.#names);
    return this.#fetched.of(exchange.connection, request);
  }

  #begin(rule: FaultRule, exchange: Exchange, run: RunRequest, partitions: readonly TopicPartition[]): BegunRequest {
    const delayMs = rule.delay === undefined ? 0 : milliseconds(rule.delay);
    if (delayMs === 0) return this.#apply(rule, exchange, run, partitions);
    // The buffer of the frame is reused.
    const frame = Buffer.from(exchange.frame);
    const kept = Exchange.read(frame, exchange.connection) ?? exchange;
    const runKept: RunRequest = (change, other = frame) => run(change, other);
    const begun = new Promise<void>((done) => systemClock.after(delayMs, done)).then(() =>
      this.#apply(rule, kept, runKept, partitions),
    );
    return {
      ready: begun.then(({ ready }) => ready),
      reply: begun.then(({ reply }) => reply),
      timing: undefined,
      ...(rule.truncate !== undefined && { closing: CLOSED }),
    };
  }

  #apply(rule: FaultRule, exchange: Exchange, run: RunRequest, partitions: readonly TopicPartition[]): BegunRequest {
    const throttled = throttle(rule);
    const runs: RunRequest = (change, frame) =>
      run((reply) => throttled(change === undefined ? reply : change(reply)), frame);
    if (rule.close === 'before') return refused();
    if (rule.answer === false) return { ready: undefined, reply: new Promise(() => {}), timing: undefined };
    if (rule.answer !== undefined) return answered(exchange, throttled(rule.answer));
    if (rule.error !== undefined) return this.#fail(rule, exchange, runs, partitions, throttled);
    const begun = runs();
    if (rule.close === 'after') return { ...begun, reply: Promise.resolve(begun.reply).then(closed) };
    if (rule.truncate === undefined) return begun;
    const { truncate } = rule;
    const cut = async (): Promise<readonly Chunk[]> => [(await wholeAnswer(await begun.reply)).subarray(0, truncate)];
    return { ...begun, reply: cut(), closing: CLOSED };
  }

  #fail(
    rule: FaultRule,
    exchange: Exchange,
    run: RunRequest,
    partitions: readonly TopicPartition[],
    throttled: ChangeReply,
  ): BegunRequest {
    const { api, version, body, correlationId, clientId } = exchange;
    const errorCode = errorCodeOf(rule.error ?? 0);
    const fails = (at: TopicPartition): boolean => isAt(rule, at);
    if (ALWAYS_HANDLED.has(api.apiKey) && partitions.length > 0) {
      const isFetch = api.apiKey === Fetch.request.apiKey;
      const request = isFetch ? { ...(body as Struct), maxWaitMs: 0 } : (body as Struct);
      const frame = encodeRequestFrame(api.request, version, { correlationId, clientId }, request);
      return run((reply) => {
        const missing = isFetch ? missingPartitions(reply, partitions.filter(fails), this.#names, exchange) : [];
        return withErrors(withTopicsOf(reply, { responses: missing }), this.#names, errorCode, fails);
      }, Buffer.concat(frame).subarray(4));
    }
    const rest = partitions.filter((at) => !fails(at));
    if (rest.length === 0 || rest.length === partitions.length)
      return answered(exchange, throttled(errorReply(api, version, body, errorCode)));
    const handled = withPartitions(body, this.#names, (at) => !fails(at));
    const failed = errorReply(api, version, withPartitions(body, this.#names, fails), errorCode);
    const frame = encodeRequestFrame(api.request, version, { correlationId, clientId }, handled as Struct);
    return run((reply) => withTopicsOf(reply, failed), Buffer.concat(frame).subarray(4));
  }
}

/** Response entries for the partitions of a fetch session that the response leaves out because they have no new data. */
function missingPartitions(
  reply: unknown,
  wanted: readonly TopicPartition[],
  names: TopicNames,
  { version }: Exchange,
): unknown[] {
  const known = new Set(partitionsIn(reply, names).map(({ topic, partition }) => `${topic}-${partition}`));
  return wanted
    .filter(({ topic, partition }) => !known.has(`${topic}-${partition}`))
    .map(({ topic, topicId, partition }) => ({
      ...(version >= FIRST_FETCH_WITH_TOPIC_IDS ? { topicId } : { topic }),
      partitions: [{ partitionIndex: partition, highWatermark: -1, records: Buffer.alloc(0) }],
    }));
}

const FIRST_FETCH_WITH_TOPIC_IDS = 13;

/** Whether a file is in a partition folder that the rule selects, such as `orders-0`. */
function isIn(path: string, { topic, partition }: FaultRule): boolean {
  if (topic === undefined && partition === undefined) return true;
  return path.split('/').some((folder) => {
    const [, name, index] = /^(.+)-(\d+)$/.exec(folder) ?? [];
    return (
      name !== undefined &&
      (topic === undefined || topic === name) &&
      (partition === undefined || partition === Number(index))
    );
  });
}

const isAt = ({ topic, partition }: FaultRule, at: TopicPartition): boolean =>
  (topic === undefined || topic === at.topic) &&
  (partition === undefined || at.partition === undefined || partition === at.partition);

function matches(rule: FaultRule, exchange: Exchange, partitions: readonly TopicPartition[]): boolean {
  const { api, version, clientId, topic, partition, group, transactionalId } = rule;
  if (api !== undefined && ![api].flat().includes(exchange.api.name)) return false;
  if (version !== undefined && version !== exchange.version) return false;
  if (clientId !== undefined && clientId !== exchange.clientId) return false;
  if ((topic !== undefined || partition !== undefined) && !partitions.some((at) => isAt(rule, at))) return false;
  if (
    group !== undefined &&
    !names(exchange.body, group, ['groupId', 'groups', 'groupsNames', 'groupIds', 'key', 'coordinatorKeys'])
  )
    return false;
  return (
    transactionalId === undefined ||
    names(exchange.body, transactionalId, [
      'transactionalId',
      'v3AndBelowTransactionalId',
      'transactions',
      'key',
      'coordinatorKeys',
    ])
  );
}

/** Whether one of these fields contains the name, directly or in a list. */
function names(body: unknown, name: string, fields: readonly string[]): boolean {
  return fields.some((field) => {
    const value = (body as Readonly<Record<string, unknown>> | undefined)?.[field];
    if (!Array.isArray(value)) return value === name;
    return value.some((item: unknown) => item === name || names(item, name, ['groupId', 'transactionalId']));
  });
}

function throttle({ throttle: duration }: FaultRule): ChangeReply {
  if (duration === undefined) return (reply) => reply;
  const throttleTimeMs = milliseconds(duration);
  return (reply) => ({ ...(reply as object), throttleTimeMs });
}

function answered({ api, version, correlationId }: Exchange, reply: unknown): BegunRequest {
  const frame = encodeResponseFrame(api.response, version, correlationId, reply as Struct);
  return { ready: undefined, reply: frame, timing: undefined };
}

const closed = (): never => {
  throw new RefusedRequestError(CLOSED);
};

function refused(): BegunRequest {
  return { ready: undefined, reply: Promise.resolve().then(closed), timing: undefined };
}
