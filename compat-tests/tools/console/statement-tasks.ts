/** Checks that the console's statements are true, and that each action happens once. The tasks advance the broker's clock, so they come last. */
import assert from 'node:assert/strict';
import {
  allSucceeded,
  commitOffsets,
  committedOffsets,
  createTopics,
  describeQuotas,
  partitionOfKey,
  Producer,
  type Client,
  type ProducerRecord,
} from '../../../src/client/index.ts';
import { post } from './served.ts';
import { search, type Task } from './tasks.ts';
import { NARROW, WIDE, type Visitor } from './visitor.ts';

const DAY_MS = 86_400_000;

async function filled(
  client: Client,
  name: string,
  values: readonly string[],
  {
    partitions = 1,
    configs = {},
    ...more
  }: Partial<ProducerRecord> & { partitions?: number; configs?: Record<string, string> } = {},
): Promise<void> {
  allSucceeded(await createTopics(client, [{ name, partitions, configs }]));
  await new Producer(client).send(
    values.map((value) => ({ topic: name, partition: 0, key: null, value: Buffer.from(value), ...more })),
  );
}

const commit = async (client: Client, group: string, topic: string, offset: number): Promise<unknown> =>
  allSucceeded(await commitOffsets(client, group, [{ topic, partition: 0, offset }]));

/** The server handles the next such call, and the page gets an error in place of the response. */
export const loseResponse = (visitor: Visitor, call: string): Promise<unknown> =>
  visitor.page.evaluate(`{
    const send = fetch;
    window.fetch = async (url, options) => {
      const response = await send(url, options);
      if (url !== 'api/${call}') return response;
      window.fetch = send;
      throw new TypeError('the connection was lost');
    };
  }; 0`);

const edit = async (visitor: Visitor, path: string, config: string, value: string): Promise<void> => {
  await visitor.open(`${path}?q=${config}`);
  await visitor.click(`Edit ${config}`);
  await visitor.fill({ Value: value });
};

const record = (...fields: readonly object[]): string => JSON.stringify({ type: 'record', name: 'Order', fields });

interface Urls {
  readonly console: string;
  readonly registry: string;
}

const accountTasks: readonly Task[] = [
  [
    'counts records and not markers, shows a partition without a commit as not begun, and resets it too',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'partly', ['read'], { partitions: 2 });
      await commit(client, 'partial', 'partly', 1);
      const producer = kafka.producer({ transactionalId: 'counted' });
      await producer.connect();
      for (const value of ['a', 'b', 'c']) {
        const transaction = await producer.transaction();
        await transaction.send({ topic: 'partly', messages: [{ partition: 1, value }] });
        await transaction.commit();
      }
      await producer.disconnect();
      await visitor.open('groups/partial');
      await visitor.sees('has not begun partly-1, with 3 records');
      await visitor.seesRow('Partitions', 'partly-1', 'Not begun');
      await visitor.shoot('not-begun');
      await visitor.open('topics/partly');
      await visitor.sees('4 records', visitor.page.locator('.page-head'));
      await visitor.click('Delete');
      await visitor.sees('This deletes 4 records');
      await visitor.sees('0 members, 3 unread');
      await visitor.open('groups/partial');
      await visitor.click('Reset offsets');
      await visitor.fill({ 'Reset to': { choose: 'The latest offset' } });
      await visitor.seesRow('Preview', 'partly-1', 'skips 3');
      await visitor.submit('Reset 2 offsets.');
    },
  ],
  [
    'says what the next retention check deletes and when the rest goes, also for sizes, policies and defaults',
    async ({ visitor, client }) => {
      await filled(client, 'fresh', ['a', 'b', 'c'], { key: Buffer.from('same') });
      await filled(client, 'elderly', ['a', 'b'], { timestampMs: Date.now() - 5 * DAY_MS });
      for (const [path, config, value, effect] of [
        ['topics/fresh/configs', 'retention.ms', '60000', 'within 5 min, deletes at most 3 records of fresh'],
        ['topics/fresh/configs', 'retention.ms', '3600000', /deletes none of the records of fresh\. They expire by 20/],
        ['topics/fresh/configs', 'retention.bytes', '0', 'deletes at most 3 records of fresh'],
        ['topics/fresh/configs', 'cleanup.policy', 'compact', 'Compaction will delete 2 records of fresh'],
        ['brokers/1', 'log.retention.ms', String(4 * DAY_MS), 'deletes 2 records of elderly'],
      ] as const) {
        await edit(visitor, path, config, value);
        await visitor.sees(effect, visitor.dialog);
        await visitor.click('Cancel');
      }
    },
  ],
  [
    'shifts a group once, although the response is lost',
    async ({ visitor, client }) => {
      await commit(client, 'shifting', 'fresh', 0);
      await visitor.open('groups/shifting');
      await visitor.click('Reset offsets');
      await visitor.fill({ 'Reset to': { choose: 'A distance from the current offset' }, Distance: '1' });
      await visitor.seesOnly('Preview', 'skips 1');
      await loseResponse(visitor, 'confirm');
      await visitor.submit('The change may have been made');
      await visitor.submit('Reset 1 offset.');
      assert.equal((await committedOffsets(client, ['shifting']))[0]?.offsets[0]?.offset, 1);
    },
  ],
];

const recordTasks: readonly Task[] = [
  [
    'sends a record with a changed key to the partition of that key, and no header without a name',
    async ({ visitor, client }) => {
      const wanted = partitionOfKey(Buffer.from('changed'), 8);
      const partition = (wanted + 1) % 8;
      await filled(client, 'rekeyed', ['a'], { partitions: 8, partition, key: Buffer.from('first') });
      await visitor.open(`topics/rekeyed?record=${partition}-0`);
      await visitor.click('Send again');
      await visitor.click('Add a header');
      await visitor.fill({ Key: 'changed', 'Header name': ' ', 'Header value': 'a' });
      await visitor.submit('A header has no name');
      await visitor.click('Remove the header');
      await visitor.submit(`partition ${wanted}, offset 0.`);
    },
  ],
  [
    'sends back what matches a search that was only typed, past a letter that is too large',
    async ({ visitor, client }) => {
      await filled(client, 'small', [], { configs: { 'max.message.bytes': '1000' } });
      const headers = [{ key: 'dead-letter-topic', value: Buffer.from('small') }];
      await filled(client, 'small.DLT', [`wanted ${'x'.repeat(2_000)}`, 'wanted next', 'other'], { headers });
      await visitor.open('topics/small.DLT');
      await visitor.seesRow('Records', 'other');
      await visitor.page.getByLabel('Search records').fill('wanted');
      await visitor.click('Send back');
      await visitor.sees('Leaves out 1 record: larger than max.message.bytes of small');
      await visitor.submit('Sent 1 of 1 record back.');
      await visitor.open('topics/small');
      await visitor.seesOnly('Records', 'wanted next');
    },
  ],
  [
    'offers no Empty for a compacted topic',
    async ({ visitor, client }) => {
      await filled(client, 'compacted', [], { configs: { 'cleanup.policy': 'compact' } });
      await visitor.open('topics/compacted');
      await visitor.page.getByRole('button', { name: 'Delete' }).waitFor();
      assert.equal(await visitor.page.getByRole('button', { name: 'Empty' }).count(), 0);
    },
  ],
  [
    'calls an export complete although a record is not JSON',
    async ({ visitor, client }) => {
      await filled(client, 'mixed', ['{"total":200}', 'plain text']);
      await visitor.open('topics/mixed');
      await search(visitor, '$.total > 100');
      await visitor.sees('1 found');
      await visitor.click('Export');
      const [download] = await Promise.all([
        visitor.page.waitForEvent('download'),
        visitor.submit('Exported 1 record. The search leaves out records without fields'),
      ]);
      assert.equal(download.suggestedFilename(), 'mixed.jsonl');
    },
  ],
  [
    'shows the checkbox of Skip and a long title at 390 px',
    async ({ visitor, client }) => {
      const topic = `company.department.service.${'order-lifecycle.'.repeat(6)}events`;
      await filled(client, topic, ['poison']);
      await commit(client, 'narrow', topic, 0);
      await visitor.page.setViewportSize(NARROW);
      await visitor.open(`topics/${topic}`);
      await visitor.sees('1 record');
      const title = await visitor.page.locator('h1').boundingBox();
      assert.ok(
        title !== null && title.width > 0.8 * NARROW.width && title.x + title.width <= NARROW.width,
        JSON.stringify(title),
      );
      assert.ok(title.height < 120, JSON.stringify(title));
      await visitor.shoot('long-title');
      await visitor.page.setViewportSize(NARROW);
      await visitor.open('groups/narrow');
      await visitor.click('Skip a record');
      await visitor.sees('will be copied');
      const box = await visitor.dialog.getByLabel('First copy the skipped records').boundingBox();
      assert.ok(box !== null && box.width >= 12 && box.x > 0 && box.x + box.width < NARROW.width, JSON.stringify(box));
      assert.equal(
        await visitor.page.evaluate(
          '(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.querySelector("dialog"))',
        ),
        0,
      );
      await visitor.shoot('narrow-skip');
      await visitor.page.setViewportSize(WIDE);
    },
  ],
];

const groupTasks: readonly Task[] = [
  [
    'calls two restarts no rebalance loop, and names the transaction that holds an offset of the group',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'restarts', ['a']);
      await commit(client, 'restarting', 'restarts', 0);
      const producer = kafka.producer({ transactionalId: 'holder-7', transactionTimeout: 900_000 });
      await producer.connect();
      await visitor.open('groups/restarting');
      const diagnosed = (): Promise<unknown> => visitor.page.waitForResponse('**/api/diagnosis');
      const start = async (): Promise<ReturnType<typeof kafka.consumer>> => {
        await visitor.sees('The group has no members');
        const started = kafka.consumer({ groupId: 'restarting', maxWaitTimeInMs: 100, sessionTimeout: 60_000 });
        await started.subscribe({ topic: 'restarts' });
        await started.run({ autoCommit: false, eachMessage: async () => {} });
        await visitor.page.getByText('The group has no members').waitFor({ state: 'detached' });
        return started;
      };
      await (await start()).disconnect();
      await (await start()).disconnect();
      const consumer = await start();
      await diagnosed();
      assert.doesNotMatch(await visitor.page.locator('main').innerText(), /Rebalance loop/);
      const transaction = await producer.transaction();
      await transaction.sendOffsets({
        consumerGroupId: 'restarting',
        topics: [{ topic: 'restarts', partitions: [{ partition: 0, offset: '1' }] }],
      });
      await visitor.sees('The open transaction holder-7 holds an offset of the group');
      await transaction.abort();
      await Promise.all([producer.disconnect(), consumer.disconnect()]);
    },
  ],
];

const accessTasks = (urls: Urls): Task[] => [
  [
    'opens the ACLs of al without those of alice, and saves a quota without the space after its user',
    async ({ visitor, client }) => {
      const acl = {
        host: '*',
        resourceType: 'Topic',
        resourceName: 'fresh',
        pattern: 'literal',
        operation: 'Read',
        permission: 'allow',
      };
      await post(`${urls.console}/api/setUser`, { name: 'al', mechanism: 'SCRAM-SHA-256', password: 'secret' });
      await post(`${urls.console}/api/createAcls`, {
        acls: ['User:al', 'User:alice'].map((principal) => ({ ...acl, principal })),
      });
      await visitor.open('access/users');
      await visitor.page.getByRole('link', { name: 'al', exact: true }).click();
      await visitor.seesOnly('ACLs', 'User:al');
      await visitor.click('Only User:al and User:*');
      await visitor.seesRow('ACLs', 'User:alice');
      await visitor.open('access/quotas');
      await visitor.click('New quota');
      await visitor.fill({ User: 'alice ', Limit: '2048' });
      await visitor.submit('Saved the quota.');
      assert.deepEqual(
        (await describeQuotas(client)).map(({ entity }) => entity['user']),
        ['alice'],
      );
    },
  ],
  [
    'lists a subject of a context, and names the version that FULL_TRANSITIVE refuses',
    async ({ visitor }) => {
      const subject = ':.team:orders-value';
      const id = { name: 'id', type: 'long' };
      const register = (text: string): Promise<unknown> =>
        post(`${urls.registry}/subjects/${subject}/versions`, { schema: text });
      await register(record(id));
      await post(`${urls.console}/api/setCompatibility`, { subject, level: 'FULL_TRANSITIVE' });
      await register(record({ ...id, default: 0 }));
      await visitor.open('schemas');
      await visitor.page.getByRole('link', { name: subject }).click();
      await visitor.sees('Version 2, schema id');
      await visitor.click('New version');
      await visitor.fill({ Schema: record() });
      await visitor.submit('incompatible with version 1');
    },
  ],
];

const controlTasks = (urls: Urls): Task[] => [
  [
    'reports no reordered write for a send that was refused as too large',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'refusals', []);
      await post(`${urls.console}/api/addFault`, {
        rule: { api: 'Produce', topic: 'refusals', error: 'MESSAGE_TOO_LARGE', times: 1 },
      });
      const producer = kafka.producer();
      await producer.connect();
      const send = (value: string): Promise<unknown> => producer.send({ topic: 'refusals', messages: [{ value }] });
      await assert.rejects(send('first'));
      await send('second');
      await send('first');
      await producer.disconnect();
      const [response] = await Promise.all([visitor.page.waitForResponse('**/api/findings'), visitor.open('control')]);
      assert.doesNotMatch(await response.text(), /reordered-write/);
    },
  ],
  [
    'searches all topics for the record that went to the wrong one',
    async ({ visitor, client }) => {
      await filled(client, 'parcels', ['parcel-16']);
      await filled(client, 'parcles', ['parcel-17']);
      await visitor.open('search');
      await visitor.page.getByRole('searchbox').fill('parcel-17');
      await visitor.page.keyboard.press('Enter');
      await visitor.sees(/1 record in \d+ topics/);
      await visitor.seesRow('Records', 'parcles', 'parcel-17');
      await visitor.checkPage();
      await visitor.shoot('search-all');
      await visitor.page.getByRole('link', { name: 'parcles' }).click();
      await visitor.seesRow('Records', 'parcel-17');
    },
  ],
  [
    'advances the clock once after a double click or a lost response, and refuses 999,999,999 days',
    async ({ visitor }) => {
      const main = visitor.page.locator('main');
      const button = main.getByRole('button', { name: 'Advance' });
      const aheadDays = async (): Promise<number> =>
        (await post<{ aheadMs: number }>(`${urls.console}/api/control`, {})).aheadMs / DAY_MS;
      await visitor.open('control');
      await visitor.fill({ Duration: '999999999 days' }, main);
      await button.click();
      await visitor.sees('beyond the year 9999');
      await visitor.fill({ Duration: '10 days' }, main);
      await button.click();
      await visitor.sees('Advanced the clock by 10 days.');
      // The second click of a double click, which comes after the response to the first.
      await visitor.page.mouse.down({ clickCount: 2 });
      await visitor.page.mouse.up({ clickCount: 2 });
      await visitor.fill({ Duration: '1 day' }, main);
      await loseResponse(visitor, 'advanceClock');
      await button.click();
      await visitor.sees('does not answer');
      await button.click();
      await visitor.sees('Advanced the clock by 1 day.');
      assert.equal(await aheadDays(), 11);
    },
  ],
  [
    'keeps a record that is produced after the clock was advanced',
    async ({ visitor }) => {
      await visitor.open('topics/refusals');
      await visitor.click('Produce');
      await visitor.fill({ Value: 'after the advance' });
      await visitor.submit('Sent to refusals');
      await post(`${urls.console}/api/advanceClock`, { duration: '10 min' });
      await visitor.page.reload();
      await visitor.seesOnly('Records', 'after the advance');
    },
  ],
];

export const statementTasks = (urls: Urls): Task[] => [
  ...accountTasks,
  ...recordTasks,
  ...groupTasks,
  ...accessTasks(urls),
  ...controlTasks(urls),
];
