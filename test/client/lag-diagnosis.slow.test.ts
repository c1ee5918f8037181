/** The records are in a broker; the states of the group over time are given, so that no test waits. */
import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import {
  abortTransaction,
  Client,
  commitOffsets,
  networkTransport,
  parseBootstrapServers,
  Producer,
  Transactions,
} from '../../src/client/index.ts';
import { diagnoseLag, emptyTopic, groupLags, LagWatch, type GroupLag } from '../../src/admin/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { until } from '../support/until.ts';

const HOUR_MS = 3_600_000;
const MEMBER = {
  memberId: 'm',
  instanceId: null,
  clientId: 'worker',
  clientHost: '/10.0.0.1',
  topics: [],
  assignment: [],
};

/** @param counts the records of each partition, which are an hour old */
async function started(...counts: number[]) {
  const own = await broker({ topics: [{ name: 'orders', partitions: counts.length }] });
  const timestamp = Date.now() - HOUR_MS;
  const records = counts.flatMap((length, partition) =>
    Array.from({ length }, () => ({ partition, value: 'a', timestamp })),
  );
  await own.produce('orders', records);
  const commands = commandsFor(own.bootstrapServers);
  await commands.json('groups reset billing -t orders --to earliest --execute');
  const transport = networkTransport(parseBootstrapServers(own.bootstrapServers), connectTcp);
  const client = new Client({ transport, clock: systemClock });
  /** Diagnoses after a state for each second. */
  async function after(
    seconds: number,
    stateAt: (second: number) => { offset?: number; end?: number; state?: string; hasMember?: boolean },
  ) {
    const [real] = (await groupLags(client, ['billing'])) as [GroupLag];
    const watch = new LagWatch();
    let group = real;
    for (let second = 0; second <= seconds; second++) {
      const [first, ...others] = real.partitions as [GroupLag['partitions'][number]];
      const { offset = 0, end = first.end!, state = 'Stable', hasMember = true } = stateAt(second);
      const changed = {
        ...first,
        committed: { ...first.committed!, offset },
        end,
        lag: end - offset,
        member: hasMember ? MEMBER : undefined,
      };
      const total = { lag: end - offset, atLeast: end - offset, atMost: end - offset, isExact: true, error: undefined };
      group = { ...real, state, members: hasMember ? [MEMBER] : [], partitions: [changed, ...others], total };
      watch.add(group, second * 1000);
    }
    return diagnoseLag(client, group, watch);
  }
  return { ...commands, client, after };
}

const kinds = ({ causes }: { readonly causes: readonly { readonly kind: string }[] }) => causes.map(({ kind }) => kind);

test('a group that commits in bursts has a trend, and a time when it is done', async () => {
  const { after, client } = await started(2_000);
  const inBursts = (perSecond: number, second: number) => Math.floor(second / 5) * 5 * perSecond;
  expect(await after(9, () => ({}))).toMatchObject({ verdict: 'behind', causes: [] });
  expect(await after(20, (second) => ({ offset: inBursts(50, second) }))).toMatchObject({
    verdict: 'catching up',
    doneInMs: 20_000,
    causes: [],
  });
  expect(await after(24, (second) => ({ offset: inBursts(10, second), end: 1_000 + 10 * second }))).toMatchObject({
    verdict: 'steady',
  });
  expect(await after(20, (second) => ({ offset: inBursts(10, second), end: 1_000 + 30 * second }))).toMatchObject({
    verdict: 'falling behind',
    doneInMs: null,
  });
  expect(await after(20, (second) => ({ offset: inBursts(10, second), end: 20 + 10 * second }))).toMatchObject({
    verdict: 'keeping up',
  });
  // A reset is no progress.
  expect(await after(20, (second) => ({ offset: second < 15 ? 0 : 1_000, hasMember: false }))).toMatchObject({
    verdict: 'no members',
    doneInMs: null,
  });
  client.close();
});

test('a member that commits nothing is stuck on its next record, and a group that keeps rebalancing is in a loop', async () => {
  const { after, client } = await started(10);
  const { causes } = await after(300, () => ({ offset: 3 }));
  expect(causes).toEqual([
    {
      kind: 'stuck',
      text: expect.stringContaining('worker on 10.0.0.1'),
      record: { topic: 'orders', partition: 0, offset: 3 },
    },
  ]);
  expect(await after(6, (second) => ({ state: second % 2 ? 'PreparingRebalance' : 'Stable' }))).toMatchObject({
    verdict: 'rebalancing',
    causes: [{ record: { offset: 0 } }],
  });
  expect(
    kinds(await after(6, (second) => ({ offset: second, state: second % 2 ? 'PreparingRebalance' : 'Stable' }))),
  ).toEqual(['rebalance loop']);
  expect(
    kinds(await after(6, (second) => ({ offset: second, state: second > 2 ? 'PreparingRebalance' : 'Stable' }))),
  ).toEqual([]);
  client.close();
});

test.each([
  ['a start and two restarts', ['', 'a', '', 'b', '', 'c'], 2],
  ['two rolling restarts', ['abc', 'bc', 'bcd', 'cd', 'cde', 'def', 'efg', 'fgh', 'ghi'], 2],
  ['more members', ['a', 'ab', 'abc', 'abcd'], 0],
  ['a member that keeps crashing', ['ab', 'a', 'ac', 'a', 'ad', 'ae'], 3],
])('rebalances count by the member that restarts most: %s', (_, states, count) => {
  const watch = new LagWatch();
  for (const [epoch, ids] of states.entries()) {
    const members = ids.split('').map((memberId) => ({ ...MEMBER, memberId }));
    watch.add({ state: 'Stable', epoch, members, partitions: [] } as unknown as GroupLag, 2_000 * epoch);
  }
  expect(watch.rebalances).toBe(count);
});

test('groups describe gives the lag as time, and names a missing member and a hot partition', async () => {
  const { run, client } = await started(400, 10, 10);
  expect((await run('groups describe billing')).out).toMatch(
    /record is 1 h old.*\n- The group has no members.*\n- orders-0 has 95 % of the lag/,
  );
  await emptyTopic(client, 'orders');
  expect((await run('groups describe billing')).out).toContain('400 offsets that the group has not read are deleted');
  client.close();
});

test('an open transaction is named, and its marker alone is no lag', async () => {
  const { json, after, client } = await started(1);
  const transactions = await Transactions.start(client, 'checkout-7');
  await new Producer(client, { transactions }).send([
    { topic: 'orders', key: null, value: Buffer.from('b'), timestampMs: Date.now() - HOUR_MS },
  ]);
  expect(kinds(await after(300, () => ({ offset: 0 })))).toEqual(['stuck']);
  expect(await after(10, () => ({ offset: 1 }))).toMatchObject({
    verdict: 'blocked',
    causes: [{ kind: 'open transaction', text: expect.stringContaining('checkout-7') }],
  });
  expect(await after(3, () => ({ offset: 1 }))).toMatchObject({ verdict: 'behind' });
  await abortTransaction(client, 'checkout-7');
  await until(async () => (await groupLags(client, ['billing']))[0]?.total.lag === 3);
  expect(await after(10, () => ({ offset: 2 }))).toMatchObject({ verdict: 'caught up', behindMs: 0, causes: [] });
  expect(await json('consume orders --filter is:aborted')).toMatchObject({ value: 'b' });
  client.close();
});

test.each([
  [10, 'caught up', []],
  [11, 'beyond the end', ['beyond the end']],
])('with 10 records and the committed offset %i, the verdict is "%s"', async (offset, verdict, causes) => {
  const { client } = await started(10);
  await commitOffsets(client, 'billing', [{ topic: 'orders', partition: 0, offset }]);
  const [group] = (await groupLags(client, ['billing'])) as [GroupLag];
  const diagnosis = await diagnoseLag(client, group, new LagWatch());
  client.close();
  expect([diagnosis.verdict, kinds(diagnosis)]).toEqual([verdict, causes]);
});
