/** Exit code 0 means that all of the work was done. test/client/front-ends.slow.test.ts has the cases that other front ends share. */
import { afterEach, expect, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { consoleFor } from '../support/console.ts';
import { scriptsFor } from '../support/kafka-script.ts';
import { until } from '../support/until.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

/** On a loaded machine, a short session would fence running brokers. */
const LONG_SESSIONS = { 'broker.session.timeout.ms': 600_000 };

const failure = (message: RegExp) => ({ code: 1, err: expect.stringMatching(message) });

test('health lists a partition without a leader before many under-replicated ones, and describe names it', async () => {
  cluster = await startCluster({ config: LONG_SESSIONS });
  const { run, json } = commandsFor(cluster.bootstrapServers);
  await json('topics create clicks -p 30');
  await json('topics create orders -r 1');
  await (await cluster.leader('orders')).stop();
  expect((await run('cluster health')).out).toMatch(/PROBLEM\norders +0 .* without a leader\nclicks /);
  expect(await run('topics describe orders')).toMatchObject(failure(/offsets of orders-0 are unknown/));
});

test('a drain also moves a topic that is created while it runs', async () => {
  cluster = await startCluster({
    brokers: 2,
    config: { ...LONG_SESSIONS, 'default.replication.factor': 1, 'num.partitions': 4 },
  });
  const { run, json } = commandsFor(cluster.bootstrapServers);
  await cluster.createTopics('early');
  const waiting = cluster.addFault({ api: 'AlterPartitionReassignments', close: 'before' });
  const draining = run('cluster drain 2 --execute');
  await until(() => waiting.count > 0);
  await cluster.createTopics('late');
  waiting.remove();
  expect(await draining).toMatchObject({ code: 0, out: expect.stringContaining('Done: 4 reassignments') });
  expect(await json('cluster')).toMatchObject({ brokers: [{ replicas: 8 }, { replicas: 0 }] });
});

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': true,
};

test('a drain fails if the user cannot see all topics of the broker', async () => {
  cluster = await startCluster({
    brokers: 2,
    config: { ...LONG_SESSIONS, ...AUTHORIZER, 'default.replication.factor': 1 },
  });
  const { run, json } = commandsFor(cluster.bootstrapServers);
  await json('topics create secret -p 2');
  await json('acls create -u other -o read -t secret');
  await until(async () => (await run('topics')).out === '');
  expect(await run('cluster health --wait')).toMatchObject(failure(/not checked: the topics that this user may not/));
  expect(await run('cluster drain 2 --execute')).toMatchObject(failure(/these replicas stay.*secret-\d/));
}, 60_000);

test('a stopped broker counts as empty only for a user who sees all topics', async () => {
  cluster = await startCluster({ config: { ...LONG_SESSIONS, ...AUTHORIZER } });
  const { run, json } = commandsFor(cluster.bootstrapServers);
  const { call } = await consoleFor(cluster.bootstrapServers);
  await json('topics create secret -p 3 -r 2');
  await json('acls create -u other -o read -t secret');
  await cluster.brokers[2]!.stop();
  await until(async () => (await run('topics')).out === '');
  const unknown = /cannot tell whether broker 3 is empty/;
  expect(await run('cluster drain 3 --execute')).toMatchObject(failure(unknown));
  await expect(call('planMoves', { goal: { kind: 'drain', brokers: [3] } })).rejects.toThrow(unknown);
  await json('acls create -u ANONYMOUS -o describe -t *');
  await until(async () => (await run('topics')).out !== '');
  await json('cluster drain 3 --execute');
  await json('acls delete -u ANONYMOUS --execute');
  await until(async () => (await run('topics')).out === '');
  expect(await run('cluster unregister 3')).toMatchObject({ ...failure(unknown), code: 0 });
}, 60_000);

test('recover fails if the user cannot see all topics', async () => {
  cluster = await startCluster({ brokers: 2, config: { ...LONG_SESSIONS, ...AUTHORIZER } });
  const { run, json } = commandsFor(cluster.bootstrapServers);
  await json('topics create secret -r 2 --config min.insync.replicas=1');
  await json('acls create -u other -o read -t secret');
  for (const each of cluster.brokers) await each.stop();
  await cluster.brokers[0]!.restart();
  expect(await run('cluster recover --execute')).toMatchObject({
    ...failure(/not checked: the topics that this user may not/),
    out: expect.not.stringContaining('No partition'),
  });
  await json('acls create -u ANONYMOUS -o describe -t *');
  await until(async () => (await run('topics')).out !== '');
  expect(await json('cluster recover --execute')).toMatchObject({ elections: [{ topic: 'secret', leader: 1 }] });
}, 60_000);

test('the command and the console both say what the drain of a voter means for the quorum', async () => {
  const { bootstrapServers } = await broker();
  const { call } = await consoleFor(bootstrapServers);
  const { note } = await call('planMoves', { goal: { kind: 'drain', brokers: [1] } });
  expect(note).toContain('0 of 1 voters run: the quorum has no majority');
  expect((await commandsFor(bootstrapServers).run('cluster drain 1')).err).toBe(`${note}\n`);
});

test('a reset of all topics says that it leaves out hidden ones', async () => {
  const kafka = await broker({
    config: AUTHORIZER,
    records: { orders: ['a'], secret: ['a'] },
    groups: { billing: { orders: 1, secret: 1 } },
  });
  const { run, json } = commandsFor(kafka.bootstrapServers);
  const script = scriptsFor(kafka);
  await script('share-groups --reset-offsets --group workers --topic orders --topic secret --to-latest --execute');
  const resets = async () => [
    await run('groups reset billing --to earliest --execute'),
    await run('groups reset workers --to earliest --execute'),
    await script('consumer-groups --reset-offsets --group billing --all-topics --to-earliest --execute'),
    await script('share-groups --reset-offsets --group workers --all-topics --to-earliest --execute'),
  ];
  expect(await resets()).toEqual(Array(4).fill({ code: 0, out: expect.stringContaining('secret'), err: '' }));
  await json('acls create -u other -o read -t secret');
  const err = expect.stringContaining('covers only the listed topics');
  expect(await resets()).toEqual(Array(4).fill({ code: 0, out: expect.not.stringContaining('secret'), err }));
  expect(await run('groups reset billing -t orders --to latest')).toMatchObject({ code: 0, err: '' });
  expect(await run('groups reset billing -t secret --to latest')).toMatchObject(failure(/no ACL allows/));
});

test('checks and configs that an ACL denies are named, and do not count as healthy or as none', async () => {
  const { run, json } = commandsFor((await broker({ config: AUTHORIZER, topics: ['orders'] })).bootstrapServers);
  await json('acls create -u ANONYMOUS -o describe -t orders');
  expect(await run('topics describe orders')).toMatchObject(failure(/configs are not shown/));
  await json('acls create -u other -o describe --cluster');
  const health = await run('cluster health --wait');
  expect(health).toMatchObject(
    failure(/not checked: the controller.*\n.*not checked: the log directories of broker 1/),
  );
  expect(health.out).not.toContain('is healthy');
});

test('an empty list does not deny what ACLs can hide', async () => {
  const kafka = await broker({ config: AUTHORIZER, schemaRegistry: true });
  const { run, json } = commandsFor(kafka.bootstrapServers, kafka.schemaRegistryUrl);
  const lists = () => Promise.all(['topics', 'groups', 'transactions'].map((line) => run(line)));
  const empty = (note: string) => ({ code: 0, out: '', err: expect.stringContaining(note) });
  expect(await lists()).toEqual(Array(3).fill(empty('There are no')));
  await json('acls create -u other -o describe -t secret -g secret --transactional-id secret');
  expect(await lists()).toEqual(Array(3).fill(empty('ACLs can hide')));
  expect(await run('schemas')).toEqual(empty('No schemas are visible'));
});
