/** The operations of the HTTP control API: methods of a test broker with their names, parameters and results. */
import * as v from 'valibot';
import { systemClock } from '../../base/index.ts';
import { clientScreen } from '../../admin/index.ts';
import { clusterOperations } from './cluster-operations.ts';
import { findingOperations } from './finding-operations.ts';
import { MAIN_BROKER, type Subject } from './ids.ts';
import { operation, type Operations } from './operation.ts';
import { recordOperations } from './record-operations.ts';
import { turbulenceOperations } from './turbulence-operations.ts';
import {
  about,
  anyJson,
  boolean,
  duration,
  integer,
  listOf,
  mapOf,
  named,
  number,
  object,
  orNull,
  text,
  whole,
  type TypeOf,
} from '../../input/index.ts';
import { faultRule } from '../faults/fault-schema.ts';

/** The response to `GET /`. */
/** The packages for other languages refuse another number. Raise it here and there when they need a new operation or field. */
export const API_VERSION = 2;

export const overview = object(
  {
    apiVersion: integer,
    bootstrapServers: text,
    addresses: listOf(text),
    clusterId: text,
    missing: listOf(text),
    hasWarnings: boolean,
  },
  { schemaRegistryUrl: text, proxyUrl: text },
);

export function overviewOf(
  { bootstrapServers, addresses, clusterId, missing, schemaRegistryUrl, proxyUrl }: Subject,
  hasWarnings: boolean,
): TypeOf<typeof overview> {
  return {
    apiVersion: API_VERSION,
    bootstrapServers,
    addresses,
    clusterId,
    missing,
    hasWarnings,
    ...(schemaRegistryUrl !== undefined && { schemaRegistryUrl }),
    ...(proxyUrl !== undefined && { proxyUrl }),
  };
}

const topicToCreate = named(
  'TopicToCreate',
  v.union([text, object({ name: text }, { partitions: integer, config: mapOf(v.union([text, number, boolean])) })]),
);

const state: Operations = {
  clear: operation({
    does: 'Removes records, faults and recorded requests; clients stay connected',
    canDeleteRecords: true,
    run: (broker) => broker.clear(),
  }),
  reset: operation({
    does: 'Returns to the state after the start',
    canDeleteRecords: true,
    run: (broker) => broker.reset(),
  }),
  snapshot: operation({
    does: 'Saves the current state as a snapshot',
    gives: { snapshot: text },
    run: async (broker, _, { snapshots }) => ({ snapshot: snapshots.add(await broker.snapshot()) }),
  }),
  restore: operation({
    does: 'Returns to a snapshot',
    canDeleteRecords: true,
    needs: { snapshot: text },
    run: (broker, { snapshot }, { snapshots }) => broker.restore(snapshots.find(snapshot)),
  }),
  'snapshot/remove': operation({
    does: 'Frees the memory of a snapshot',
    needs: { snapshot: text },
    run: (_, { snapshot }, { snapshots }) => snapshots.remove(snapshot),
  }),
  fork: operation({
    does: 'Starts another broker with the same state; send its id as the parameter `broker`',
    takes: { snapshot: text },
    gives: { broker: text, bootstrapServers: text },
    run: async (broker, { snapshot }, { brokers, snapshots }) => {
      const id = await brokers.addFork(broker.fork(snapshot === undefined ? undefined : snapshots.find(snapshot)));
      return { broker: id, bootstrapServers: brokers.find(id).bootstrapServers };
    },
  }),
  stop: operation({
    does: 'Stops a fork',
    run: async (broker, _, known) => {
      const { brokers } = known;
      const fork = [...brokers].find(([id, each]) => each === broker && id !== MAIN_BROKER);
      if (fork === undefined) throw new Error('the broker itself is stopped by a signal, such as Ctrl-C');
      brokers.delete(fork[0]);
      await broker.stop().finally(() => known.faults.detach(broker));
    },
  }),
  createTopics: operation({
    does: 'Creates topics',
    needs: { topics: listOf(topicToCreate) },
    run: (broker, { topics }) => broker.createTopics(...topics),
  }),
  'clock/advance': operation({
    does: 'Moves the time of the broker forward',
    canDeleteRecords: true,
    needs: { duration },
    takes: {
      expire: about('Lets connected members of all groups, or of these, time out', v.union([boolean, listOf(text)])),
    },
    gives: { now: number, ahead: number },
    run: async ({ clock }, { duration: by, expire = false }) => {
      await clock.advance(by, expire === false ? {} : { expire });
      return { now: clock.now(), ahead: clock.ahead };
    },
  }),
};

const waits: Operations = {
  waitForTopic: operation({
    does: 'Waits until the topic exists',
    needs: { topic: text },
    takes: { timeout: duration },
    run: (broker, { topic, ...options }) => broker.waitForTopic(topic, options),
  }),
  waitForGroup: operation({
    does: 'Waits until the group is stable',
    needs: { group: text },
    takes: { members: whole, timeout: duration },
    gives: { members: listOf(named('GroupMember', object({ memberId: text, clientId: text }))) },
    run: async (broker, { group, ...options }) => ({ members: await broker.waitForGroup(group, options) }),
  }),
  waitForZeroLag: operation({
    does: 'Waits until the group has read and committed everything',
    needs: { group: text },
    takes: { topics: listOf(text), timeout: duration },
    run: (broker, { group, ...options }) => broker.waitForZeroLag(group, options),
  }),
  waitForTransaction: operation({
    does: 'Waits until the transaction has ended',
    needs: { transactionalId: text },
    takes: { timeout: duration },
    gives: { result: v.picklist(['committed', 'aborted']) },
    run: async (broker, { transactionalId, ...options }) => ({
      result: await broker.waitForTransaction(transactionalId, options),
    }),
  }),
};

const faults: Operations = {
  addFault: operation({
    does: 'Makes requests fail; the parameters are the fault rule',
    takes: faultRule,
    gives: { fault: text },
    run: (broker, rule, known) => ({ fault: known.faults.addOf(broker, broker.addFault(rule)) }),
  }),
  'fault/wait': operation({
    does: 'Waits until the fault has changed `count` requests',
    needs: { fault: text },
    takes: { count: whole, timeout: duration },
    gives: { count: whole },
    run: async (_, { fault: id, count, ...options }, known) => {
      const fault = known.faults.find(id);
      await fault.wait(count, options);
      return { count: fault.count };
    },
  }),
  'fault/remove': operation({
    does: 'Removes a fault',
    needs: { fault: text },
    run: (_, { fault }, known) => known.faults.find(fault).remove(),
  }),
  clearFaults: operation({ does: 'Removes all faults', run: (broker) => broker.clearFaults() }),
};

const recordedRequest = named(
  'RecordedRequest',
  object(
    { at: text, connection: whole, clientId: orNull(text), api: text, version: integer },
    {
      nodeId: whole,
      request: anyJson('The fields of the request, which depend on its API'),
      answer: anyJson('The fields of the response'),
      took: about<number | undefined>('Milliseconds', number),
    },
  ),
);

const debugging: Operations = {
  explain: operation({
    does: 'Explains the rebalances of a group, or without a group what each client does, is refused and waits for',
    takes: { group: text },
    gives: { text },
    mayGive: { clients: listOf(anyJson('A client as `ottla explain --json` prints it')) },
    run(broker, { group }, known) {
      if (group !== undefined) return { text: broker.explain(group) };
      if (broker !== known.brokers.find(MAIN_BROKER)) throw new Error('explain needs a group for a fork');
      const clients = known.clients();
      return { text: clientScreen(clients, systemClock.now()), clients };
    },
  }),
  requests: operation({
    does: 'Returns the last requests with their answers',
    takes: { last: whole },
    gives: { requests: listOf(recordedRequest) },
    run: (broker, { last }) => ({ requests: broker.requests(last) }),
  }),
  clearRequests: operation({ does: 'Removes the recorded requests', run: (broker) => broker.clearRequests() }),
  warnings: operation({ does: 'Does nothing; like every response, its response has the new warnings', run: () => {} }),
  transcript: operation({
    does: 'Returns the last requests with their answers as text',
    takes: { last: whole },
    gives: { text },
    run: (broker, { last }) => ({ text: broker.transcript(last) }),
  }),
};

export const operations: Operations = {
  ...state,
  ...recordOperations,
  ...waits,
  ...faults,
  ...turbulenceOperations,
  ...debugging,
  ...findingOperations,
  ...clusterOperations,
};
