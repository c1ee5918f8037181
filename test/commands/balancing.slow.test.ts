import { afterEach, expect, test } from '@jest/globals';
import { startCluster, type TestCluster } from '../../src/test-kit/index.ts';
import { commandsFor } from '../support/client-command.ts';
import { eventually } from '../support/until.ts';

let cluster: TestCluster;
afterEach(() => cluster.stop());

async function started() {
  cluster = await startCluster();
  const commands = commandsFor(cluster.bootstrapServers);
  await commands.json('topics create orders -p 6 -r 2');
  await cluster.produce('orders', ...Array.from({ length: 60 }, (_, i) => ({ key: `${i}`, value: `${i}` })));
  const replicas = async (): Promise<number[]> =>
    (await commands.json<{ brokers: { replicas: number }[] }>('cluster health --wait')).brokers.map(
      (each) => each.replicas,
    );
  return { ...commands, replicas, last: cluster.brokers[2]! };
}

test('drain empties a broker, balance fills it again, and both keep records and configs', async () => {
  const { run, json, replicas, last } = await started();
  await json('configs set -t orders follower.replication.throttled.replicas=0:9');
  expect((await run(`cluster drain ${last.nodeId}`)).out).toMatch(/4 reassignments.*\nThis is a preview/);
  expect(await replicas()).toEqual([4, 4, 4]);
  await json(`cluster drain ${last.nodeId} --execute --throttle 10000000`);
  expect(await replicas()).toEqual([6, 6, 0]);
  await json('cluster balance --execute');
  expect(await replicas()).toEqual([4, 4, 4]);
  expect(await json('configs get -t orders follower.replication.throttled.replicas')).toMatchObject([{ value: '0:9' }]);
  expect(await json('cluster balance')).toMatchObject({ moves: [] });
  expect(await cluster.records('orders')).toHaveLength(60);
});

test('a dead broker is reported, and can be unregistered only after it is drained', async () => {
  const { run, json, replicas, last } = await started();
  await last.kill();
  expect(await run('cluster')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/is down\n- 4 partitions below min.insync.replicas/),
  });
  expect((await run('cluster balance')).err).toContain('is down');
  expect((await run(`cluster unregister ${last.nodeId}`)).err).toContain('has 4 replicas');
  expect((await run(`cluster drain ${cluster.brokers[0]!.nodeId}`)).err).toContain('add a broker first');
  await json(`cluster drain ${last.nodeId} --execute`);
  await json(`cluster unregister ${last.nodeId}`);
  expect(await replicas()).toEqual([6, 6]);
});

test('health names the command that ends the wait for a broker, which elects the longest running log', async () => {
  cluster = await startCluster();
  const { run, json } = commandsFor(cluster.bootstrapServers);
  await json('topics create orders -p 3 -r 3 --config min.insync.replicas=1');
  const replicas = async () =>
    (JSON.parse((await run('cluster health --json')).out) as { partitions: { replicas: number[] }[] }).partitions.map(
      (each) => each.replicas,
    );
  for (const broker of cluster.brokers) {
    await cluster.produce('orders', ...[0, 1, 2].map((partition) => ({ partition, value: `${broker.nodeId}` })));
    await broker.stop();
  }
  for (const broker of cluster.brokers.slice(0, 2)) await broker.restart();
  expect((await run('cluster health')).out).toMatch(/broker 3 may have records .* `ottla cluster recover --execute`/);
  const before = await replicas();
  expect((await run('cluster recover')).out).toMatch(/3 unclean elections.*\nThis is a preview/);
  expect(await json('cluster recover --execute')).toMatchObject({
    elections: Array(3).fill({ leader: 2, endOffset: 2, down: [3] }),
  });
  for (const partition of [0, 1, 2]) await cluster.leader('orders', partition);
  expect(await cluster.records('orders')).toHaveLength(6);
  await eventually(async () => expect(await replicas()).toEqual(before));
});

test('a move names a target that goes down, and how to remove its throttle', async () => {
  const { run, json, last } = await started();
  await json(`cluster drain ${last.nodeId} --execute`);
  // The throttle lets the first fetch pass.
  for (let count = 0; count < 6; count++) await cluster.produce('orders', { partition: 0, value: 'x'.repeat(900_000) });
  const polls = cluster.addFault({ api: 'ListPartitionReassignments', delay: 1 });
  let interrupt = (): void => {};
  const line = `topics move orders -p 0 --to ${cluster.brokers[0]!.nodeId},${last.nodeId} --throttle 1024 --execute --timeout 3s`;
  const moving = run(line, { once: (_signal, listener) => void (interrupt = listener) });
  await polls.wait(2);
  await last.kill();
  await polls.wait(polls.count + 4, { timeout: '30 s' });
  interrupt();
  const { err } = await moving;
  expect(err).toContain(`Waiting for broker ${last.nodeId}, which is down`);
  await last.restart();
  await json(/`ottla (configs unset .*)`/.exec(err)?.[1] ?? err);
  expect(JSON.stringify(await json(`configs --broker ${last.nodeId}`))).not.toContain('throttled');
});
