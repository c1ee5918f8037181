/** Each change does what its dialog has shown, also if a producer or a commit comes between the preview and the confirmation. */
import assert from 'node:assert/strict';
import type { Kafka } from 'kafkajs';
import {
  allSucceeded,
  commitOffsets,
  createTopics,
  Producer,
  readRanges,
  type Client,
} from '../../../src/client/index.ts';
import type { Task } from './tasks.ts';

export const CHANGED = 'The cluster has changed since the preview, so nothing was done';
const DAY_MS = 86_400_000;

export const send = (
  client: Client,
  topic: string,
  values: readonly (string | Buffer)[],
  more = {},
): Promise<unknown> =>
  new Producer(client).send(
    values.map((value) => ({ topic, partition: 0, key: null, value: Buffer.from(value), ...more })),
  );

export const commit = async (client: Client, group: string, topic: string, offset: number): Promise<unknown> =>
  allSucceeded(await commitOffsets(client, group, [{ topic, partition: 0, offset }]));

export async function filled(
  client: Client,
  name: string,
  values: readonly (string | Buffer)[],
  configs = {},
): Promise<void> {
  allSucceeded(await createTopics(client, [{ name, partitions: 1, configs }]));
  await send(client, name, values);
}

async function asking<T>(kafka: Kafka, ask: (admin: ReturnType<Kafka['admin']>) => Promise<T>): Promise<T> {
  const admin = kafka.admin();
  return ask(admin).finally(() => admin.disconnect());
}

const committed = (kafka: Kafka, groupId: string): Promise<string | undefined> =>
  asking(kafka, async (admin) => (await admin.fetchOffsets({ groupId }))[0]?.partitions[0]?.offset);

/** The first offset and the end offset of the first partition. */
export const bounds = (kafka: Kafka, topic: string): Promise<number[]> =>
  asking(kafka, async (admin) =>
    (await admin.fetchTopicOffsets(topic)).flatMap(({ low, high }) => [Number(low), Number(high)]).slice(0, 2),
  );

export const CHANGE_TASKS: readonly Task[] = [
  [
    'resets to the offset that it showed, and shows the preview again after a commit',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'resets', ['a', 'b', 'c', 'd', 'e']);
      await commit(client, 'resetting', 'resets', 0);
      await visitor.open('groups/resetting');
      await visitor.click('Reset offsets');
      await visitor.fill({ 'Reset to': { choose: 'The latest offset' } });
      await visitor.seesOnly('Preview', 'skips 5');
      await commit(client, 'resetting', 'resets', 1);
      await visitor.submit(CHANGED);
      await visitor.seesOnly('Preview', 'skips 4');
      assert.equal(await committed(kafka, 'resetting'), '1');
      await send(client, 'resets', ['later']);
      await visitor.submit('Reset 1 offset.');
      assert.equal(await committed(kafka, 'resetting'), '5');
    },
  ],
  [
    'skips a record of 2 MB, and does not move on to the next one after a commit',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'skips', ['first', `large${'x'.repeat(2_000_000)}`, 'last'], {
        'max.message.bytes': '3000000',
      });
      await commit(client, 'skipping', 'skips', 0);
      await visitor.open('groups/skipping');
      await visitor.click('Skip a record');
      await visitor.sees('continues at offset 1 of skips-0');
      await commit(client, 'skipping', 'skips', 1);
      await visitor.submit(CHANGED);
      await visitor.sees('no uncommitted record at offset 0');
      await visitor.fill({ 'Offset of the record that fails': '1' });
      await visitor.sees('continues at offset 2 of skips-0');
      await visitor.submit('Copied 1 record to skips.DLT');
      assert.deepEqual([await committed(kafka, 'skipping'), await bounds(kafka, 'skips.DLT')], ['2', [0, 1]]);
    },
  ],
  [
    'sends a record back once that two groups have skipped, and no letter that came after the preview',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'shared', ['poison']);
      for (const group of ['one', 'other']) {
        await commit(client, group, 'shared', 0);
        await visitor.open(`groups/${group}`);
        await visitor.click('Skip a record');
        await visitor.submit('Copied 1 record to shared.DLT');
      }
      await visitor.open('topics/shared.DLT');
      await visitor.click('Send back');
      await visitor.seesRow('Preview', 'shared', '1');
      await send(client, 'shared.DLT', ['later'], {
        headers: [{ key: '__connect.errors.topic', value: Buffer.from('shared') }],
      });
      await visitor.submit('Sent 1 of 1 record back.');
      assert.deepEqual(await bounds(kafka, 'shared'), [0, 2]);
    },
  ],
  [
    'empties a topic up to its preview, and deletes it only after it has shown the records that came later',
    async ({ visitor, kafka, client }) => {
      await filled(client, 'losses', ['a', 'b']);
      await visitor.open('topics/losses');
      await visitor.click('Empty');
      await visitor.sees('This deletes 2 records');
      await send(client, 'losses', ['later']);
      await visitor.submit('Deleted 2 records');
      assert.deepEqual(await bounds(kafka, 'losses'), [2, 3]);
      await visitor.click('Delete');
      await visitor.sees('This deletes 1 record');
      const isWritten = (await visitor.dialog.innerText()).includes('all that producers write');
      await send(client, 'losses', ['latest']);
      if (!isWritten) await visitor.submit(CHANGED);
      await visitor.submit('Deleted losses.');
      assert.ok(!(await asking(kafka, (admin) => admin.listTopics())).includes('losses'));
    },
  ],
  [
    'keeps a group that has committed since the preview',
    async ({ visitor, kafka, client }) => {
      await commit(client, 'leaving', 'resets', 1);
      await visitor.open('groups/leaving');
      await visitor.click('Delete');
      await visitor.sees('This deletes 1 offset in resets');
      await commit(client, 'leaving', 'resets', 2);
      await visitor.submit(CHANGED);
      assert.equal(await committed(kafka, 'leaving'), '2');
      await visitor.submit('Deleted leaving.');
      assert.equal(await committed(kafka, 'leaving'), undefined);
    },
  ],
  [
    'counts the records that a shorter retention deletes, also old ones that came after the preview',
    async ({ visitor, client }) => {
      const old = { timestampMs: Date.now() - 3 * DAY_MS };
      allSucceeded(await createTopics(client, [{ name: 'aging', partitions: 1 }]));
      await send(client, 'aging', ['a', 'b'], old);
      await visitor.open('topics/aging/configs');
      await visitor.click('Edit retention.ms');
      await visitor.fill({ Value: String(DAY_MS) });
      await visitor.sees('deletes 2 records of aging');
      await send(client, 'aging', ['c'], old);
      await visitor.submit(CHANGED);
      await visitor.sees('deletes 3 records of aging');
      await visitor.shoot('retention');
      await visitor.submit('Changed retention.ms.');
    },
  ],
  [
    'sends a record again to its partition, with the bytes that the user did not edit',
    async ({ visitor, client }) => {
      allSucceeded(await createTopics(client, [{ name: 'again', partitions: 8 }]));
      const values = [
        Buffer.from('one\r\ntwo\r\n'),
        Buffer.from([0xff, 0, 1, 0xfe]),
        Buffer.from('x\r\n'.repeat(50_000)),
      ];
      await send(client, 'again', values, { partition: 5, key: Buffer.from('key') });
      for (const offset of values.keys()) {
        await visitor.open(`topics/again?record=5-${offset}`);
        await visitor.sees(`Offset ${offset}`, visitor.page.getByLabel('Record', { exact: true }));
        await visitor.click('Send again');
        if (offset === 0) await visitor.fill({ Value: 'one\nthree\n' });
        await visitor.submit(`partition 5, offset ${offset + 3}.`);
      }
      const sent = [];
      for await (const records of readRanges(client, [{ topic: 'again', partition: 5, offset: 3, end: 6 }], {}))
        sent.push(...records.map(({ value }) => Buffer.from(value ?? [])));
      assert.deepEqual(sent, [Buffer.from('one\r\nthree\r\n'), ...values.slice(1)]);
    },
  ],
  [
    'stops an import at Cancel, and says how far it came or where it failed',
    async ({ visitor, kafka, client }) => {
      const choose = async (topic: string, text: string): Promise<void> => {
        allSucceeded(
          await createTopics(client, [{ name: topic, partitions: 1, configs: { 'max.message.bytes': '200000' } }]),
        );
        await visitor.open(`topics/${topic}`);
        await visitor.click('Import');
        await visitor.dialog
          .getByLabel('File')
          .setInputFiles({ name: 'a.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) });
      };
      await choose('failing', `{"value":"a"}\n{"value":"${'b'.repeat(300_000)}"}\n`);
      await visitor.submit('Nothing was sent. Line 2: larger than max.message.bytes');
      await visitor.click('Cancel');
      const count = 1_000_000;
      await choose('stopped', '{"value":"a"}\n'.repeat(count));
      // The first step waits until the dialog is closed.
      await visitor.page.route(
        '**/api/importStep',
        async (route) => {
          await visitor.dialog.getByRole('progressbar').waitFor();
          await visitor.click('Cancel');
          await route.continue();
        },
        { times: 1 },
      );
      await visitor.click('Import', visitor.dialog);
      await visitor.sees(/Stopped\. Imported.*The records after line \d+ were not sent/);
      const [, sent = ''] = /Stopped\. Imported ([\d,]+) of/.exec(await visitor.page.locator('body').innerText()) ?? [];
      const [, end = count] = await bounds(kafka, 'stopped');
      assert.deepEqual([Number(sent.replaceAll(',', '')), end < count], [end, true]);
    },
  ],
];
