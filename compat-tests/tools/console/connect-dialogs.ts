/** What the dialogs of Kafka Connect send. A mock stands for the worker, so these tasks need no JVM. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Task } from './tasks.ts';

const config = { 'connector.class': 'Sink', name: 'sink' };
const answers = new Map<string, unknown>([
  ['GET /connectors', []],
  ['GET /connectors/sink/config', config],
  ['GET /connectors/sink/status', { connector: { state: 'STOPPED' }, tasks: [] }],
  ['GET /connector-plugins', []],
  ['GET /connector-plugins/Sink/config', []],
  ['PUT /connector-plugins/Sink/config/validate', { configs: [] }],
]);
/** The last body for each method and path. */
const sent = new Map<string, unknown>();

/** Resolves to its URL. It ends with the process. */
export async function startMockWorker(): Promise<string> {
  const worker = createServer((request, response) => {
    const line = `${request.method} ${request.url}`;
    void text(request).then((body) => {
      if (body !== '') sent.set(line, JSON.parse(body));
      response.end(JSON.stringify(answers.get(line) ?? {}));
    });
  }).listen(0, '127.0.0.1');
  await once(worker, 'listening');
  return `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
}

export const CONNECT_DIALOGS: Task[] = [
  [
    'sends the initial state of pasted JSON, and refuses keys that would have no effect',
    async ({ visitor }) => {
      await visitor.open('connect');
      await visitor.click('New connector');
      const pasted = { name: 'sink', config, initial_state: 'STOPPED' };
      await visitor.fill({ Name: 'sink', Config: JSON.stringify(pasted) });
      await visitor.submit('Saved sink.');
      assert.deepEqual(sent.get('POST /connectors'), pasted);
      await visitor.click('Edit');
      await visitor.fill({ Config: JSON.stringify(pasted) });
      await visitor.submit('only for a new connector');
      await visitor.fill({ Config: JSON.stringify({ config, topics: 'a' }) });
      await visitor.submit('Move topics into');
    },
  ],
  [
    'reads escapes and continuation lines of pasted properties',
    async ({ visitor }) => {
      await visitor.open('connect');
      await visitor.click('New connector');
      await visitor.fill({ Name: 'sink', Class: 'Sink', Config: 'query=where \\\n  a=1\nregex=\\\\d\\u00e9' });
      await visitor.submit('Saved sink.');
      assert.deepEqual(sent.get('POST /connectors'), {
        name: 'sink',
        config: { ...config, query: 'where a=1', regex: '\\dé' },
      });
      await visitor.click('Edit');
      await visitor.fill({ Config: 'regex=\\d' });
      await visitor.submit('Write each backslash in regex twice');
    },
  ],
  [
    'does not revert a config that was changed while the dialog was open',
    async ({ visitor }) => {
      await visitor.open('connect/sink');
      await visitor.click('Edit');
      await visitor.submit('Saved sink.');
      assert.ok(sent.delete('PUT /connectors/sink/config'));
      await visitor.click('Edit');
      answers.set('GET /connectors/sink/config', { ...config, topics: 'new' });
      await visitor.submit(/Saved sink|changed meanwhile/);
      assert.equal(sent.get('PUT /connectors/sink/config'), undefined);
      await visitor.sees('changed meanwhile (topics)');
    },
  ],
  [
    'edits the offsets from after a stop, and writes only the changed ones',
    async ({ visitor }) => {
      const entry = (id: number, position: number) => ({ partition: { id }, offset: { position } });
      const reach = (state: string, position: number): void => {
        answers.set('GET /connectors/sink/status', { connector: { state }, tasks: [] });
        answers.set('GET /connectors/sink/offsets', { offsets: [entry(0, position), entry(1, position)] });
      };
      reach('RUNNING', 100);
      await visitor.open('connect/sink/offsets');
      await visitor.sees('Stop the connector to change them.');
      await visitor.sees('"position": 100');
      reach('STOPPED', 200);
      await visitor.click('Edit offsets');
      const shown = await visitor.dialog.getByLabel('Offsets').inputValue();
      await visitor.fill({ Offsets: shown.replace('200', '7') });
      await visitor.submit('Changed the offsets.');
      assert.deepEqual(sent.get('PATCH /connectors/sink/offsets'), { offsets: [entry(0, 7)] });
    },
  ],
];
