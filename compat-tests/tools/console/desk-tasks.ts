/** Tasks of a developer: finding a record, and finding out why a consumer makes no progress. The last task advances the broker's clock. */
import assert from 'node:assert/strict';
import type { Kafka } from 'kafkajs';
import {
  allSucceeded,
  commitOffsets,
  createTopics,
  offsetsAt,
  Producer,
  type Client,
  type ProducerRecord,
} from '../../../src/client/index.ts';
import { chooseFile, exportOf, importInto } from './schema-tasks.ts';
import { post } from './served.ts';
import { loseResponse } from './statement-tasks.ts';
import { search, type Task } from './tasks.ts';

const create = async (client: Client, name: string, partitions = 1, configs = {}): Promise<unknown> =>
  allSucceeded(await createTopics(client, [{ name, partitions, configs }]));

const write = (client: Client, topic: string, ...records: readonly Partial<ProducerRecord>[]): Promise<unknown> =>
  new Producer(client).send(records.map((each) => ({ topic, key: null, value: Buffer.from('tea'), ...each })));

function long(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

/** Resolves when a new member of the group hangs in its first record. The result ends it. */
async function hang(kafka: Kafka, topic: string, sessionTimeout: number): Promise<() => Promise<void>> {
  const consumer = kafka.consumer({ groupId: topic, sessionTimeout, heartbeatInterval: 500, maxWaitTimeInMs: 50 });
  const began = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage: () => (began.resolve(), ended.promise) });
  await began.promise;
  return () => (ended.resolve(), consumer.disconnect());
}

export function deskTasks(consoleUrl: string): Task[] {
  const call = (name: string, input: object): Promise<unknown> => post(`${consoleUrl}/api/${name}`, input);
  const register = (subject: string, ...fields: readonly object[]): Promise<unknown> => {
    const text = JSON.stringify({ type: 'record', name: 'Row', fields });
    return call('registerSchema', { subject, type: 'AVRO', text, references: [] });
  };
  return [
    [
      'Clients names the rule that refused a write',
      async ({ visitor, kafka, client }) => {
        await create(client, 'invoices', 1, { 'max.message.bytes': '2000' });
        const producer = kafka.producer();
        await producer.connect();
        await assert.rejects(producer.send({ topic: 'invoices', messages: [{ value: 'x'.repeat(5_000) }] }));
        await producer.disconnect();
        await visitor.open('clients');
        await visitor.sees(/Produce for invoices: MESSAGE_TOO_LARGE .* max.message.bytes is 2000/);
        await visitor.checkAccessibility();
        await visitor.shoot('clients-refused');
      },
    ],
    [
      'finds a Long key as it is shown, and exports it completely',
      async ({ visitor, client }) => {
        const topic = 'payments.of-the-european-region.settled.v2';
        await create(client, topic, 6);
        const keys = [4711n, 20_000_000n].map((key) => ({ key: long(key), value: Buffer.from(`paid ${key % 7n}`) }));
        await write(client, topic, ...keys);
        assert.equal((await exportOf(visitor, topic)).trim().split('\n').length, 2);
        await visitor.sees('Exported 2 records.');
        for (const words of ['4711', 'key == 20000000']) {
          await search(visitor, words);
          await visitor.seesOnly('Records', words.split(' ').at(-1) ?? '');
        }
        await visitor.open('search?q=4711');
        await visitor.sees(topic);
        const cell = visitor.page.locator('td', { hasText: topic });
        assert.ok(
          await cell.evaluate((td: { scrollWidth: number; clientWidth: number }) => td.scrollWidth <= td.clientWidth),
        );
      },
    ],
    [
      'finds an Avro key, whose partition does not follow from its text',
      async ({ visitor, client }) => {
        await create(client, 'customers', 12);
        await call('registerSchema', { subject: 'customers-key', type: 'AVRO', text: '"string"', references: [] });
        const key = { json: '"ada"', schema: 'customers-key' };
        await call('produce', { topic: 'customers', key, value: null, headers: [] });
        await visitor.open(`topics/customers?q=${encodeURIComponent('key == ada')}&partition=murmur2`);
        await visitor.seesOnly('Records', 'ada');
        await visitor.sees('All partitions are read');
      },
    ],
    [
      'Live shows a whole burst, and Export stops at its pause also in a new partition',
      async ({ visitor, kafka, client }) => {
        await create(client, 'burst');
        await write(client, 'burst', {});
        await visitor.open('topics/burst?q=tea&live=1');
        await visitor.sees('1 found');
        await write(client, 'burst', ...Array.from({ length: 700 }, () => ({})));
        await visitor.sees('701 found');
        await visitor.click('Live');
        await visitor.page.getByRole('button', { name: 'Live', pressed: false }).waitFor();
        const admin = kafka.admin();
        await admin.createPartitions({ topicPartitions: [{ topic: 'burst', count: 2 }] });
        await admin.disconnect();
        await call('produce', { topic: 'burst', partition: 1, key: null, value: { text: 'late tea' }, headers: [] });
        await visitor.click('Export');
        await visitor.submit('Exported 701 records.');
      },
    ],
    [
      "Import encodes records of an earlier version with the target's schema, and sends nothing twice after a lost response",
      async ({ visitor, client }) => {
        const cups = { name: 'cups', type: 'int' };
        for (const topic of ['old', 'new']) await create(client, topic);
        await register('old-value', cups);
        await register('new-value', cups, { name: 'size', type: 'string', default: 'small' });
        const value = { json: '{"cups": 2}', schema: 'old-value' };
        await call('produce', { topic: 'old', key: null, value, headers: [] });
        const file = await exportOf(visitor, 'old');
        await importInto(visitor, 'new', file, /choose "Encode with the topic's"/);
        await visitor.fill({ 'Records with a schema': { choose: "Encode with the topic's" } });
        await visitor.submit('Imported 1 record');
        await visitor.seesRow('Records', 'small');

        await chooseFile(visitor, 'old', file);
        await loseResponse(visitor, 'importStep');
        await visitor.submit('may have arrived: look at the topic');
        assert.ok(await visitor.dialog.locator('form > .actions > button').last().isDisabled());
        assert.deepEqual(await offsetsAt(client, [{ topic: 'old', partition: 0 }], 'latest', undefined), [2]);
      },
    ],
    [
      'a retention is typed and shown as a duration',
      async ({ visitor }) => {
        await visitor.open('topics');
        await visitor.click('New topic');
        await visitor.fill({ Name: 'brief', Retention: '36 hours' });
        await visitor.submit('Created brief.');
        await visitor.open('topics/brief/configs?q=retention.ms');
        await visitor.seesRow('Configs', '129600000', '1.5 d');
        await visitor.click('Edit retention.ms');
        assert.equal(await visitor.dialog.getByLabel('Value').inputValue(), '36 h');
        await visitor.fill({ Value: '3 days' });
        await visitor.submit('Changed retention.ms.');
        await visitor.seesRow('Configs', '259200000', '3 d');
      },
    ],
    [
      'Reset reads a range of partitions, and says what is wrong with other text',
      async ({ visitor, client }) => {
        await create(client, 'shifts', 4);
        allSucceeded(await commitOffsets(client, 'planner', [{ topic: 'shifts', partition: 0, offset: 0 }]));
        await visitor.open('groups/planner');
        await visitor.click('Reset offsets');
        await visitor.fill({ Topic: 'shifts', Partitions: 'first' });
        await visitor.sees('Write the partitions as numbers');
        await visitor.fill({ Partitions: '1-3' });
        await visitor.seesRow('Preview', 'shifts-3');
        await visitor.submit('Reset 3 offsets.');
      },
    ],
    [
      'a new group that hangs before its first commit keeps its topic',
      async ({ visitor, kafka, client }) => {
        await create(client, 'cooks');
        await write(client, 'cooks', { timestampMs: Date.now() - 60_000 });
        const end = await hang(kafka, 'cooks', 2_000);
        await visitor.open('groups/cooks');
        await visitor.sees('The group may be stuck before its first commit');
        await visitor.sees('has not begun cooks-0');
        await end();
      },
    ],
    [
      'a member that hangs in one of three partitions gets one cause, which names no record',
      async ({ visitor, kafka, client }) => {
        await create(client, 'bakers', 3);
        const inAll = (timestampMs: number) =>
          write(client, 'bakers', ...[0, 1, 2].map((partition) => ({ partition, timestampMs })));
        await inAll(Date.now() - 3_600_000);
        const end = await hang(kafka, 'bakers', 900_000);
        await call('advanceClock', { duration: '6 min' });
        await inAll(Date.now());
        await visitor.open('groups/bakers');
        await visitor.sees('It stands in bakers-0 at offset 0, bakers-1 at offset 0');
        assert.equal(await visitor.page.locator('.cause').count(), 1);
        assert.equal(await visitor.page.getByText('Open the record').count(), 0);
        await end();
      },
    ],
  ];
}
