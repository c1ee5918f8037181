/** The tasks that the console does with every cluster. Each builds on those before it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Kafka } from 'kafkajs';
import { allSucceeded, commitOffsets, type Client } from '../../../src/client/index.ts';
import type { Visitor } from './visitor.ts';

export const MARKUP = '<img class="injected" src=x onerror=alert(1)>';
export const GROUP = `billing/${MARKUP}?#%`;
export const groupPath = `groups/${encodeURIComponent(GROUP)}`;

export interface Scene {
  readonly visitor: Visitor;
  /** Its client id has markup. */
  readonly kafka: Kafka;
  readonly client: Client;
}

export type Task = readonly [what: string, run: (scene: Scene) => Promise<void>];

const START_MS = Date.UTC(2026, 0, 1);
const LONG = '9007199254740993';
const DECIMAL = '12345678901234567890.12';
const avro = (...more: readonly object[]): string =>
  JSON.stringify({
    type: 'record',
    name: 'Payment',
    doc: MARKUP,
    fields: [
      { name: 'id', type: 'long' },
      { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 22, scale: 2 } },
      ...more,
    ],
  });

async function createTopic(visitor: Visitor, name: string): Promise<void> {
  await visitor.open('topics');
  await visitor.click('New topic');
  await visitor.fill({ Name: name, Partitions: '3', Replicas: '1', Retention: 'Forever' });
  await visitor.submit(`Created ${name}.`);
  await visitor.sees('No records');
}

export async function search(visitor: Visitor, words: string): Promise<void> {
  await visitor.page.getByLabel('Search records').fill(words);
  await visitor.page.keyboard.press('Enter');
}

export const TASKS: readonly Task[] = [
  [
    'creates a topic, and changes a config with the checks of the broker',
    async ({ visitor }) => {
      await createTopic(visitor, 'orders');
      await visitor.open('topics/orders/configs');
      await visitor.seesRow('Configs', 'retention.ms', 'no limit');
      await visitor.click('Edit max.message.bytes');
      await visitor.fill({ Value: MARKUP });
      await visitor.submit(/<img.*INVALID_CONFIG/);
      await visitor.fill({ Value: '2097152' });
      await visitor.submit('Changed max.message.bytes.');
      await visitor.seesRow('Configs', 'max.message.bytes', '2 MiB');
    },
  ],
  [
    'shows the newest records across partitions, pages, and jumps to an offset and a time',
    async ({ visitor, kafka }) => {
      const producer = kafka.producer();
      await producer.connect();
      const messages = Array.from({ length: 90 }, (_, n) => ({
        partition: n % 3,
        timestamp: String(START_MS + n * 1_000),
        key: `key-${n}.`,
        value: `{"n":${n},"name":"order ${n}."}`,
        headers: { trace: `t${n}.` },
      }));
      await producer.send({ topic: 'orders', messages });
      await producer.disconnect();
      await visitor.open('topics/orders');
      await visitor.seesFirst('Records', 'order 89.', 'order 88.', 'order 87.');
      await visitor.click('Load more');
      await visitor.sees('90 records', visitor.page.locator('.more'));
      await visitor.page.getByRole('group', { name: 'Records' }).press('End');
      await visitor.sees('order 0.', visitor.page.locator('tr[aria-rowindex="91"]'));
      await visitor.open('topics/orders?from=offset&at=10&partition=1');
      await visitor.seesFirst('Records', 'order 31.', 'order 34.');
      await visitor.open('topics/orders?from=time&at=0');
      await visitor.page.getByLabel('Time', { exact: true }).fill('2026-01-01T00:00:41');
      await visitor.click('Search');
      await visitor.seesFirst('Records', 'order 41.', 'order 42.');
      await visitor.open('topics/orders/partitions');
      await visitor.seesRow('Partitions', 'leader', '30');
    },
  ],
  [
    'searches by key, value, header and field, with progress, cancel and a link to the result',
    async ({ visitor }) => {
      await visitor.open('topics/orders?q=order');
      await visitor.sees('50 found in');
      // Holds the next step, so that the search lasts.
      await visitor.page.route('**/api/records', () => {});
      await visitor.click('Continue');
      await visitor.page.getByRole('progressbar').waitFor();
      await visitor.click('Cancel');
      await visitor.page.unrouteAll();
      await visitor.click('Continue');
      await visitor.sees('90 found in 90 of 90 offsets');
      for (const [words, found] of [
        ['key:KEY-7.', 7],
        ['value:"order 12."', 12],
        ['header:trace=t33.', 33],
        ['$.n=64', 64],
      ] as const) {
        await search(visitor, words);
        await visitor.seesFirst('Records', `order ${found}.`);
        await visitor.sees('1 found in 90 of 90 offsets');
      }
      await visitor.rows('Records').first().click();
      await visitor.page.reload();
      await visitor.sees('t64.', visitor.page.getByLabel('Record', { exact: true }));
    },
  ],
  [
    'tails records, and marks tombstones, aborted records and what a transaction blocks',
    async ({ visitor, kafka }) => {
      await visitor.open('topics/orders?live=1');
      await visitor.seesFirst('Records', 'order 89.');
      const producer = kafka.producer({ transactionalId: MARKUP, transactionTimeout: 900_000 });
      await producer.connect();
      const undone = await producer.transaction();
      await undone.send({ topic: 'orders', messages: [{ partition: 0, value: 'undone' }] });
      await visitor.seesRow('Records', 'undone', 'Pending');
      await undone.abort();
      await visitor.seesRow('Records', 'undone', 'Aborted');
      const messages = [
        { partition: 0, key: 'gone', value: null },
        { partition: 0, value: Buffer.from([0, 255, 16]) },
      ];
      await (await producer.transaction()).send({ topic: 'orders', messages });
      await visitor.seesRow('Records', 'gone', 'Tombstone', 'Pending');
      await visitor.open('transactions');
      await visitor.sees(MARKUP);
      await visitor.sees(/^2$/, visitor.page.locator('tr', { hasText: 'orders-0' }));
      await visitor.click('Abort');
      await visitor.submit('No open transactions');
      await producer.disconnect();
      await visitor.open('topics/orders?q=is:aborted');
      await visitor.seesRow('Records', 'Aborted', '00 ff 10');
    },
  ],
  [
    'finds a record in a live search when its transaction is aborted',
    async ({ visitor, kafka }) => {
      const producer = kafka.producer({ transactionalId: 'late-abort', transactionTimeout: 900_000 });
      await producer.connect();
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: 'withdrawn' }] });
      await visitor.open('topics');
      await visitor.open('topics/orders?live=1&q=is:aborted');
      await visitor.seesRow('Records', 'undone', 'Aborted');
      await transaction.abort();
      await visitor.seesRow('Records', 'withdrawn', 'Aborted');
      await producer.disconnect();
    },
  ],
  [
    'produces a record with markup in every field, and sends it again',
    async ({ visitor }) => {
      await visitor.open('topics/orders');
      await visitor.click('Produce');
      await visitor.click('Add a header');
      const value = `{"id":${LONG},"note":${JSON.stringify(MARKUP)}}`;
      await visitor.fill({ Partition: '1', Key: MARKUP, Value: value, 'Header name': MARKUP, 'Header value': MARKUP });
      await visitor.submit('partition 1, offset 30.');
      await visitor.open('topics/orders?record=1-30');
      await visitor.sees(LONG, visitor.page.getByLabel('Value', { exact: true }));
      await visitor.sees(MARKUP, visitor.page.locator('dt'));
      await visitor.checkPage();
      await visitor.click('Send again');
      await visitor.fill({ Partition: '2' });
      await visitor.submit('partition 2, offset 30.');
    },
  ],
  [
    'exports records and imports them unchanged, then empties and deletes the copy',
    async ({ visitor }) => {
      const exported = async (): Promise<string> => {
        await visitor.click('Export');
        const [download] = await Promise.all([
          visitor.page.waitForEvent('download'),
          visitor.submit('Exported 92 records.'),
        ]);
        return readFileSync(await download.path(), 'utf8');
      };
      const lines = (text: string): string[] =>
        text
          .replace(/"topic":"\w+"/g, '')
          .split('\n')
          .sort();
      await visitor.open('topics/orders');
      const original = await exported();
      await createTopic(visitor, 'copy');
      await visitor.click('Import');
      await visitor.dialog
        .getByLabel('File')
        .setInputFiles({ name: 'orders.jsonl', mimeType: 'text/plain', buffer: Buffer.from(original) });
      await visitor.submit('Imported 92 records.');
      assert.deepEqual(lines(await exported()), lines(original));
      await visitor.click('Empty');
      await visitor.submit('No records');
      await visitor.click('Delete');
      await visitor.submit('Deleted copy.');
      await visitor.seesOnly('Topics', 'orders');
    },
  ],
  [
    'registers schemas, shows their differences, and keeps Avro and Protobuf numbers exact',
    async ({ visitor }) => {
      const schemas = [
        ['payments', 'Avro', avro(), `{"id":${LONG},"amount":"${DECIMAL}"}`, DECIMAL],
        [MARKUP, 'Protobuf', 'syntax = "proto3"; message Event { int64 id = 1; }', `{"id":"${LONG}"}`, LONG],
      ] as const;
      for (const [subject, type, text, value, exact] of schemas) {
        await visitor.open('schemas');
        await visitor.click('New subject');
        await visitor.fill({ Subject: subject, Type: { choose: type }, Schema: text });
        await visitor.submit('Version 1, schema id');
        await visitor.open('topics/orders');
        await visitor.click('Produce');
        await visitor.fill({
          Partition: '1',
          'Value format': { choose: 'JSON by a schema' },
          'Value subject': subject,
          Value: value,
        });
        await visitor.submit('Sent to orders');
        await visitor.seesRow('Records', type, LONG, exact);
      }
      await visitor.open('schemas/payments');
      await visitor.click('New version');
      await visitor.fill({ Schema: avro({ name: 'currency', type: 'string' }) });
      await visitor.submit('incompatible');
      await visitor.fill({ Schema: avro({ name: 'currency', type: 'string', default: 'EUR' }) });
      await visitor.submit('Version 2, schema id');
      await visitor.page.getByLabel('Compare').selectOption('1');
      await visitor.sees('currency', visitor.page.locator('ins'));
    },
  ],
  [
    'shows the members and lag of a group, and resets its offsets after a preview',
    async ({ visitor, kafka, client }) => {
      // Not with kafkajs: while it restarts a consumer because the coordinator was loading, it drops commits without an error.
      allSucceeded(await commitOffsets(client, GROUP, [{ topic: 'orders', partition: 2, offset: 20 }]));
      const consumer = kafka.consumer({ groupId: GROUP, maxWaitTimeInMs: 300, sessionTimeout: 60_000 });
      await consumer.connect();
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ autoCommit: false, eachMessage: async () => {} });
      await visitor.open(`${groupPath}/members`);
      await visitor.seesRow('Members', MARKUP, 'orders: 0–2');
      await consumer.disconnect();
      await visitor.open(groupPath);
      await visitor.sees('0 members');
      await visitor.sees(/^11$/, visitor.rows('Partitions').filter({ hasText: 'orders-2' }));
      await visitor.click('Reset offsets');
      await visitor.fill({ 'Reset to': { choose: 'An offset' }, Offset: '5' });
      await visitor.seesRow('Preview', 'orders-2', 'reads 15 again');
      await visitor.submit('Reset 3 offsets.');
      await visitor.open('groups');
      await visitor.seesRow('Groups', MARKUP, 'No members', 'classic', 'Empty', '79');
      await visitor.open('');
      await visitor.sees('79', visitor.page.locator('.legend'));
    },
  ],
  [
    'says that a new password does not replace one of PLAIN',
    async ({ visitor }) => {
      await visitor.open('access/users');
      await visitor.click('New user');
      assert.match(await visitor.dialog.innerText(), /PLAIN password .* keeps working/);
    },
  ],
  [
    'creates and deletes a user, an ACL and a quota',
    async ({ visitor }) => {
      const USER = MARKUP.replaceAll(' ', '/');
      const things = [
        ['users', 'Users', 'New user', { Name: USER, Password: 'secret' }, 'No users'],
        ['acls', 'ACLs', 'New ACL', { Principal: MARKUP, Name: MARKUP }, 'No ACLs'],
        ['quotas', 'Quotas', 'New quota', { 'Client id': MARKUP, Limit: '2048' }, 'No quotas'],
      ] as const;
      for (const [path, table, button, fields, none] of things) {
        await visitor.open(`access/${path}`);
        await visitor.click(button);
        await visitor.fill(fields);
        if (path === 'acls') await visitor.dialog.getByLabel('Read', { exact: true }).check();
        await visitor.submit(path === 'users' ? USER : MARKUP);
        await visitor.checkPage();
        await visitor.rows(table).getByRole('button', { name: 'Delete' }).click();
        await visitor.submit(none);
      }
    },
  ],
];
