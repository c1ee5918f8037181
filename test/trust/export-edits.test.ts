/** `ottla export` edits an existing file. */
import { chmodSync, readFileSync, statSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { exportCommand } from '../../src/cli/contents/export-command.ts';
import { startBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { onTerminal } from '../support/client-command.ts';
import { TestProject } from '../support/project.ts';

const ORDER = '{\n  "name": "Order",\n  "type": "record",\n  "fields": []\n}\n';

async function exportInto(
  name: string,
  text: string,
  options: TestBrokerOptions,
): Promise<{ text: string; err: string; mode: number }> {
  await using source = await startBroker({ schemaRegistry: true, ...options });
  const path = new TestProject({ [name]: text, 'order.avsc': ORDER, 'next.avsc': '"string"' }).path(name);
  chmodSync(path, 0o600);
  const env = { KAFKA_BOOTSTRAP_SERVERS: source.bootstrapServers, SCHEMA_REGISTRY_URL: source.schemaRegistryUrl };
  const { err } = await onTerminal(
    async (terminal) => void (await exportCommand(terminal).parseAsync([path, '--no-cluster'], { from: 'user' })),
    { env },
  );
  return { text: readFileSync(path, 'utf8'), err, mode: statSync(path).mode & 0o777 };
}

test.each(['\n', '\r\n'])(
  'comments, documents, spellings, aliases and the mode stay with the line end %j',
  async (end) => {
    const lines = (limit: string, ...more: string[]): string =>
      [
        '# The shop.',
        'topics:',
        '    - name: orders # by the cashier',
        '      partitions: 2',
        '      replicationFactor: 1',
        '      config:',
        '          retention.ms: 86400000',
        `          max.message.bytes: ${limit}`,
        ...more,
        'users: { alice: 007, bob: "${BOB}" }',
        '---',
        'x-release: &release 1.10',
        'records:',
        '    orders: [ { key: *release, value: 2.50 }, { key: ~, value: 1e3 } ]',
        '',
      ].join(end);
    const config = { 'retention.ms': '86400000', 'max.message.bytes': '2000' };
    const { text, err, mode } = await exportInto('ottla.yaml', lines('1000', '    - old'), {
      topics: [{ name: 'orders', partitions: 2, config }],
    });
    expect(text).toBe(lines('"2000"'));
    expect(err).toBe(
      'Removed from the file:\n  the former value of topics[orders].config.max.message.bytes\n  topics[old]\n',
    );
    expect(mode).toBe(process.platform === 'win32' ? mode : 0o600);
  },
);

test('an alias keeps its value if its anchor changes', async () => {
  const written = 'topics:\n  - { name: a, config: &day { retention.ms: 1 } }\n  - { name: b, config: *day }\n';
  const topics = ['2', '1'].map((ms, at) => ({ name: 'ab'.charAt(at), config: { 'retention.ms': ms } }));
  expect((await exportInto('ottla.yaml', written, { topics })).text).toMatch(
    /retention.ms: "2"[^]*name: b, config: \{ retention.ms: 1 \}/,
  );
});

test('a schema that the cluster has keeps its file, and another version is named', async () => {
  const written = 'schemas:\n  orders-value:\n    - file: order.avsc\n    - file: next.avsc\n';
  const { text, err } = await exportInto('ottla.yaml', written, { schemas: { 'orders-value': { schema: ORDER } } });
  expect(text).toContain('    - file: order.avsc\n      version: 1\n      id: 1\n');
  expect(err).toBe('Removed from the file:\n  schemas.orders-value[next.avsc]\n');
});

test('a JSON file keeps the spelling of its records', async () => {
  const { text } = await exportInto('kafka.json', '{"records": {"a": [{"key": 1.10, "value": 2}]}}', { topics: ['a'] });
  expect(text).toContain('"records": {"a": [{"key": 1.10, "value": 2}]},\n  "topics": [');
});

test.each([
  ['services: {}\n', /no contents file, because it has services/],
  ['topics: [a\n', /is not YAML/],
])('the file %j stays as it is', async (written, reason) => {
  expect(await exportInto('ottla.yaml', written, {})).toMatchObject({
    text: written,
    err: expect.stringMatching(reason),
  });
});
