/** The credentials of services, the variables of another project, and the secrets of flags. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { expect, test } from '@jest/globals';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { Secret } from '../../src/base/index.ts';
import { withHiddenArguments, withHiddenSecrets } from '../../src/settings/index.ts';
import { TestProject } from '../support/project.ts';

type Variables = Record<string, string>;

const projectWith = (cluster: object, parts: object = {}): TestProject =>
  new TestProject({
    '.git/HEAD': '',
    'ottla.yaml': JSON.stringify({ cluster: { port: 'auto', console: false, metrics: false, ...cluster }, ...parts }),
  });

/** The variables of a shell after it has evaluated `ottla status --env`. */
async function variablesOf(project: TestProject, flags = '', env: Variables = {}): Promise<Variables> {
  const lines = await project.output(`status --env ${flags}`.trim(), 0, { env });
  const json = execFileSync(
    '/bin/sh',
    ['-c', 'eval "$1"; "$2" -p "JSON.stringify(process.env)"', 'sh', lines, process.execPath],
    { env },
  );
  return JSON.parse(json.toString()) as Variables;
}

async function topicsSeenWith(variables: Variables): Promise<string[]> {
  const {
    KAFKA_SASL_MECHANISM: mechanism = '',
    KAFKA_SASL_USERNAME: username,
    KAFKA_SASL_PASSWORD: password,
  } = variables;
  const admin = new Kafka({
    brokers: variables['KAFKA_BOOTSTRAP_SERVERS']?.split(',') ?? [],
    ssl: { ca: readFileSync(variables['KAFKA_SSL_CA_LOCATION'] ?? '') },
    sasl: { mechanism: mechanism.toLowerCase(), username, password } as SASLOptions,
    retry: { retries: 0 },
    logLevel: logLevel.NOTHING,
  }).admin();
  return admin
    .connect()
    .then(() => admin.listTopics())
    .finally(() => admin.disconnect());
}

test.each([
  ['PLAIN', {}],
  ['SCRAM and three brokers', { brokers: 3, config: { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' } }],
])(
  'with %s, each service gets its own credentials, which outlast a wipe',
  async (_, cluster) => {
    const acls = ['billing', 'kitchen'].map((name) => ({ principal: name, operations: ['Describe'], topic: name }));
    const project = projectWith(
      { secure: true, ...cluster },
      { topics: ['billing', 'kitchen'], acls, users: { kitchen: 'of-the-file' } },
    );
    await project.output('start -d');
    const billing = await variablesOf(project, '--user billing');
    const kitchen = await variablesOf(project, '--user kitchen');
    expect(kitchen['KAFKA_SASL_PASSWORD']).toBe('of-the-file');
    expect(await topicsSeenWith(kitchen)).toEqual(['kitchen']);
    expect(await project.output('topics', 0, { env: billing })).not.toContain('kitchen');
    await expect(topicsSeenWith({ ...billing, KAFKA_SASL_USERNAME: 'shop' })).rejects.toThrow(/authentication failed/i);
    await project.output('stop --wipe');
    await project.output('start -d');
    expect(await topicsSeenWith(billing)).toEqual(['billing']);
  },
  120_000,
);

test('with the variables of another project, a command reads with a note and changes nothing, and a start ignores them', async () => {
  const first = projectWith({ secure: true }, { topics: ['orders'] });
  const second = projectWith({});
  await first.output('start -d');
  const env = await variablesOf(first);
  await second.output('start -d', 0, { env });
  await second.output('restart');
  expect(await second.output('topics delete orders --execute', 1, { env })).toContain(
    `the broker of the project in ${first.folder}`,
  );
  expect(await second.output('topics', 0, { env })).toMatch(/Using the broker of the project in[^]*orders/);
  await first.output('topics create bills', 0, { env });
  expect(await second.output('topics create own', 0, { env: await variablesOf(second, '', env) })).toContain('own');
}, 120_000);

test('a data folder keeps its retention over a start in memory', async () => {
  const project = projectWith({}, { records: { orders: ['tea'] } });
  for (const line of ['start -d', 'stop', 'start -d --memory', 'stop']) await project.output(line);
  project.write('ottla.yaml', 'cluster: { port: auto, config: { log.retention.ms: 1000 } }');
  expect(await project.output('start -d', 2)).toContain('would change from 604800000 to 1000');
}, 120_000);

test('the folder of --secure of release 0.8 is taken over, and a changed file is not replaced', async () => {
  const project = projectWith({ secure: true });
  for (const line of ['start -d', 'stop']) await project.output(line);
  for (const name of ['.ottla-files', 'clients.json']) rmSync(project.path(`ottla-security/${name}`));
  project.write('ottla-security/client.py', '# of release 0.8');
  for (const line of ['start -d', 'topics', 'stop']) await project.output(line);
  writeFileSync(project.path('ottla-security/client.py'), '# of the user', { flag: 'a' });
  expect(await project.output('start -d', 1)).toMatch(
    /client\.py, but has not written that file, or it was changed since/,
  );
}, 120_000);

test.each([
  { valueBytes: 'AAAAAAEGdGVh' },
  { value: '\0\0\0\0\x01\x06tea' },
  '\0\0\0\0\x01\x06tea',
  { value: 'tea', schema: 1 },
])('the record %j of a contents file is refused for the schema id of another topic', async (record) => {
  const schemas = { 'refunds-value': { schema: '"string"' }, 'orders-value': { schema: '"bytes"' } };
  const project = projectWith({}, { schemas, records: { orders: [record] } });
  expect(await project.output('run -- true', 1)).toContain('belongs to refunds-value');
});

test('a secret prints masked, and so does each spelling of a flag that has one', () => {
  const secret = new Secret('s3cret');
  expect(`${secret.toString()} ${JSON.stringify({ secret })} ${inspect(secret)}`).not.toContain('s3cret');
  const line =
    '-c num.partitions=2 ssl.key.password=S --config=a.b=S -cssl.key.password=S --control-token S --control-token=S --console-connect http://a:S@b --as 3.9';
  expect(withHiddenSecrets(line.split(' ')).join(' ')).toBe(line.replace(/http:\S+|S/g, '[hidden]'));
});

test("a report hides the secrets among the words of the user's command", () => {
  const line =
    'mvn -Dsasl.password=S --password=S --api-token S --config=sasl.jaas.config=S -Dtest=PasswordTest --verbose secrets.py';
  expect(withHiddenArguments(line.split(' ')).join(' ')).toBe(line.replaceAll('S', '[hidden]'));
});
