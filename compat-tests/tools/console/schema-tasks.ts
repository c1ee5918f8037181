/** Produce, Send again and Import write only records that the consumers of the topic can read. */
import assert from 'node:assert/strict';
import { allSucceeded, createTopics, offsetsAt, Producer } from '../../../src/client/index.ts';
import { post } from './served.ts';
import type { Task } from './tasks.ts';
import type { Visitor } from './visitor.ts';

export async function chooseFile(visitor: Visitor, topic: string, text: string): Promise<void> {
  await visitor.open(`topics/${topic}`);
  await visitor.click('Import');
  await visitor.dialog
    .getByLabel('File')
    .setInputFiles({ name: 'a.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) });
}

export async function importInto(
  visitor: Visitor,
  topic: string,
  text: string,
  result: string | RegExp,
): Promise<void> {
  await chooseFile(visitor, topic, text);
  await visitor.submit(result);
}

export async function exportOf(visitor: Visitor, topic: string): Promise<string> {
  await visitor.open(`topics/${topic}`);
  await visitor.click('Export');
  const [download] = await Promise.all([
    visitor.page.waitForEvent('download'),
    visitor.click('Export', visitor.dialog),
  ]);
  return Buffer.concat(await (await download.createReadStream()).toArray()).toString();
}

export function schemaTasks(consoleUrl: string): Task[] {
  const register = (subject: string, type: string, schema: object): Promise<unknown> =>
    post(`${consoleUrl}/api/registerSchema`, { subject, type, text: JSON.stringify(schema), references: [] });
  const record = (name: string): object => ({ type: 'record', name: 'Row', fields: [{ name, type: 'int' }] });
  return [
    [
      'Produce, Send again and Import refuse a record with the schema of another topic',
      async ({ visitor, client }) => {
        allSucceeded(
          await createTopics(
            client,
            ['pay', 'brews'].map((name) => ({ name, partitions: 1 })),
          ),
        );
        await register('pay-value', 'AVRO', record('cents'));
        await register('brews-value', 'AVRO', record('cups'));
        const value = { json: '{"cents": 250}', schema: 'pay-value' };
        await post(`${consoleUrl}/api/produce`, { topic: 'pay', key: null, value, headers: [] });
        const refusal = /belongs to pay-value, and the consumers of brews expect one of brews-value/;
        for (const button of ['Produce', 'Send again']) {
          await visitor.open('topics/pay?record=0-0');
          await visitor.click(button);
          await visitor.fill({ Topic: 'brews' });
          await visitor.submit(refusal);
          await visitor.click('Cancel');
        }
        await importInto(visitor, 'brews', await exportOf(visitor, 'pay'), refusal);
        assert.deepEqual(await offsetsAt(client, [{ topic: 'brews', partition: 0 }], 'latest', undefined), [0]);
      },
    ],
    [
      "Import encodes an export of plain JSON, and one of another registry, with the topic's schema",
      async ({ visitor, client }) => {
        allSucceeded(
          await createTopics(
            client,
            ['plain', 'loose'].map((name) => ({ name, partitions: 1 })),
          ),
        );
        await register('loose-value', 'JSON', { properties: { cups: { type: 'integer' } } });
        await new Producer(client).send([{ topic: 'plain', key: null, value: Buffer.from('{"cups": 41}') }]);
        const foreign = '{"value": {"cups": 42}, "valueSchemaId": 9000, "valueBase64": "AAAAIyhU"}';
        const file = (await exportOf(visitor, 'plain')) + foreign;
        for (const topic of ['brews', 'loose']) {
          await importInto(visitor, topic, file, 'Imported 2 records');
          const lines = (await exportOf(visitor, topic)).trim().split('\n');
          const values = lines.map((line) => (JSON.parse(line) as { value: unknown }).value);
          assert.deepEqual(values, [{ cups: 41 }, { cups: 42 }]);
        }
        await importInto(visitor, 'plain', foreign, 'this registry has no schema 9000');
      },
    ],
  ];
}
