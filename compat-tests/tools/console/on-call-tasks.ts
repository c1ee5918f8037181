/** What somebody on call does: read odd records, search, find the cause of a lag, send dead letters back. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { allSucceeded, commitOffsets, createTopics, Producer, Transactions } from '../../../src/client/index.ts';
import { search, type Task } from './tasks.ts';
import { NARROW, WIDE } from './visitor.ts';

const LONG_NAME = 'company.department.service.events.order-lifecycle.with-a-very-long-name.region-';
const text = (value: string): Buffer => Buffer.from(value);
const payment = (type: string): string =>
  JSON.stringify({
    type: 'record',
    name: 'Refund',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'amount', type },
    ],
  });

export const ON_CALL_TASKS: readonly Task[] = [
  [
    'compares fields, shows them as columns, exports CSV, and refuses a malformed condition',
    async ({ visitor, client }) => {
      allSucceeded(await createTopics(client, [{ name: 'sales', partitions: 3 }]));
      const sales = [50, 150, 250].map((total) => ({
        topic: 'sales',
        key: text(`k${total}`),
        value: text(`{"total":${total},"note":"=1+${total}"}`),
      }));
      await new Producer(client).send(sales);
      await visitor.open('topics/sales');
      await search(visitor, '$.total >');
      await visitor.sees('needs a value');
      await search(visitor, 'key == k150');
      await visitor.page.getByLabel('Partition', { exact: true }).selectOption('murmur2');
      await visitor.sees('Only the partition of the key');
      await visitor.seesOnly('Records', 'k150');
      await visitor.open('topics/sales');
      await search(visitor, '$.total > 100 and not key == k150');
      await visitor.sees('1 found in 3 of 3');
      await visitor.click('Columns');
      await visitor.fill({ Fields: '$.total, $.note' });
      await visitor.submit('$.note');
      await visitor.seesRow('Records', '250', '=1+250');
      await visitor.shoot('columns');
      await visitor.click('Export');
      const [download] = await Promise.all([
        visitor.page.waitForEvent('download'),
        visitor.submit('Exported 1 record.'),
      ]);
      assert.match(readFileSync(await download.path(), 'utf8'), /"k250",250,"'=1\+250"\r\n$/);
    },
  ],
  [
    'reads the headers of dead letters, and sends selected and filtered ones back',
    async ({ visitor, client }) => {
      allSucceeded(await createTopics(client, [{ name: 'sales.DLT', partitions: 1 }]));
      const trace = `Listener failed\n${'\tat shop.Listener.invoke(Listener.java:28)\n'.repeat(12)}Caused by: the total is negative`;
      const headersOf = (at: number) =>
        Object.entries({
          'kafka_dlt-original-topic': text('sales'),
          'kafka_dlt-original-partition': Buffer.from('00000002', 'hex'),
          'kafka_dlt-original-offset': Buffer.from(`000000000001e24${at}`, 'hex'),
          'kafka_dlt-exception-message': text('Listener failed'),
          'kafka_dlt-exception-stacktrace': text(trace),
        }).map(([key, value]) => ({ key, value }));
      const values = [
        Buffer.from('failed in München', 'latin1'),
        text('failed \u202egnp.exe'),
        text('failed again'),
        text('other'),
      ];
      await new Producer(client).send(
        values.map((value, at) => ({ topic: 'sales.DLT', key: null, value, headers: headersOf(at) })),
      );
      await visitor.open('topics/sales.DLT?record=0-0');
      const panel = visitor.page.getByLabel('Record', { exact: true });
      await visitor.sees('München', panel);
      await visitor.sees('123456', panel);
      await visitor.seesRow('Records', '\\u202egnp.exe');
      await visitor.click('Show all of kafka_dlt-exception-stacktrace');
      await visitor.sees('the total is negative');
      await visitor.page.getByLabel('Select 0-3').check();
      await visitor.seesRow('Records', 'other', 'Listener failed');
      await visitor.shoot('dead-letter');
      await visitor.click('Send 1 back');
      await visitor.submit('Sent 1 of 1 record back.');
      await search(visitor, 'value:failed');
      await visitor.sees('3 found');
      await visitor.click('Send back');
      await visitor.seesRow('Preview', 'sales', '3');
      await visitor.shoot('send-back');
      await visitor.submit('Sent 3 of 3 records back.');
      await visitor.click('Send back');
      await visitor.sees('Leaves out 3 records: sent back before.');
      await visitor.shoot('sent-before');
      await visitor.dialog.getByLabel('Send these too').check();
      await visitor.seesRow('Preview', 'sales', '3');
      await visitor.open('topics/sales?partition=2&q=failed');
      await visitor.sees('3 found');
    },
  ],
  [
    'sends dead letters without known headers to a chosen topic',
    async ({ visitor, client }) => {
      allSucceeded(await createTopics(client, [{ name: 'parked' }, { name: 'retries' }]));
      const headers = [{ key: 'error', value: text('the bank timed out') }];
      await new Producer(client).send([{ topic: 'parked', key: null, value: text('payment 7'), headers }]);
      await visitor.open('topics/parked');
      await visitor.click('Treat as dead letters');
      await visitor.seesRow('Records', 'UTC', 'payment 7', 'the bank timed out');
      await visitor.shoot('own-dead-letters');
      await visitor.page.setViewportSize(NARROW);
      const { x = 0, width = 0 } = (await visitor.page.getByLabel('Select 0-0').boundingBox()) ?? {};
      assert.ok(width > 0 && x + width < NARROW.width);
      await visitor.page.setViewportSize(WIDE);
      await visitor.click('Send back');
      await visitor.sees('no header names the original topic');
      await visitor.fill({ 'Topic for records whose headers name none': 'retries' });
      await visitor.seesRow('Preview', 'retries', '1');
      await visitor.shoot('send-to-topic');
      await visitor.submit('Sent 1 of 1 record back.');
      await visitor.open('topics/retries');
      await visitor.seesOnly('Records', 'payment 7');
    },
  ],
  [
    'names a stuck member and an open transaction, opens the record, and skips it',
    async ({ visitor, kafka, client }) => {
      allSucceeded(await createTopics(client, [{ name: 'jobs', partitions: 2 }]));
      const jobs = ['fine', 'poison', 'later'].map((value) => ({
        topic: 'jobs',
        partition: 0,
        key: null,
        value: text(value),
      }));
      await new Producer(client).send(jobs);
      allSucceeded(
        await commitOffsets(
          client,
          'workers',
          [1, 0].map((offset, partition) => ({ topic: 'jobs', partition, offset })),
        ),
      );
      await visitor.open('groups/workers');
      await visitor.sees('The group has no members');
      /** Goes back to the record that fails, as an error handler with endless retries does. */
      const retrying = (one: ReturnType<typeof kafka.consumer>): Promise<void> =>
        one.run({
          autoCommit: false,
          async eachMessage({ topic, partition, message: { offset, value } }) {
            if (String(value) !== 'poison') return;
            await sleep(200);
            one.seek({ topic, partition, offset });
          },
        });
      const consumer = kafka.consumer({ groupId: 'workers', maxWaitTimeInMs: 300, sessionTimeout: 60_000 });
      await consumer.subscribe({ topic: 'jobs' });
      await retrying(consumer);
      const newcomer = kafka.consumer({ groupId: 'newcomers', maxWaitTimeInMs: 300, sessionTimeout: 60_000 });
      await newcomer.subscribe({ topic: 'jobs', fromBeginning: true });
      await retrying(newcomer);
      await visitor.open('');
      await visitor.sees('stuck (1), no commit (1)');
      await visitor.sees('Healthy cluster');
      await visitor.seesFirst('Groups, the worst first', 'Stuck', 'up to 3');
      await visitor.shoot('groups-in-trouble');
      for (const path of ['groups', 'topics/jobs/consumers']) {
        await visitor.open(path);
        await visitor.seesFirst('Groups', 'Stuck', 'No commit');
        await visitor.shoot(`verdicts-${path.slice(0, 5)}`);
      }
      await visitor.open('groups/newcomers');
      await visitor.sees('Nothing is committed in jobs-0, with 3 records');
      await visitor.shoot('no-commit');
      await newcomer.disconnect();
      await visitor.sees('The group has no members');
      await visitor.click('Skip a record');
      await visitor.fill({ Topic: 'jobs', Partition: '0' });
      await visitor.sees('unknown where it began');
      await visitor.fill({ 'Offset at which the group began': '0' });
      await visitor.sees('fine', visitor.dialog.getByLabel('Record to skip'));
      await visitor.dialog.getByLabel('First copy the skipped records').uncheck();
      await visitor.submit('continues at offset 1 of jobs-0');
      await visitor.open('groups/workers');
      await visitor.sees('may be stuck on the record at offset 1');
      await visitor.page.getByRole('link', { name: 'Open the record' }).click();
      await visitor.sees('poison', visitor.page.getByLabel('Record', { exact: true }));
      await visitor.open('groups/workers');
      const transactions = await Transactions.start(client, 'checkout-7', 900_000);
      await new Producer(client, { transactions }).send([
        { topic: 'jobs', partition: 1, key: null, value: text('open') },
      ]);
      await visitor.sees('The transaction checkout-7 is open in jobs-1');
      await visitor.shoot('diagnosis');
      await visitor.click('Skip a record');
      await visitor.sees('Stop its consumers');
      await visitor.sees('poison', visitor.dialog.getByLabel('Record to skip'));
      await visitor.fill({ 'Offset of the record that fails': '2' });
      await visitor.sees('This also skips 1 record before it');
      await visitor.shoot('skip');
      await visitor.fill({ 'Offset of the record that fails': '1' });
      await visitor.seesRow('Uncommitted records', 'poison', 'Skipped');
      await consumer.disconnect();
      await visitor.click('Cancel');
      await visitor.sees('The group has no members');
      await visitor.click('Skip a record');
      await visitor.sees('Records wait in jobs-0 (2 records), jobs-1 (at most 1 record)');
      await visitor.fill({ Topic: 'jobs', Partition: '0' });
      await visitor.seesRow('Uncommitted records', 'poison', 'Skipped');
      await visitor.shoot('skip-stopped');
      await visitor.submit('Copied 1 record to jobs.DLT. The group continues at offset 2 of jobs-0');
      await visitor.open('topics/jobs.DLT');
      await visitor.seesRow('Records', 'poison', 'Skipped for the group workers');
      await visitor.open('groups/workers');
      await visitor.click('Reset jobs-0');
      await visitor.fill({ 'Reset to': { choose: 'The earliest offset' } });
      await visitor.seesOnly('Preview', 'reads 2 again');
      await visitor.submit('Reset 1 offset.');
      await visitor.open('transactions');
      await visitor.click('Abort');
      await visitor.sees('read by newcomers, workers', visitor.dialog);
      await visitor.submit('No open transactions');
    },
  ],
  [
    'shows what a deletion destroys, protects internal topics, and tells long names apart',
    async ({ visitor, client }) => {
      await visitor.open('topics/jobs');
      await visitor.click('Delete');
      await visitor.sees('The group workers reads it', visitor.dialog);
      await visitor.sees(/This deletes \d records/, visitor.dialog);
      await visitor.shoot('delete-topic');
      await visitor.click('Cancel');
      await visitor.open('topics/__consumer_offsets?q=workers');
      await visitor.sees('Internal, protected');
      await visitor.seesRow('Records', 'OffsetCommit');
      await visitor.lacks('Delete', 'Empty', 'Produce', 'Import');
      await visitor.shoot('internal-topic');
      allSucceeded(
        await createTopics(
          client,
          ['east', 'west'].map((end) => ({ name: LONG_NAME + end, partitions: 1 })),
        ),
      );
      await visitor.open('topics');
      await visitor.sees('region-west');
      await visitor.shoot('topics');
    },
  ],
  [
    'follows the schema of a topic, and marks the incompatible field of a refused one',
    async ({ visitor }) => {
      await visitor.open('schemas');
      await visitor.click('New subject');
      await visitor.fill({ Subject: 'sales-value', Schema: payment('double') });
      await visitor.submit('Version 1, schema id');
      await visitor.click('New version');
      await visitor.fill({ Schema: payment('string') });
      await visitor.submit('incompatible with version 1');
      await visitor.sees('"amount"', visitor.dialog.locator('mark'));
      await visitor.shoot('refused-schema');
      await visitor.open('topics/sales');
      await visitor.click('Produce');
      await visitor.fill({ Value: '{"id":7,"amount":1.5}' });
      await visitor.submit('Sent to sales');
      await visitor.seesRow('Records', 'Avro', '1.5');
      await visitor.click('Produce');
      await visitor.fill({ 'Value format': { choose: 'Text' }, Value: 'plain' });
      await visitor.submit('sales-value has a schema');
      await visitor.shoot('produce');
      await visitor.click('Send without the schema');
      await visitor.seesRow('Records', 'plain');
    },
  ],
  [
    'creates the ACLs of a consumer, after warnings about a principal and a name',
    async ({ visitor }) => {
      await visitor.open('access/acls');
      await visitor.click('New ACL');
      await visitor.fill({
        Principal: 'user:bob',
        'Rights of': { choose: 'A consumer' },
        Topic: 'orders-*',
        Group: 'billing',
      });
      await visitor.submit('Create anyway');
      await visitor.sees('write User:bob');
      await visitor.sees('use the prefix orders-');
      await visitor.shoot('new-acl');
      await visitor.fill({ Principal: 'bob', Topic: 'orders-', 'Topic match': { choose: 'Names with this prefix' } });
      await visitor.submit('Created 3 ACLs.');
      await visitor.seesRow('ACLs', 'User:bob', 'Read', 'billing');
    },
  ],
];
