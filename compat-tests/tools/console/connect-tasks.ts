/** The tasks with a stock worker of Kafka Connect. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  allSucceeded,
  createTopics,
  offsetsAt,
  partitionsOf,
  Producer,
  readRanges,
} from '../../../src/client/index.ts';
import type { ConnectWorker } from '../../support/connect-worker.ts';
import type { Task } from './tasks.ts';

const SECRET = 'never-in-a-page';

export const connectTasks = (worker: ConnectWorker, folder: string): Task[] => [
  [
    'creates a connector with the validation of the worker, and edits it without seeing its secret',
    async ({ visitor }) => {
      const file = join(folder, 'lines.txt');
      writeFileSync(file, 'first line\n');
      await visitor.open('connect');
      // The start of a worker takes minutes on a busy machine.
      await visitor.page.getByText('The worker has no connectors').waitFor({ timeout: 480_000 });
      await visitor.click('New connector');
      await visitor.fill({ Name: 'lines', Class: 'FileStreamSource', Config: `file=${file}` });
      await visitor.click('Validate');
      await visitor.sees('Missing required configuration "topic"');
      await visitor.shoot('new-connector');
      await visitor.fill({ Config: `file=${file}\ntopic=lines\ndb.password=${SECRET}\nnote=undeclared` });
      await visitor.submit('Saved lines.');
      await visitor.seesRow('Tasks', 'Running');
      await visitor.click('Edit');
      const shown = await visitor.dialog.getByLabel('Config').inputValue();
      assert.ok(!shown.includes(SECRET));
      await visitor.fill({ Config: shown.replace('{', '{"batch.size": 7,') });
      await visitor.submit('Saved lines.');
      await visitor.open('connect/lines/config');
      await visitor.sees('batch.size');
      await visitor.sees('undeclared');
      assert.match(await (await fetch(`${worker.url}/connectors/lines/config`)).text(), new RegExp(SECRET));
      await visitor.open('connect');
      await visitor.click('New connector');
      await visitor.fill({ Name: 'lines', Class: 'FileStreamSource', Config: `file=${file}\ntopic=other` });
      await visitor.submit('already exists');
    },
  ],
  [
    'pauses, resumes and stops a connector, and edits and resets its offsets',
    async ({ visitor }) => {
      await visitor.open('connect/lines');
      await visitor.click('Pause');
      await visitor.seesRow('Tasks', 'Paused');
      await visitor.click('Resume');
      await visitor.seesRow('Tasks', 'Running');
      await visitor.open('connect/lines/offsets');
      await visitor.sees('"position": 11');
      await visitor.click('Stop');
      await visitor.click('Edit offsets');
      const offsets = await visitor.dialog.getByLabel('Offsets').inputValue();
      await visitor.fill({ Offsets: offsets.replace('"position": 11', '"position": 6') });
      await visitor.submit('"position": 6');
      await visitor.shoot('connector-offsets');
      await visitor.click('Reset offsets');
      await visitor.submit('The connector has no offsets');
    },
  ],
  [
    "protects the worker's topics under any name",
    async ({ visitor, client }) => {
      for (const kind of ['config', 'offset', 'status']) {
        const topic = `copy-of-${kind}`;
        allSucceeded(await createTopics(client, [{ name: topic, configs: { 'cleanup.policy': 'compact' } }]));
        const partitions = await partitionsOf(client, [`connect-${kind}`]);
        const ends = await offsetsAt(client, partitions, 'latest', undefined);
        const ranges = partitions.map((each, at) => ({ ...each, offset: 0, end: ends[at] ?? 0 }));
        for await (const records of readRanges(client, ranges))
          await new Producer(client).send(records.map(({ key, value }) => ({ topic, key, value })));
        await visitor.open(`topics/${topic}`);
        await visitor.sees(topic, visitor.page.locator('h1'));
        await visitor.sees('Internal, protected');
      }
    },
  ],
  [
    'shows the error of a failed task, restarts it, deletes its connector, and says when the worker is gone',
    async ({ visitor }) => {
      await worker.connector('broken', {
        'connector.class': 'FileStreamSink',
        topics: 'lines',
        file: join(folder, 'none/out.txt'),
      });
      await visitor.open('connect');
      await visitor.seesRow('Connectors', 'broken', '1 task failed', 'NoSuchFileException');
      await visitor.shoot('connectors');
      await visitor.checkAccessibility();
      await visitor.open('connect/broken');
      await visitor.sees('Error of task 0');
      await visitor.shoot('connector');
      await visitor.click('Restart task 0');
      await visitor.sees('Asked the worker to restart task 0.');
      await visitor.click('Restart');
      await visitor.sees('Asked the worker to restart broken.');
      await visitor.click('Delete');
      await visitor.submit('Deleted broken.');
      await visitor.seesOnly('Connectors', 'lines');
      await worker.kill();
      await visitor.sees('These data may be outdated. The worker of Kafka Connect does not answer');
    },
  ],
];
