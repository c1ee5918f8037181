import { expect, test } from '@jest/globals';
import type { TestBrokerOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo, consoleFor, signedIn } from '../support/console.ts';

async function started(options: TestBrokerOptions) {
  const own = await broker(options);
  return { own, ...callsTo(await own.openConsole()) };
}

const letter = (value: string) => ({ value, headers: { '__connect.errors.topic': 'orders' } });

test('dead letters go back to their partitions without the headers of the failure, and never as a tombstone', async () => {
  const { own, call } = await started({ topics: [{ name: 'orders', partitions: 2 }, 'dead'] });
  await own.produce('orders', { partition: 0, key: 'k', value: 'shared', headers: { trace: '1' } });
  const ofShareGroup = (offset: string) => ({
    value: null,
    headers: { '__dlq.errors.topic': 'orders', '__dlq.errors.partition': '0', '__dlq.errors.offset': offset },
  });
  await own.produce('dead', [
    {
      value: 'spring',
      headers: {
        'kafka_dlt-original-topic': 'orders',
        'kafka_dlt-original-partition': Buffer.from([0, 0, 0, 1]),
        trace: '2',
      },
    },
    { value: 'connect', headers: { '__connect.errors.topic': 'orders', '__connect.errors.partition': '1' } },
    ofShareGroup('0'),
    ofShareGroup('99'),
    { value: 'a', headers: { '__connect.errors.topic': 'typo' } },
    { value: 'b' },
  ]);
  const plan = await call('planSendBack', { topic: 'dead' });
  expect(plan.sent).toEqual([['orders', 3]]);
  expect(plan.skipped.map(([reason]) => reason).join()).toMatch(/original is deleted.*typo.*no header names/);
  expect(await own.records('orders')).toHaveLength(1);
  await own.produce('dead', { value: 'later', headers: { '__connect.errors.topic': 'orders' } });
  expect(await call('sendBack', { topic: 'dead', rest: plan.ranges })).toMatchObject({ sent: plan.sent });
  const { out } = await commandsFor(own.bootstrapServers).run('consume orders --format %p,%v,%h\\n');
  expect(out.trim().split('\n').sort()).toEqual([
    '0,shared,trace=1',
    '0,shared,trace=1',
    '1,connect,',
    '1,spring,trace=2',
  ]);
  expect(
    await call('planSendBack', { topic: 'dead', places: [{ partition: 0, offset: 1 }], again: true }),
  ).toMatchObject({
    sent: [['orders', 1]],
    skipped: [],
  });
});

test('no console sends a dead letter back twice unless it is asked to, also at the same moment', async () => {
  const { own, call, change } = await started({ topics: ['orders', 'dead'] });
  await own.produce('dead', ['a', 'b', 'c'].map(letter));
  const selected = { topic: 'dead', places: [{ partition: 0, offset: 1 }] };
  await Promise.all([call('sendBack', selected), call('sendBack', selected)]);
  const other = await consoleFor(own.bootstrapServers);
  const expected = { sent: [['orders', 2]], repeats: [['sent back before', 1]] };
  expect(await other.call('planSendBack', { topic: 'dead' })).toMatchObject(expected);
  expect(await other.call('sendBack', { topic: 'dead' })).toMatchObject(expected);
  expect(await own.records('orders')).toHaveLength(3);
  expect(await call('sendBack', { ...selected, again: true })).toMatchObject({ sent: [['orders', 1]] });
  await change('planDeleteTopic', { topic: 'dead' });
  await call('createTopic', { topic: 'dead', configs: {} });
  await own.produce('dead', letter('new'));
  expect(await call('planSendBack', { topic: 'dead' })).toMatchObject({ sent: [['orders', 1]], repeats: [] });
});

test('after a failure, the preview tells the delivered dead letters from the doubtful ones', async () => {
  const own = await broker({ topics: ['dead', 'orders'] });
  const { call } = await consoleFor(own.bootstrapServers);
  await own.produce('dead', letter('a'));
  await call('sendBack', { topic: 'dead' });
  await own.produce('dead', letter('b'));
  own.addFault({ api: 'Produce', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect((await call('sendBack', { topic: 'dead' })).failure).toContain('1 more record got no confirmation');
  expect(await call('planSendBack', { topic: 'dead' })).toMatchObject({
    sent: [],
    repeats: [
      ['sent back before', 1],
      [expect.stringContaining('may have sent them'), 1],
    ],
  });
});

test('a user without rights on the notes sends dead letters only after a confirmation', async () => {
  const own = await broker({
    security: true,
    topics: ['orders', 'dead'],
    users: { operator: 'word' },
    acls: ['orders', 'dead'].map((topic) => ({ principal: 'operator', operations: ['Read', 'Write'], topic })),
  });
  await own.produce('dead', letter('a'));
  const { call } = await signedIn(await own.openConsole(), 'operator', 'word');
  expect(await call('sendBack', { topic: 'dead' })).toMatchObject({
    sent: [],
    repeats: [[expect.stringMatching(/is unknown.*_ottla_sent_back/), 1]],
  });
  expect(await call('sendBack', { topic: 'dead', again: true })).toMatchObject({ sent: [['orders', 1]] });
});

test('dead letters of Kafka Streams and Quarkus go back, others go to a chosen topic, and the list has their reasons', async () => {
  const { own, call } = await started({ topics: ['orders', 'retries', 'dead'] });
  const exception = 'java.lang.IllegalStateException';
  await own.produce('dead', [
    {
      value: 'streams',
      headers: {
        '__streams.errors.topic': 'orders',
        '__streams.errors.exception': exception,
        '__streams.errors.message': 'no stock',
      },
    },
    { value: 'quarkus', headers: { 'dead-letter-topic': 'orders', 'dead-letter-reason': 'refused', trace: '1' } },
    { value: 'own', headers: { error: 'timeout' } },
  ]);
  const { rows } = await call('records', { topic: 'dead', order: 'oldest', limit: 10 });
  expect(rows.map(({ reason }) => reason)).toEqual(['IllegalStateException: no stock', 'refused', 'timeout']);
  expect((await call('planSendBack', { topic: 'dead', to: 'typo' })).skipped).toEqual([
    [expect.stringContaining('typo'), 1],
  ]);
  await call('sendBack', { topic: 'dead', to: 'retries' });
  const { run } = commandsFor(own.bootstrapServers);
  expect((await run('consume orders --format %v,%h;')).out).toBe('streams,;quarkus,trace=1;');
  expect((await run('consume retries')).out).toBe('own\n');
  expect((await run('consume dead --columns header:Dead-Letter-Reason,header:error')).out).toMatch(
    /,,\r\n.*,"refused",\r\n.*,,"timeout"\r\n$/,
  );
});

test('a skip copies the skipped records first, and moves no offset if the copy fails', async () => {
  const { own, call, change } = await started({
    records: { orders: ['done', 'a', 'b'.repeat(2_000), 'later'] },
    groups: { billing: { orders: 1 } },
  });
  const skip = { group: 'billing', topic: 'orders', partition: 0, offset: 2 };
  await call('createTopic', { topic: 'small', configs: { 'max.message.bytes': '1000' } });
  await expect(change('planSkip', { ...skip, copyTo: 'small' })).rejects.toThrow('small takes 1000');
  await expect(change('planSkip', { ...skip, offset: 4 })).rejects.toThrow('no uncommitted record');
  await own.createTopics('refusing');
  own.addFault({ api: 'Produce', topic: 'refusing', error: 'INVALID_RECORD' });
  const other = await consoleFor(own.bootstrapServers);
  await expect(other.change('planSkip', { ...skip, copyTo: 'refusing' })).rejects.toThrow('INVALID_RECORD');
  expect(await change('planSkip', { ...skip, copyTo: '' })).toContain('Copied 2 records to orders.DLT.');
  await expect(change('planSkip', { ...skip, copyTo: '' })).rejects.toThrow('no uncommitted record');
  expect(await own.records('orders.DLT')).toHaveLength(2);
  expect(await call('group', { group: 'billing' })).toMatchObject({ partitions: [{ offset: 3, lag: 1 }] });
  expect(await call('planSendBack', { topic: 'orders.DLT' })).toMatchObject({ sent: [['orders', 2]] });
});
