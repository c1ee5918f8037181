/** What only the console of Ottla shows, and the checks of the page itself. They follow the tasks of every cluster. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { allSucceeded, createTopics, deleteTopics, Producer } from '../../../src/client/index.ts';
import { post } from './served.ts';
import { groupPath, MARKUP, type Task } from './tasks.ts';
import { NARROW, WIDE } from './visitor.ts';

const PAGES = [
  '',
  'topics',
  'topics/orders?record=1-30',
  'topics/orders/partitions',
  'topics/orders/configs',
  'groups',
  groupPath,
  `${groupPath}/rebalances`,
  'transactions',
  'schemas/payments?compare=1',
  'clients',
  'access/acls',
  'control',
];
const DIALOGS = [
  ['topics/orders', 'Produce'],
  [groupPath, 'Reset offsets'],
  ['access/acls', 'New ACL'],
] as const;

export const OTTLA_TASKS: readonly Task[] = [
  [
    'explains the rebalances of a group',
    async ({ visitor }) => {
      await visitor.open(`${groupPath}/rebalances`);
      await visitor.sees(/^Member <img.* joined$/);
      await visitor.sees(/^Member <img.* left$/);
    },
  ],
  [
    'adds a fault, shows it in the requests and as the last error of the client, and advances the clock',
    async ({ visitor, kafka }) => {
      await visitor.open('control?errors=1&q=Produce');
      await visitor.click('New fault');
      await visitor.submit('Choose an error, a delay, or to close the connection.');
      await visitor.fill({ API: 'produce', 'Answer with the error': 'message_too_large', Delay: '5' });
      await visitor.submit('Added the fault.');
      const producer = kafka.producer();
      await producer.connect();
      await assert.rejects(producer.send({ topic: 'orders', messages: [{ value: 'a' }] }));
      await visitor.seesRow('Requests', MARKUP, 'MESSAGE_TOO_LARGE');
      await visitor.click('Remove the fault');
      await visitor.sees('No faults are active');
      await visitor.click('New fault');
      await visitor.fill({ API: 'InitProducerId', 'Close the connection': { choose: 'Before handling' }, Times: '1' });
      await visitor.submit('Added the fault.');
      const idempotent = kafka.producer({ idempotent: true });
      await assert.rejects(idempotent.connect(), /Closed connection/);
      await idempotent.disconnect();
      await visitor.seesRow('Requests', MARKUP, /closed/i);
      await visitor.click('Advance');
      await visitor.sees('1 h ahead');
      await visitor.open('clients');
      await visitor.seesRow('Clients', MARKUP, 'CONNECTION_CLOSED');
      await visitor.sees(/MESSAGE_TOO_LARGE .*: a fault of the test/);
      await producer.disconnect();
    },
  ],
  [
    'works with the keyboard alone',
    async ({ visitor }) => {
      const { keyboard } = visitor.page;
      await keyboard.press('Control+k');
      await keyboard.type('orders');
      await visitor.sees('orders', visitor.dialog);
      await keyboard.press('Enter');
      await visitor.seesFirst('Records', 'Protobuf', 'Avro');
      await keyboard.press('/');
      await keyboard.press('ArrowDown');
      await keyboard.press('Enter');
      await visitor.sees('Partition 1, offset 32');
      await keyboard.press('ArrowDown');
      await visitor.sees('Partition 1, offset 31');
      await keyboard.press('Escape');
      await visitor.page.getByLabel('Record', { exact: true }).waitFor({ state: 'detached' });
    },
  ],
];

/**
 * @param control the URL of the control API
 * @param running the ids of the brokers that run
 */
export const accidentsTask = (control: string, running: readonly number[]): Task => [
  'a live tail outlasts the loss of all brokers and the deletion of its topic',
  async ({ visitor, client }) => {
    const topic = 'fleeting';
    const send = (text: string) => new Producer(client).send([{ topic, key: null, value: Buffer.from(text) }]);
    allSucceeded(await createTopics(client, [{ name: topic, replicationFactor: 1 }]));
    await send('before');
    await visitor.open(`topics/${topic}?live=1`);
    await visitor.seesOnly('Records', 'before');
    for (const nodeId of running) await post(`${control}/broker/kill`, { nodeId });
    await visitor.sees('No broker answers.');
    for (const nodeId of running) await post(`${control}/broker/restart`, { nodeId });
    await send('after');
    await visitor.seesFirst('Records', 'after', 'before');
    allSucceeded(await deleteTopics(client, [topic]));
    await visitor.sees('UNKNOWN_TOPIC_OR_PARTITION');
    allSucceeded(await createTopics(client, [{ name: topic, replicationFactor: 1 }]));
    await send('anew');
    await visitor.seesOnly('Records', 'anew');
  },
];

/** @param control the URL of the control API */
export const compactionTask = (control: string): Task => [
  'a search and an export find the keys that are compacted between two of their steps',
  async ({ visitor, client }) => {
    const topic = 'stock';
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': '60000' };
    allSucceeded(await createTopics(client, [{ name: topic, partitions: 1, configs }]));
    const producer = new Producer(client);
    const send = (item: number, text: string) =>
      producer.send([{ topic, key: Buffer.from(`item-${item}`), value: Buffer.from(text) }]);
    const replace = async (item: number): Promise<void> => {
      await send(item, 'sold out');
      await post(`${control}/clock/advance`, { duration: '2 min' });
    };
    // More records than one page of a search has, and than one step of an export.
    for (let item = 0; item < 60; item++) await send(item, 'x'.repeat(100_000));
    await visitor.open(`topics/${topic}?q=key:item`);
    await visitor.sees('50 found');
    await replace(0);
    await visitor.click('Continue');
    await visitor.seesRow('Records', 'item-0', 'sold out');
    let steps = 0;
    await visitor.page.route('**/api/exportRecords', async (route) => {
      if (++steps === 2) await replace(59);
      await route.continue();
    });
    await visitor.click('Export');
    const [download] = await Promise.all([
      visitor.page.waitForEvent('download'),
      visitor.submit('Exported 60 records.'),
    ]);
    assert.match(readFileSync(await download.path(), 'utf8').slice(-300), /"item-59".*"sold out"/);
    await visitor.page.unrouteAll();
  },
];

const OVERFLOWS = '[...document.querySelectorAll("html, main")].some((each) => each.scrollWidth > each.clientWidth)';
const LOOKS = [
  [WIDE, 'light'],
  [NARROW, 'dark'],
] as const;

/** @param isLong whether axe checks each page in both looks; otherwise the looks take turns */
export const accessibilityTask = (isLong: boolean): Task => [
  'axe finds nothing serious, wide and light or narrow and dark, and no page scrolls sideways',
  async ({ visitor }) => {
    const { page } = visitor;
    for (const [at, [path, button]] of [...PAGES.map((path) => [path] as const), ...DIALOGS].entries()) {
      await visitor.open(path);
      if (button !== undefined) await visitor.click(button);
      await page.locator('main .card').first().waitFor();
      await page.locator('.skeleton').first().waitFor({ state: 'detached' });
      for (const look of at % 2 === 0 ? LOOKS : LOOKS.toReversed()) {
        await page.setViewportSize(look[0]);
        await page.emulateMedia({ colorScheme: look[1] });
        if (isLong || look === LOOKS[at % 2]) await visitor.checkAccessibility();
        assert.equal(await page.evaluate(OVERFLOWS), false, path);
      }
      await visitor.checkPage();
    }
  },
];
