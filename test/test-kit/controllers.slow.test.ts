/** `startCluster({ controllers: 3 })`: a test takes controllers away, and the cluster goes on. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { startCluster, type ClusterController, type TestCluster } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { PATIENT } from '../support/kafkajs-clients.ts';

describe('a cluster with three controllers', () => {
  let cluster: TestCluster;
  beforeAll(async () => void (cluster = await startCluster({ controllers: 3, records: { orders: ['tea'] } })));
  beforeEach(() => cluster.reset());
  afterAll(() => cluster.stop());

  test.each<[string, (controller: ClusterController) => unknown]>([
    ['killed', (controller) => controller.kill()],
    ['stopped', (controller) => controller.stop()],
    ['paused', (controller) => controller.pause()],
    ['cut off', () => cluster.cut('controller')],
  ])('elects leaders and creates topics after the active one is %s', async (_, fault) => {
    const first = await cluster.activeController(PATIENT);
    await fault(first);
    const second = await cluster.activeController(PATIENT);
    await cluster.waitForReplicas('orders', PATIENT);
    const leader = await cluster.leader('orders', 0, PATIENT);
    await cluster.createTopics('payments');
    await leader.kill();
    expect(await cluster.leader('orders', 0, PATIENT)).not.toBe(leader);
    expect(await cluster.leader('payments', 0, PATIENT)).not.toBe(leader);
    expect(second).not.toBe(first);
    expect(cluster.controllers.filter(({ isActive }) => isActive)).toEqual([second]);
  });

  test('a reset removes later topics from the store, and clear brings all controllers back', async () => {
    await cluster.createTopics('later');
    await cluster.reset();
    await expect(cluster.leader('later', 0, { timeout: 1 })).rejects.toThrow('it does not exist');
    await Promise.all(cluster.controllers.map((controller) => controller.kill()));
    await expect(cluster.activeController({ timeout: 1 })).rejects.toThrow('no controller is active');
    await cluster.clear();
    expect(cluster.controllers.map(({ nodeId, state }) => `${nodeId} ${state}`)).toEqual([
      '3000 running',
      '3001 running',
      '3002 running',
    ]);
  });

  test('cluster health names a voter that the new leader has not seen, unless it catches up during the check', async () => {
    const { run } = commandsFor(cluster.bootstrapServers);
    const first = await cluster.activeController(PATIENT);
    const [next, late] = cluster.controllers.filter((each) => each !== first) as [ClusterController, ClusterController];
    await late.stop();
    for (const each of [next, first]) await each.restart();
    await cluster.activeController(PATIENT);
    expect((await run('cluster health')).out).toContain(`controller ${late.nodeId} does not follow`);
    const asked = cluster.addFault({ api: 'DescribeQuorum', delay: 0 });
    const checking = run('cluster health');
    await asked.wait(2, PATIENT);
    await late.restart();
    expect(await checking).toMatchObject({ code: 0 });
  });

  test('a drain does not count a voter that is already down towards the majority', async () => {
    const first = await cluster.activeController(PATIENT);
    const [next, down] = cluster.controllers.filter((each) => each !== first) as [ClusterController, ClusterController];
    await down.stop();
    // A new leader has never seen it, so the test need not wait until it lags.
    for (const each of [next, first]) await each.restart();
    const active = await cluster.activeController(PATIENT);
    const standby = active === first ? next : first;
    const { err } = await commandsFor(cluster.bootstrapServers).run(`cluster drain ${standby.nodeId}`);
    expect(err).toMatch(`voter ${down.nodeId} does not follow`);
    expect(err).toMatch('1 of 3 voters run: the quorum has no majority');
  });

  test('a fork has a store of its own', async () => {
    const fork = await cluster.fork();
    try {
      await fork.createTopics('forked');
      await expect(cluster.leader('forked', 0, { timeout: 1 })).rejects.toThrow('it does not exist');
    } finally {
      await fork.stop();
    }
  });
});

test('the only controller can be killed and restarted, and has no store', async () => {
  const cluster = await startCluster({ brokers: 1, records: { orders: ['tea'] } });
  try {
    const controller = await cluster.activeController();
    expect(() => cluster.cut('controller', 'store')).toThrow('only a cluster with several controllers has a store');
    await controller.kill();
    expect((await cluster.leader('orders')).nodeId).toBe(1);
    await controller.restart();
    await cluster.createTopics('payments');
    expect(controller.isActive).toBe(true);
  } finally {
    await cluster.stop();
  }
});

test.each([
  [{ controllers: 0 }, 'controllers is 0: it must be from 1 to 9'],
  [{ controllers: 3, dataDir: 'data' }, 'several controllers share a store in memory'],
])('refuses %j', async (options, message) => {
  await expect(startCluster(options)).rejects.toThrow(message);
});
