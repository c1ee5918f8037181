/** The commands refuse what would go to the wrong place or vanish, and report what they cannot read. */
import { describe, expect, test } from '@jest/globals';
import { httpTransport, RegistryClient } from '../../src/schemas/serde/index.ts';
import { registryPlace } from '../../src/cli/session/registry.ts';
import type { Client } from '../../src/client/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const schema = { type: 'record', name: 'Payment', fields: [{ name: 'cents', type: 'int' }] };
const withSchema = { topics: ['payments'], schemas: { 'payments-value': { schema } } };
const input = '{"cents": 350}\n';

describe('a value without the schema of its topic', () => {
  test('is refused by produce, unless it is sent on purpose', async () => {
    const started = await broker(withSchema);
    const { run } = commandsFor(started.bootstrapServers, started.schemaRegistryUrl);
    expect(await run('produce payments', { input })).toMatchObject({
      code: 1,
      err: expect.stringContaining('--value-schema'),
    });
    expect(await started.records('payments')).toEqual([]);
    expect(await run('produce payments --without-schema', { input })).toMatchObject({ code: 0, err: '' });
    expect(await started.records('payments')).toHaveLength(1);
  });

  test('is refused also if the command does not know the address of the registry', async () => {
    const started = await broker({ ...withSchema, topics: ['payments', 'other'] });
    const { run } = commandsFor(started.bootstrapServers);
    const codeOf = async (topic: string) => (await run(`produce ${topic}`, { input })).code;
    expect([await codeOf('payments'), await codeOf('other')]).toEqual([1, 0]);
    await fetch(`${started.schemaRegistryUrl}/subjects/payments-value`, { method: 'DELETE' });
    expect(await codeOf('payments')).toBe(0);
  });

  test('is refused by the test kit as an object, and stored as text', async () => {
    const started = await broker(withSchema);
    await expect(started.produce('payments', { value: { cents: 1 } })).rejects.toThrow('schema: true');
    await started.produce('payments', 'poison');
    expect((await started.records('payments')).map(({ value }) => value)).toEqual(['poison']);
  });
});

test.each([
  [{ type: 'ENCRYPT', kind: 'TRANSFORM', mode: 'WRITEREAD' }, 1],
  [{ type: 'CEL', kind: 'CONDITION', mode: 'WRITE', expr: 'message.cents > 0' }, 1],
  [{ type: 'CEL', kind: 'CONDITION', mode: 'READ', expr: 'true' }, 0],
  [{ type: 'ENCRYPT', kind: 'TRANSFORM', mode: 'WRITEREAD', disabled: true }, 0],
])('with the rule %j, produce ends with %i', async (rule, code) => {
  const started = await broker({ topics: ['payments'], schemaRegistry: true });
  const registry = new RegistryClient(httpTransport({ url: started.schemaRegistryUrl ?? '' }));
  const body = { schema: JSON.stringify(schema), ruleSet: { domainRules: [{ name: 'guard', ...rule }] } };
  await registry.request('POST', '/subjects/payments-value/versions', body);
  const { run } = commandsFor(started.bootstrapServers, started.schemaRegistryUrl);
  for (const choice of ['payments-value', '1']) {
    const ran = await run(`produce payments --value-schema ${choice}`, { input });
    expect([ran.code, ran.err.includes('the rule guard')]).toEqual([code, code === 1]);
  }
});

test('contents with a record beyond the retention of its topic are refused', async () => {
  const records = { ledger: [{ value: 'tea', timestamp: '2020-01-01T00:00:00Z' }] };
  await expect(broker({ records })).rejects.toThrow('beyond retention.ms of ledger');
  const kept = await broker({ records, topics: [{ name: 'ledger', config: { 'retention.ms': -1 } }] });
  expect(await kept.records('ledger')).toHaveLength(1);
});

describe('the registry on the default port', () => {
  async function subjects(servers: string, clusterId: (own: string) => string | undefined): Promise<unknown> {
    const started = await broker(withSchema);
    const send = httpTransport({ url: started.schemaRegistryUrl ?? '' });
    const { scope } = await new RegistryClient(send).request<{ scope: { clusters: Record<string, string> } }>(
      'GET',
      '/v1/metadata/id',
    );
    const client = { metadata: async () => ({ clusterId: clusterId(scope.clusters['kafka-cluster'] ?? '') }) };
    const { checked } = registryPlace(
      new Map([['bootstrap.servers', servers]]),
      async () => client as unknown as Client,
    );
    return new RegistryClient(checked(send)).request('GET', '/subjects');
  }

  test('is used if it belongs to the cluster', async () => {
    expect(await subjects('localhost:9192', (own) => own)).toEqual(['payments-value']);
  });

  test('is refused if it belongs to another one', async () => {
    await expect(subjects('localhost:9092', () => 'other')).rejects.toThrow('belongs to another cluster');
  });

  test('is used without proof only beside the default port of a broker', async () => {
    expect(await subjects('localhost:9092', () => undefined)).toEqual(['payments-value']);
    await expect(subjects('localhost:9192', () => undefined)).rejects.toThrow('is not known to belong to');
  });
});

test.each([
  ['--filter $.survey==ZTF', 1],
  ['--filter has:$.survey', 1],
  ['--columns $.survey', 1],
  ['--key json --filter $.survey==ZTF', 0],
  ['--filter ZTF', 0],
])('with a record that cannot be decoded, consume %s ends with %i', async (flags, code) => {
  const binary = { key: 'avro', value: Buffer.from([6, 0x5a, 0x54, 0x46, 0xa2]) };
  const started = await broker({ records: { alerts: [{ key: 'json', value: { survey: 'ZTF' } }, binary] } });
  const ran = await commandsFor(started.bootstrapServers).run(`consume alerts ${flags}`);
  expect([ran.code, ran.err.includes('alerts-0 at offset 1'), ran.out.includes('ZTF')]).toEqual([
    code,
    code === 1,
    true,
  ]);
});
