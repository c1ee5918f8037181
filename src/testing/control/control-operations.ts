/** The operations of the HTTP control API: methods of a test broker with their names and parameters. */
import { ANY, type PropertyTypes } from '../input/checks.ts';
import { faultProperties } from '../faults/fault-checks.ts';
import type {
  Fault,
  FaultRule,
  ReceivedRecord,
  RecordMatch,
  RecordToProduce,
  Snapshot,
  TestBroker,
  TopicToCreate,
} from '../api/index.ts';

/** The objects to which clients refer by an id. */
export interface KnownObjects {
  readonly brokers: Map<string, TestBroker>;
  readonly snapshots: Map<string, Snapshot>;
  readonly faults: Map<string, Fault>;
}

export interface Operation {
  readonly does: string;
  /** The required properties of a request. */
  readonly needs?: PropertyTypes;
  /** The others. */
  readonly takes?: PropertyTypes;
  run(broker: TestBroker, body: Body, known: KnownObjects): unknown;
}

/** The checked properties of a request. */
export interface Body {
  readonly topic: string;
  readonly topics: readonly TopicToCreate[];
  readonly records: readonly RecordToProduce[];
  readonly match?: RecordMatch;
  readonly group: string;
  readonly transactionalId: string;
  readonly duration: string | number;
  readonly expire?: true | readonly string[];
  readonly snapshot?: string;
  readonly fault: string;
  readonly count?: number;
  readonly members?: number;
  readonly last?: number;
  readonly timeout?: string | number;
}

/** A request refers to an unknown id. */
export class UnknownIdError extends Error {
  override name = 'UnknownIdError';
}

export function find<T>(known: ReadonlyMap<string, T>, kind: string, id: string): T {
  const found = known.get(id);
  if (found === undefined) throw new UnknownIdError(`there is no ${kind} ${id}`);
  return found;
}

let lastId = 0;

function remember<T>(known: Map<string, T>, value: T): string {
  const id = String(++lastId);
  known.set(id, value);
  return id;
}

/** Encodes bytes as base64. */
function inJson(records: readonly ReceivedRecord[]): object[] {
  const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('base64');
  return records.map(({ keyBytes, valueBytes, ...record }) => ({
    ...record,
    keyBytes: text(keyBytes),
    valueBytes: text(valueBytes),
  }));
}

const TEXT = ['string'] as const;
const NUMBER = ['number'] as const;
const LIST = ['array'] as const;
const DURATION = ['string', 'number'] as const;
const wait = { timeout: DURATION };

/** Selects properties. Undefined ones are left out, because the methods would treat them as given. */
function only<K extends keyof Body>(body: Body, ...names: readonly K[]): Pick<Body, K> {
  return Object.fromEntries(names.flatMap((name) => (body[name] === undefined ? [] : [[name, body[name]]]))) as Pick<
    Body,
    K
  >;
}

export const operations: Readonly<Record<string, Operation>> = {
  reset: { does: 'Returns to the state after the start', run: (broker) => broker.reset() },
  snapshot: {
    does: 'Saves the current state as a snapshot',
    run: async (broker, _, { snapshots }) => ({ snapshot: remember(snapshots, await broker.snapshot()) }),
  },
  restore: {
    does: 'Returns to a snapshot',
    needs: { snapshot: TEXT },
    run: (broker, { snapshot = '' }, { snapshots }) => broker.restore(find(snapshots, 'snapshot', snapshot)),
  },
  fork: {
    does: 'Starts another broker with the same state; send its id as the query parameter `broker`',
    takes: { snapshot: TEXT },
    run: async (broker, { snapshot }, { brokers, snapshots }) => {
      const fork = await broker.fork(snapshot === undefined ? undefined : find(snapshots, 'snapshot', snapshot));
      return { broker: remember(brokers, fork), bootstrapServers: fork.bootstrapServers };
    },
  },
  stop: {
    does: 'Stops a fork',
    run: async (broker, _, { brokers }) => {
      const fork = [...brokers].find(([id, each]) => each === broker && id !== '0');
      if (fork === undefined) throw new Error('the broker itself is stopped by a signal, such as Ctrl-C');
      brokers.delete(fork[0]);
      await broker.stop();
    },
  },
  createTopics: {
    does: 'Creates topics',
    needs: { topics: LIST },
    run: (broker, { topics }) => broker.createTopics(...topics),
  },
  produce: {
    does: 'Appends records',
    needs: { topic: TEXT, records: LIST },
    run: async (broker, { topic, records }) => ({ records: await broker.produce(topic, ...records) }),
  },
  records: {
    does: 'Reads all records of a topic',
    needs: { topic: TEXT },
    run: async (broker, { topic }) => ({ records: inJson(await broker.records(topic)) }),
  },
  waitForTopic: {
    does: 'Waits until the topic exists',
    needs: { topic: TEXT },
    takes: wait,
    run: (broker, body) => broker.waitForTopic(body.topic, only(body, 'timeout')),
  },
  waitForRecords: {
    does: 'Waits for matching records',
    needs: { topic: TEXT },
    takes: { match: ANY, count: NUMBER, ...wait },
    run: async (broker, body) => ({
      records: inJson(await broker.waitForRecords(body.topic, body.match, only(body, 'count', 'timeout'))),
    }),
  },
  waitForGroup: {
    does: 'Waits until the group is stable',
    needs: { group: TEXT },
    takes: { members: NUMBER, ...wait },
    run: async (broker, body) => ({
      members: await broker.waitForGroup(body.group, only(body, 'members', 'timeout')),
    }),
  },
  waitForZeroLag: {
    does: 'Waits until the group has read and committed everything',
    needs: { group: TEXT },
    takes: { topics: LIST, ...wait },
    run: (broker, body) => {
      const topics = body.topics as readonly string[] | undefined;
      return broker.waitForZeroLag(body.group, { ...only(body, 'timeout'), ...(topics && { topics }) });
    },
  },
  waitForTransaction: {
    does: 'Waits until the transaction has ended',
    needs: { transactionalId: TEXT },
    takes: wait,
    run: async (broker, body) => ({
      result: await broker.waitForTransaction(body.transactionalId, only(body, 'timeout')),
    }),
  },
  'clock/advance': {
    does: 'Moves the time of the broker forward',
    needs: { duration: DURATION },
    takes: { expire: ['boolean', 'array'] },
    run: async (broker, body) => {
      await broker.clock.advance(body.duration, only(body, 'expire'));
      return { now: broker.clock.now(), ahead: broker.clock.ahead };
    },
  },
  addFault: {
    does: 'Makes requests fail; the body is the fault rule',
    takes: faultProperties,
    run: (broker, rule, { faults }) => ({ fault: remember(faults, broker.addFault(rule as FaultRule)) }),
  },
  'fault/wait': {
    does: 'Waits until the fault has changed `count` requests',
    needs: { fault: TEXT },
    takes: { count: NUMBER, ...wait },
    run: async (_, body, { faults }) => {
      const fault = find(faults, 'fault', body.fault);
      await fault.wait(body.count, only(body, 'timeout'));
      return { count: fault.count };
    },
  },
  'fault/remove': {
    does: 'Removes a fault',
    needs: { fault: TEXT },
    run: (_, { fault }, { faults }) => find(faults, 'fault', fault).remove(),
  },
  clearFaults: { does: 'Removes all faults', run: (broker) => broker.clearFaults() },
  explain: {
    does: 'Explains the rebalances of a group',
    needs: { group: TEXT },
    run: (broker, { group }) => ({ text: broker.explain(group) }),
  },
  requests: {
    does: 'Returns the last requests with their answers',
    takes: { last: NUMBER },
    run: (broker, { last }) => ({ requests: broker.requests(last) }),
  },
  transcript: {
    does: 'Returns the last requests with their answers as text',
    takes: { last: NUMBER },
    run: (broker, { last }) => ({ text: broker.transcript(last) }),
  },
};
