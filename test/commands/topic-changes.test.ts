import { expect, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

interface Described {
  readonly partitions: readonly { readonly leader: number; readonly replicas: number[]; readonly isr: number[] }[];
}

test('topics move and replicate change the replicas after a preview, and keep the records', async () => {
  const cluster = await startCluster();
  try {
    const { run, json } = commandsFor(cluster.bootstrapServers);
    const partitions = async () => (await json<Described>('topics describe orders')).partitions;
    await json('topics create orders -p 3 -r 1 -c min.insync.replicas=1');
    await cluster.produce('orders', ...Array.from({ length: 30 }, (_, i) => ({ key: `${i}`, value: `${i}` })));
    const before = await partitions();
    expect((await run('topics replicate orders -r 3')).out).toMatch(/3 reassignments.*\nThis is a preview/);
    expect(await partitions()).toEqual(before);
    await json('topics replicate orders -r 3 --execute');
    expect((await partitions()).map(({ isr }) => isr.length)).toEqual([3, 3, 3]);
    expect(await run('topics replicate orders -r 2 --execute')).toMatchObject({ code: 0, err: '' });
    const fewer = await partitions();
    expect(fewer.map(({ leader }) => leader)).toEqual(before.map(({ leader }) => leader));
    expect(fewer.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2]);
    const to = cluster.brokers.map(({ nodeId }) => nodeId).filter((id) => id !== fewer[1]?.leader);
    await json(`topics move orders -p 1 --to ${to.join()} --execute`);
    expect(await partitions()).toMatchObject([fewer[0], { replicas: to, leader: to[0] }, fewer[2]]);
    expect(await cluster.records('orders')).toHaveLength(30);

    await json('configs set -t orders min.insync.replicas=2');
    await json('topics create three -r 3');
    for (const line of ['create pair -r 2', 'replicate three -r 2', 'replicate three -r 2 --execute'])
      expect(await run(`topics ${line}`)).toMatchObject({
        code: 0,
        err: expect.stringContaining('has no replica to spare'),
      });
    for (const [line, cause] of [
      ['replicate orders -r 1', 'min.insync.replicas is 2'],
      ['replicate orders -r 4', '4 replicas need 4 brokers'],
      ['replicate missing -r 1', 'topic missing'],
      ['move orders -p 3 --to 1,2', 'partition 3 does not exist'],
      ['move orders -p 0 --to 1,9', 'broker 9 is not running'],
      ['move orders -p 0 --to 1,1', 'twice'],
    ] as const)
      expect(await run(`topics ${line} --execute`)).toMatchObject({ out: '', err: expect.stringContaining(cause) });
  } finally {
    await cluster.stop();
  }
});

test('topics delete --match deletes whole names only with --execute, and no internal topic', async () => {
  const kafka = await broker({ topics: ['test-a', 'test-b', 'latest-c', '_schemas'] });
  const { run, json } = commandsFor(kafka.bootstrapServers);
  const names = async () => (await json<{ name: string }[]>('topics')).map(({ name }) => name);
  expect((await run('topics delete --match test-.*')).out).toMatch(
    /test-a.*\ntest-b.*\n\n2 topics would be deleted.\nThis is a preview/,
  );
  expect(await names()).toHaveLength(4);
  expect(await run('topics delete --match test-.* --execute')).toEqual({
    code: 0,
    out: 'Deleted test-a with 0 records.\nDeleted test-b with 0 records.\n',
    err: '',
  });
  expect((await run('topics delete --match test-* --execute')).err).toContain('No topic matches');
  expect((await run('topics delete --match .* --execute')).err).toContain('internal topics: _schemas');
  expect(await names()).toEqual(['_schemas']);
  for (const flags of ['', ' a --match a', ' --match *']) expect((await run(`topics delete${flags}`)).code).toBe(2);
});

test.each([
  ['topics delete x y', 'topic y: the topic or partition does not exist', '`ottla topics` lists the topics'],
  ['groups delete x y', 'group y: the group does not exist', '`ottla groups` lists the groups'],
])('`%s` names the remedy for missing names once', async (line, error, remedy) => {
  const { code, err } = await commandsFor((await broker()).bootstrapServers).run(line);
  expect([code, ...err.trimEnd().split('\n').slice(1)]).toEqual([
    1,
    expect.stringContaining(error),
    `ottla: ${remedy}`,
  ]);
});
