/** A finished call leaves no memory behind. Each test repeats calls against a broker in its own process, and compares its heap. */
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from '@jest/globals';
import kafkajs from 'kafkajs';
import type { Calls, Plan } from '../../src/front-ends/console/api.ts';
import { endAll, ottla, printed, ready } from '../support/command.ts';
import { callsTo } from '../support/console.ts';
import { callProxy, callRegistry, controlAt, succeed } from '../support/http-calls.ts';
import { proxyAt } from '../support/proxy.ts';

const PROBE = fileURLToPath(new URL('../support/heap-probe.cjs', import.meta.url));
const FLAGS = '--memory --host 127.0.0.1 --port 0 --metrics-port 0 --schema-registry-port 0 --console-port 0';
/** A deleted topic otherwise stays for a minute. */
const CONFIGS = '-c log.segment.delete.delay.ms=0';
const ROUNDS = 15;
/** Timers and bounded histories need up to 9,000 at first. A round whose fetches leave their connections behind needs more. */
const MAX_BYTES_PER_ROUND = 12_000;
/** Less than the 7,000 that one connection needs, for rounds that create no topic and no group. */
const MAX_BYTES_PER_PLAIN_ROUND = 6_000;
/** A round restarts four nodes, so a node that stays behind needs far more. */
const MAX_BYTES_PER_RESTARTS = 50_000;
const MAX_WINDOWS = 24;
/** The probe turns off the compilers, so a test can take three minutes on a busy machine. */
const TIMEOUT_MS = 600_000;

const WITHOUT_PARAMETERS = [
  ...['startTurbulence', 'stopTurbulence', 'clearFaults', 'requests', 'transcript', 'clearRequests', 'findings'],
  ...['warnings', 'checkReads', 'clear', 'reset'],
];
const OF_NODES = /^\/(broker|controller|activeController|cut|heal|leader|waitForReplicas)/;

afterEach(endAll);

function started(flags: string) {
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(PROBE)}` };
  const run = ottla(['start', ...`${FLAGS} ${CONFIGS} ${flags}`.split(' ')], { env, stdin: 'pipe' });
  let [probes, rounds] = [0, 0];
  async function heap(): Promise<number> {
    run.process.stdin?.write(String(++probes));
    return Number((await printed(run, new RegExp(`heap ${probes}: (\\d+)\n`)))[1]);
  }
  /** Caches and bounded lists stop growing, but a leak shows in every window. So the smallest growth counts. */
  async function bytesPerRound(
    round: (name: string) => Promise<unknown>,
    limit = MAX_BYTES_PER_ROUND,
  ): Promise<number> {
    let [least, before] = [Infinity, -Infinity];
    for (let window = 0; window < MAX_WINDOWS && least >= limit; window++) {
      for (let count = 0; count < ROUNDS; count++) await round(`name-${++rounds}`);
      const after = await heap();
      [least, before] = [Math.min(least, (after - before) / ROUNDS), after];
    }
    return least;
  }
  const urlOf = async (line: string): Promise<string> =>
    (await printed(run, new RegExp(`${line}.* (http://[^/\\s]+)`)))[1] ?? '';
  return { run, urlOf, bytesPerRound };
}

/** Every call of the console, in an order in which they undo their changes. */
function consoleCalls(name: string): { readonly [Name in keyof Calls]: Calls[Name]['input'] } {
  const [topic, group, subject] = [{ topic: name }, { group: name }, { subject: 'orders-value' }];
  const [content, place] = [{ text: 'a' }, { ...topic, partition: 0, offset: 0 }];
  const acl = { principal: `User:${name}`, permission: 'allow', operation: 'Read', host: '*' };
  const fullAcl = { ...acl, resourceType: 'Topic', resourceName: name, pattern: 'literal' };
  const [goal, connector] = [{ kind: 'balance' } as const, { name, config: {} }];
  return {
    ...{ ping: {}, allowed: { scope: 'topic', name }, createTopic: { ...topic, configs: {} } },
    ...{ growTopic: { ...topic, partitions: 8 }, topics: {}, topicsGap: {}, topicFigures: {}, topic },
    ...{ topicActivity: topic, configs: { type: 'topic', name }, overview: {} },
    planConfig: { type: 'topic', name, config: 'retention.ms', value: '9000000' },
    produce: { ...topic, partition: 0, key: content, value: content, headers: [] },
    ...{ records: { ...topic, order: 'newest', limit: 10 }, record: place, exportRecords: topic },
    ...{ planSendBack: { ...topic, to: name }, sendBack: { ...topic, to: name }, samples: topic },
    ...{ planReset: { ...group, ...topic, to: 'earliest' }, importStep: { importId: name }, confirm: { planId: name } },
    ...{ groups: {}, groupsGap: {}, group, diagnosis: group, rebalances: group },
    ...{ planSkip: { ...group, ...place }, planDeleteGroup: group, planEmptyTopic: topic, planDeleteTopic: topic },
    ...{ transactions: {}, transactionsGap: {}, planAbort: { id: name } },
    registerSchema: { ...subject, type: 'AVRO', text: '"string"', references: [] },
    ...{ subjects: {}, subject, schema: { ...subject, version: 1 }, setCompatibility: { ...subject, level: 'FULL' } },
    // The registry keeps a deleted subject, as Confluent's does.
    planDeleteSubject: { subject: name },
    ...{ setUser: { name, mechanism: 'SCRAM-SHA-256', password: 'secret' }, users: {}, deleteUser: { name } },
    ...{ aclWarnings: { acls: [fullAcl] }, createAcls: { acls: [fullAcl] }, acls: {}, deleteAcl: fullAcl },
    ...{ setQuota: { entity: { user: name }, name: 'producer_byte_rate', value: null }, quotas: {} },
    ...{ clients: {}, clientsGap: {}, moves: {}, planMoves: { goal }, startMoves: { goal, digest: '' } },
    ...{ stopMoves: { id: name }, leftThrottle: {}, removeThrottle: {} },
    ...{ connectors: {}, connector, connectorClasses: {}, connectorOffsets: connector, checkConnector: connector },
    ...{ saveConnector: connector, controlConnector: { name, action: 'pause' }, deleteConnector: connector },
    ...{ setConnectorOffsets: { name, json: null }, control: {}, findings: {}, request: { id: 1 } },
    ...{ addFault: { rule: {} }, removeFault: { id: 1 }, advanceClock: { duration: '1 s' } },
  };
}

/** This broker has no Kafka Connect and no control API, and nothing to abort, delete or move. */
const REFUSED =
  /[cC]onnector|Fault$|^(control|findings|request|advanceClock|planAbort|planDeleteSubject|confirm|importStep|st\w+Moves)$/;

test(
  'the calls of the console, with new names',
  async () => {
    const { urlOf, bytesPerRound } = started(
      '-c authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer -c super.users=User:ANONYMOUS',
    );
    const { post } = callsTo(await urlOf('The console'));
    const confirm = (answer: Partial<Plan> | null) =>
      answer?.planId && post('confirm', JSON.stringify({ planId: answer.planId }));
    const growth = await bytesPerRound(async (name) => {
      const calls = Object.entries(consoleCalls(name));
      // A round has many calls, so the lists of records count several times.
      for (const [call, input] of calls.flatMap((each) => Array<typeof each>(each[0] === 'records' ? 8 : 1).fill(each)))
        await post<Partial<Plan> | null>(call, JSON.stringify(input))
          .then(confirm)
          .catch((error: Error) => {
            if (!REFUSED.test(call)) throw new Error(`${call}: ${error.message}`);
          });
    });
    expect(growth).toBeLessThan(MAX_BYTES_PER_ROUND);
  },
  TIMEOUT_MS,
);

test(
  'short-lived clients with new names, and a lasting consumer of the proxy',
  async () => {
    const { run, urlOf, bytesPerRound } = started('--proxy-port 0');
    const port = await ready(run);
    const proxy = proxyAt(await urlOf('The HTTP proxy'));
    const kafkaOf = (clientId: string): kafkajs.Kafka =>
      new kafkajs.Kafka({ clientId, brokers: [`127.0.0.1:${port}`], logLevel: kafkajs.logLevel.NOTHING });
    async function useClients(name: string): Promise<void> {
      const kafka = kafkaOf(name);
      const [admin, producer] = [kafka.admin(), kafka.producer()];
      const consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 10 });
      await admin.createTopics({ topics: [{ topic: name }] });
      await producer.connect();
      await producer.send({ topic: name, messages: [{ value: '1' }] });
      await consumer.subscribe({ topic: name, fromBeginning: true });
      await new Promise((read) => void consumer.run({ eachMessage: async (message) => read(message) }));
      await Promise.all([consumer.disconnect(), producer.disconnect()]);
      await proxy.produceValues(name, 2);
      const reader = await proxy.instance(name, [name]);
      expect(await reader.values()).toContain(2);
      await reader.call('DELETE');
      await admin.deleteGroups([name]);
      await admin.deleteTopics({ topics: [name] });
      await admin.disconnect();
    }
    const admin = kafkaOf('admin').admin();
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 24 }] });
    await admin.disconnect();
    const lasting = await proxy.instance('billing', ['orders']);
    const growth = await bytesPerRound(async (name) => {
      await useClients(name);
      for (let poll = 0; poll < 3; poll++) {
        await proxy.produceValues('orders', name);
        expect(await lasting.values()).toEqual([name]);
      }
      await lasting.call('POST /offsets');
    });
    expect(growth).toBeLessThan(MAX_BYTES_PER_ROUND);
  },
  TIMEOUT_MS,
);

test(
  'the calls of the proxy, the registry and the metrics, with new names',
  async () => {
    const { urlOf, bytesPerRound } = started('--proxy-port 0 --topics orders');
    const [proxy, registry] = [await urlOf('The HTTP proxy'), await urlOf('The schema registry')];
    const metrics = await urlOf('Metrics');
    const growth = await bytesPerRound(async (name) => {
      await callProxy(proxy, name);
      await callRegistry(registry, name);
      for (const path of ['', 'metrics', 'health', 'ready', 'live']) await succeed(metrics, `GET /${path}`);
    }, MAX_BYTES_PER_PLAIN_ROUND);
    expect(growth).toBeLessThan(MAX_BYTES_PER_PLAIN_ROUND);
  },
  TIMEOUT_MS,
);

test(
  'the calls of the control API, with new names',
  async () => {
    const { urlOf, bytesPerRound } = started('--control 127.0.0.1:0');
    const { call, timesOut, uncalled } = controlAt(await urlOf('Control API'));
    const growth = await bytesPerRound(async (topic) => {
      await call('createTopics', { topics: [topic] });
      await call('produce', { topic, records: [{ value: 'a' }] });
      for (const operation of ['waitForTopic', 'records', 'waitForRecords']) await call(operation, { topic });
      const { wait } = await call('records', {
        topic,
        match: { value: 'p' },
        predicates: { p: { kind: 'value', description: 'any' } },
      });
      await call('wait/answer', { wait, answers: [true] });
      for (const operation of ['waitForGroup', 'waitForZeroLag']) await timesOut(operation, { group: topic });
      await timesOut('waitForTransaction', { transactionalId: topic });
      await call('explain', { group: topic });
      const { snapshot } = await call('snapshot');
      await call('stop', { broker: (await call('fork'))['broker'] });
      for (const operation of ['restore', 'snapshot/remove']) await call(operation, { snapshot });
      const { fault } = await call('addFault', { api: 'Produce', topic, error: 'NOT_LEADER_OR_FOLLOWER' });
      await timesOut('fault/wait', { fault });
      await call('fault/remove', { fault });
      await call('clock/advance', { duration: '1 s' });
      for (const operation of WITHOUT_PARAMETERS) await call(operation);
    });
    expect(growth).toBeLessThan(MAX_BYTES_PER_ROUND);
    expect((await uncalled()).filter((path) => !OF_NODES.test(path))).toEqual([]);
  },
  TIMEOUT_MS,
);

test(
  'the calls of the control API for the nodes of a cluster',
  async () => {
    const { urlOf, bytesPerRound } = started('--control 127.0.0.1:0 --brokers 2 --topics orders');
    const { call, uncalled } = controlAt(await urlOf('Control API'));
    const controller = (await call('activeController'))['nodeId'];
    const growth = await bytesPerRound(async () => {
      for (const [kind, nodeId] of [
        ['broker', 2],
        ['controller', controller],
      ] as const)
        for (const action of ['pause', 'resume', 'stop', 'restart', 'kill', 'restart'])
          await call(`${kind}/${action}`, { nodeId });
      await call('cut', { nodes: [2] });
      for (const operation of ['heal', 'brokers', 'controllers', 'activeController']) await call(operation);
      for (const operation of ['waitForReplicas', 'leader']) await call(operation, { topic: 'orders' });
    }, MAX_BYTES_PER_RESTARTS);
    expect(growth).toBeLessThan(MAX_BYTES_PER_RESTARTS);
    expect((await uncalled()).filter((path) => OF_NODES.test(path))).toEqual([]);
  },
  TIMEOUT_MS,
);
