/** One checked-in file: YAML, files of records, `ottla apply`, and the start on a folder that differs. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Ajv } from 'ajv';
import { parse } from 'yaml';
import { applyCommand } from '../../src/cli/contents/apply-command.ts';
import { startBroker, startCluster, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { commandsFor, onTerminal, type Ran } from '../support/client-command.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';

let folder: string;
const brokers: TestBroker[] = [];

beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'ottla-apply-'))));
afterEach(async () => {
  await Promise.all([endAll(), ...brokers.splice(0).map((each) => each.stop())]);
  rmSync(folder, { recursive: true, maxRetries: 5 });
});

function saved(name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

async function started(options: TestBrokerOptions): Promise<TestBroker> {
  const broker = await startBroker(options);
  brokers.push(broker);
  return broker;
}

function apply({ bootstrapServers, schemaRegistryUrl }: TestBroker, ...words: string[]): Promise<Ran> {
  const env = { KAFKA_BOOTSTRAP_SERVERS: bootstrapServers, SCHEMA_REGISTRY_URL: schemaRegistryUrl };
  return onTerminal(async (terminal) => void (await applyCommand(terminal).parseAsync(words, { from: 'user' })), {
    env,
  });
}

const order = (...more: object[]): object => ({
  type: 'record',
  name: 'Order',
  fields: [{ name: 'id', type: 'string' }, ...more],
});
const SIZE = { name: 'size', type: 'string', default: 'M' };
const OPEN_ACLS = { acls: [], config: { 'allow.everyone.if.no.acl.found': true } };

const TEAM_FILE = `# The topics of the shop.
topics:
  - payments
  - name: orders
    partitions: 2
    config: { cleanup.policy: 'compact, delete', min.cleanable.dirty.ratio: 0.50 }
schemas:
  orders-value: { file: order.avsc }
records:
  orders: { file: orders.jsonl, schema: true }
  payments:
    - { key: 007, value: { id: 9007199254740993 } }
users: { alice: secret }
acls:
  - { principal: alice, operations: [Read], topic: audit }
`;

function teamFile(): string {
  saved('order.avsc', order());
  saved('orders.jsonl', '{"key": "a", "value": {"id": "1"}}\r\n{"key": "a", "value": {"id": "2"}}\r\n');
  return saved('kafka.yaml', TEAM_FILE);
}

describe('a contents file', () => {
  test('can be YAML and name a file of records', async () => {
    const broker = await started({ files: [teamFile()] });
    expect((await broker.records('orders')).map(({ decodedValue }) => decodedValue)).toEqual([
      { id: '1' },
      { id: '2' },
    ]);
    expect(await broker.records('payments')).toMatchObject([{ key: '007', value: '{"id":9007199254740993}' }]);
  });

  test.each([
    ['kafka.yml', 'topics:\n  - a\ntopics: []\n', /kafka.yml is not YAML: .*unique at line 3/],
    ['kafka.yaml', 'records: { orders: { file: gone.txt } }', /gone.txt cannot be read: ENOENT/],
    ['kafka.yaml', 'records: { orders: { path: a.txt } }', /line 1: records.orders has no path: write file/],
  ])('%s with %j is refused with the reason', async (name, text, reason) => {
    await expect(started({ files: [saved(name, text)] })).rejects.toThrow(reason);
  });

  test('has a JSON Schema, which accepts it and finds a typing error', () => {
    const schema = JSON.parse(
      readFileSync(new URL('../../docs/reference/contents.schema.json', import.meta.url), 'utf8'),
    ) as object;
    const isValid = new Ajv({ allowUnionTypes: true, strictTypes: false }).compile(schema);
    expect([TEAM_FILE, TEAM_FILE.replace('partitions', 'partitons')].map((text) => isValid(parse(text)))).toEqual([
      true,
      false,
    ]);
  });
});

test('an object for a topic with a schema is refused, in contents and from produce, and text is sent', async () => {
  const schemas = { 'orders-value': { schema: order() } };
  await expect(started({ schemas, records: { orders: [{ value: { id: '1' } }] } })).rejects.toThrow('orders-value');
  const broker = await started({ schemas, topics: ['orders'] });
  await broker.produce('orders', 'garbage on purpose', { value: { id: '2' }, schema: true });
  await broker.produce('payments', { value: { id: '2' } });
  await expect(broker.produce('orders', { value: { id: '3' } })).rejects.toThrow('orders-value');
  expect(await broker.records('orders')).toHaveLength(2);
});

describe('ottla apply', () => {
  test('previews with the exit code 3, applies, and then has nothing to do', async () => {
    const broker = await started({ schemaRegistry: true, ...OPEN_ACLS });
    const file = teamFile();
    const preview = await apply(broker, file);
    expect([preview.code, preview.out.match(/^\+ .*/gm)]).toEqual([
      3,
      [
        '+ topic payments: create',
        '+ topic orders: create with partitions=2, cleanup.policy=compact, delete, min.cleanable.dirty.ratio=0.5',
        '+ subject orders-value: register',
        '+ user alice: create',
        '+ ACL of User:alice: allow Read on Topic audit',
      ],
    ]);
    expect(await apply(broker, file)).toEqual(preview);
    expect((await apply(broker, file, '--execute')).code).toBe(0);
    expect(await apply(broker, file)).toEqual({
      code: 0,
      out: "Nothing needs to change. The file's records and passwords are not compared.\n",
      err: '',
    });
  });

  test('says what a shorter retention deletes', async () => {
    const broker = await started({ records: { orders: [{ value: 'old', timestamp: Date.now() - 7_200_000 }] } });
    const file = saved('kafka.json', { topics: [{ name: 'orders', config: { 'retention.ms': 3_600_000 } }] });
    expect((await apply(broker, file)).out).toContain('within 5 min, deletes 1 record of orders for good.');
  });

  test('changes what it can, names what it cannot, and deletes nothing', async () => {
    const broker = await started({
      topics: [{ name: 'orders', config: { 'segment.ms': 60_000 } }, { name: 'wide', partitions: 3 }, 'other'],
      schemas: {
        'a-value': { schema: order() },
        'b-value': { schema: order() },
        'c-value': [{ schema: order() }, { schema: order(SIZE) }],
      },
    });
    const file = saved('kafka.json', {
      topics: [
        { name: 'orders', partitions: 2, config: { 'retention.ms': 1e6 } },
        { name: 'wide', partitions: 2, config: { 'retension.ms': 1 } },
      ],
      schemas: {
        'a-value': { schema: order(SIZE) },
        'b-value': { schema: order({ name: 'n', type: 'int' }) },
        'c-value': { schema: order() },
      },
      acls: [{ principal: 'alice', operations: ['Read'], topic: 'orders' }],
    });
    const impossible = [
      '! topic wide: has 3 partitions, and cannot shrink to 2',
      expect.stringMatching(/^! topic wide: cannot set retension.ms=1 .*Unknown topic config/),
      expect.stringMatching(/^! subject b-value: the schema is incompatible with version 1: ./),
      '! subject c-value: the file has version 1, and the registry keeps the newer version 2',
      expect.stringMatching(/^! ACLs: the brokers have no authorizer/),
    ];
    const { code, out } = await apply(broker, file, '--execute');
    expect([code, out.match(/^! .*/gm)]).toEqual([1, impossible]);
    expect(out.match(/^[+ ] .*/gm)).toEqual([
      '+ topic orders: grow from 1 to 2 partitions, which moves keys to other partitions',
      '+ topic orders: set retention.ms=1000000 (now the default 604800000)',
      '  topic orders: keeps segment.ms=60000, which the file does not have',
      '+ subject a-value: register a new version',
    ]);
    const again = await apply(broker, file);
    expect([again.code, again.out.match(/^[!+] .*/gm)]).toEqual([4, impossible]);
    expect((await commandsFor(broker.bootstrapServers).run('topics list')).out).toContain('other');
  });

  test('registers a schema again when one that it refers to has changed', async () => {
    const cart = { type: 'record', name: 'Cart', fields: [{ name: 'order', type: 'Order' }] };
    const schemas = (schema: object): object => ({
      cart: { schema: cart, references: [{ name: 'Order', subject: 'order' }] },
      order: { schema },
    });
    const broker = await started({ files: [saved('old.json', { schemas: schemas(order()) })] });
    const file = saved('new.json', { schemas: schemas(order(SIZE)) });
    expect((await apply(broker, file, '--execute')).out.match(/^\+ subject \w+/gm)).toEqual([
      '+ subject order',
      '+ subject cart',
    ]);
    expect((await apply(broker, file)).code).toBe(0);
  });

  test('gives a topic at most one replica on each broker', async () => {
    const cluster = await startCluster({ brokers: 2, config: { 'default.replication.factor': 1 } });
    brokers.push(cluster);
    const file = saved('kafka.json', { topics: [{ name: 'orders', replicationFactor: 3 }] });
    expect((await apply(cluster, file, '--execute')).out).toContain(
      'create with replicationFactor=2 (the file asks for 3 replicas, but the cluster has only 2 brokers)',
    );
    expect((await apply(cluster, file)).code).toBe(0);
  });

  test('fails if it cannot compare', async () => {
    const broker = await started({ schemaRegistry: true });
    const { code, out } = await apply(broker, teamFile(), '--schema-registry', `${broker.schemaRegistryUrl}/wrong`);
    expect([code, out]).toEqual([1, '']);
  });
});

describe.each([[[]], [['--brokers', '2']]])('a start with %j', (flags: string[]) => {
  test('keeps its new folder out of git, and later names the differences and the command that applies them', async () => {
    const ports = [
      '--port',
      '0',
      '--schema-registry-port',
      '0',
      '--no-metrics',
      '--no-console',
      '--log-format',
      'text',
    ];
    const start = (partitions: number, schema: object): Run => {
      const file = saved('kafka.json', {
        topics: [{ name: 'orders', partitions }],
        schemas: { 'orders-value': { schema } },
      });
      return ottla(['start', ...flags, ...ports, '--data-dir', join(folder, 'data'), '--contents', file]);
    };
    const first = start(1, order());
    await printed(first, /Ottla is ready/);
    first.process.kill();
    await first.ended;
    execFileSync('git', ['init', '-q'], { cwd: folder });
    expect(execFileSync('git', ['status', '--short'], { cwd: folder, encoding: 'utf8' })).toBe('?? kafka.json\n');

    const second = start(2, order(SIZE));
    await printed(second, /Ottla is ready/);
    expect(second.output()).toMatch(
      /differ.*topic orders: grow from 1 to 2.*\n.*differ.*subject orders-value: register a new version/,
    );
    const [, command = ''] = await printed(second, /run: ottla (apply .*)/);
    const words = command.replaceAll("'", '').split(' ');
    expect([await ottla(words).ended, await ottla(words.slice(0, -1)).ended]).toEqual([0, 0]);
  });
});

test('a start whose authorizer is turned off refuses the ACLs of its file, and says what they need', async () => {
  const file = saved('kafka.yaml', 'acls: [{ principal: alice, operations: [Read], topic: orders }]');
  const run = ottla(['run', '--contents', file, '--config', 'authorizer.class.name=', '--', 'true']);
  expect([await run.ended, run.output()]).toEqual([
    1,
    expect.stringMatching(/the contents have ACLs, but there is no authorizer.*`--secure --acls`/),
  ]);
});
