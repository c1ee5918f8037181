/** Checks that each dialog states all effects of its change, and accepts values in the form in which the page shows them. */
import assert from 'node:assert/strict';
import { allSucceeded, deleteTopics } from '../../../src/client/index.ts';
import { bounds, CHANGED, commit, filled, send } from './change-tasks.ts';
import type { Task } from './tasks.ts';
import { NARROW, Visitor, WIDE } from './visitor.ts';

export const DIALOG_TASKS: readonly Task[] = [
  [
    'Abort names the group whose offsets it discards, and shows the preview again after more records',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'ledger', ['old']);
      await commit(client, 'bookkeeper', 'ledger', 0);
      const producer = kafka.producer({ transactionalId: 'booking', transactionTimeout: 900_000 });
      await producer.connect();
      const transaction = await producer.transaction();
      const write = (length: number) =>
        transaction.send({ topic: 'ledger', messages: Array.from({ length }, () => ({ value: 'a' })) });
      await write(7);
      const topics = [{ topic: 'ledger', partitions: [{ partition: 0, offset: '1' }] }];
      await transaction.sendOffsets({ consumerGroupId: 'bookkeeper', topics });
      await visitor.open('transactions');
      await visitor.click('Abort');
      await visitor.sees('This aborts 7 records in ledger-0.');
      await visitor.sees('It holds offsets of the group bookkeeper');
      await write(146);
      await visitor.submit(CHANGED);
      await visitor.sees('aborts 153 records in ledger-0, and all that its producer writes until then');
      await visitor.submit('Aborted booking.');
      await producer.disconnect();
    },
  ],
  [
    'Add partitions and Delete say what a running client does',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'growing', ['a']);
      const consumer = kafka.consumer({ groupId: 'follower', maxWaitTimeInMs: 100 });
      await consumer.subscribe({ topic: 'growing' });
      await consumer.run({ eachMessage: async () => undefined });
      await visitor.open('topics/growing/partitions');
      await visitor.click('Add partitions');
      await visitor.sees(/auto\.offset\.reset=latest.*misses the records.*Running now: follower\./);
      await visitor.click('Cancel');
      await visitor.click('Delete');
      await visitor.sees('A client that still runs can create growing again');
      await consumer.disconnect();
    },
  ],
  [
    'Send back takes the letters of a topic that was created again for new ones',
    async ({ visitor, kafka, client }) => {
      const origin = { topic: 'renewed', partition: '0', offset: '0' };
      const headers = Object.entries(origin).map(([name, text]) => ({
        key: `dead-letter-${name}`,
        value: Buffer.from(text),
      }));
      for (let round = 0; round < 2; round++) {
        await filled(client, 'renewed', ['poison']);
        await filled(client, 'renewed.DLT', []);
        await send(client, 'renewed.DLT', ['poison'], { headers });
        await visitor.open('topics/renewed.DLT');
        await visitor.click('Send back');
        await visitor.seesRow('Preview', 'renewed', '1');
        await visitor.submit('Sent 1 of 1 record back.');
        assert.deepEqual(await bounds(kafka, 'renewed'), [0, 2]);
        await visitor.open('topics');
        allSucceeded(await deleteTopics(client, ['renewed', 'renewed.DLT']));
      }
    },
  ],
  [
    'neither Cancel nor Escape closes a dialog whose change runs',
    async ({ visitor, client }) => {
      await filled(client, 'emptied', ['a']);
      await visitor.open('topics/emptied');
      await visitor.click('Empty');
      let release = (): void => undefined;
      const held = new Promise<void>((resolve) => (release = resolve));
      await visitor.page.route('**/api/confirm', (route) => held.then(() => route.continue()), { times: 1 });
      await visitor.click('Empty topic', visitor.dialog);
      await visitor.dialog.getByRole('button', { name: 'Cancel', disabled: true }).waitFor();
      for (let times = 0; times < 3; times++) await visitor.page.keyboard.press('Escape');
      assert.equal(await visitor.dialog.count(), 1);
      release();
      await visitor.sees('Deleted 1 record');
    },
  ],
  [
    'Export and Live take a search that was only typed, and Export ends where Live was paused',
    async ({ visitor, client }) => {
      await filled(client, 'searched', ['tea', 'cake', 'tea again']);
      const search = visitor.page.getByLabel('Search records');
      await visitor.open('topics/searched');
      await search.fill('cake');
      await visitor.click('Export');
      await visitor.sees('that match cake');
      await visitor.sees('CSV puts an apostrophe');
      await visitor.submit('Exported 1 record.');
      await search.fill('tea');
      await visitor.click('Live');
      await visitor.sees('2 found');
      await send(client, 'searched', ['live tea']);
      await visitor.sees('3 found');
      await visitor.click('Live');
      await visitor.page.getByRole('button', { name: 'Live', pressed: false }).waitFor();
      await send(client, 'searched', ['late tea']);
      await visitor.click('Export');
      await visitor.sees('up to where Live was paused');
      await visitor.submit('Exported 3 records.');
    },
  ],
  [
    'Reset shows on a phone how many records it skips',
    async ({ visitor, client }) => {
      await filled(client, 'a-topic-with-a-rather-long-name', Array<string>(1_234).fill('a'));
      await commit(client, 'mobile', 'a-topic-with-a-rather-long-name', 0);
      await visitor.page.setViewportSize(NARROW);
      await visitor.open('groups/mobile');
      await visitor.click('Reset offsets');
      await visitor.fill({ 'Reset to': { choose: 'The latest offset' } });
      await visitor.sees('skips 1,234');
      const cell = visitor.dialog.locator('td', { hasText: 'skips 1,234' });
      const box = await cell.boundingBox();
      const isCut = await cell.evaluate(
        (td: { scrollWidth: number; clientWidth: number }) => td.scrollWidth > td.clientWidth,
      );
      assert.deepEqual([box !== null && box.x + box.width <= NARROW.width, isCut], [true, false]);
      await visitor.page.setViewportSize(WIDE);
    },
  ],
  [
    'Produce sends a record once, although its response was lost',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'once', []);
      await visitor.open('topics/once');
      await visitor.click('Produce');
      await visitor.fill({ Value: 'payment' });
      await visitor.page.route('**/api/produce', (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await visitor.submit('The record may have arrived.');
      await visitor.submit('Sent to once, partition 0, offset 0.');
      assert.deepEqual(await bounds(kafka, 'once'), [0, 1]);
    },
  ],
];

type Account = { readonly User: string; readonly Password: string };

export const userDeletionTask = (url: string, admin: Account, leaving: Account): Task => [
  'Delete user counts the sessions of that user, and ends them',
  async ({ visitor }) => {
    const other = await Visitor.at(visitor.page.context().browser()!, url);
    for (const [who, account] of [
      [other, leaving],
      [visitor, admin],
    ] as const) {
      await who.open('access/users');
      await who.fill(account, who.page.locator('main'));
      await who.click('Sign in');
      await who.sees(account.User, who.page.locator('.account'));
    }
    await visitor.rows('Users').filter({ hasText: leaving.User }).getByRole('button', { name: 'Delete' }).click();
    await visitor.sees('It has 1 session in this console, which will end.');
    await visitor.submit(`Deleted ${leaving.User}.`);
    await other.sees('Use your Kafka account');
    await other.page.context().close();
  },
];
