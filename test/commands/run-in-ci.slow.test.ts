/** `ottla run` with `--findings-baseline` and `--evidence`. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { SharedFolder } from '../../src/base/index.ts';
import { TestProject } from '../support/project.ts';

const KAFKAJS = JSON.stringify(fileURLToPath(new URL('../../node_modules/kafkajs', import.meta.url)));

/** Writes with acks=1 to three generated topics, and to those of its arguments. */
const UNSAFE = `
  const producer = new (require(${KAFKAJS}).Kafka)({ clientId: 'shop-' + process.pid, brokers: [process.env.KAFKA_BROKERS], logLevel: 0 }).producer();
  const topics = [...[1, 2, 3].map(() => 'test-' + require('crypto').randomUUID()), ...process.argv.slice(2)];
  const topicMessages = topics.map((topic) => ({ topic, messages: [{ value: 'tea' }] }));
  producer.connect().then(() => producer.sendBatch({ acks: 1, topicMessages })).then(() => producer.disconnect());`;

test('a baseline accepts its recorded findings in later runs, and a new finding fails the run', async () => {
  const project = new TestProject({ 'suite.cjs': UNSAFE });
  const run = (flags: string, code: number, ...topics: string[]): Promise<string> =>
    project.output(
      [...`run --findings-baseline accepted.json${flags} --`.split(' '), process.execPath, 'suite.cjs', ...topics],
      code,
    );
  expect(await run('', 2)).toContain('accepted.json does not exist; add --update-baseline');
  await run(' --update-baseline', 0);
  expect(await run('', 0)).toMatch(/ottla: accepted.json accepts \d findings? of this run.\n$/);
  const output = await run(' --findings-junit findings.xml', 3, 'orders');
  expect(output).toMatch(/not in accepted.json: [^]*writes to orders with acks=1/);
  expect(readFileSync(project.path('findings.xml'), 'utf8')).not.toContain('writes to test-');
}, 120_000);

const FAILING = `
  const { env } = process;
  const sasl = { mechanism: 'plain', username: env.KAFKA_SASL_USERNAME, password: env.KAFKA_SASL_PASSWORD };
  const ssl = { ca: [require('fs').readFileSync(env.KAFKA_SSL_CA_LOCATION)] };
  const kafkaAs = (sasl) => new (require(${KAFKAJS}).Kafka)({ brokers: [env.KAFKA_BROKERS], ssl, sasl, logLevel: 0, connectionTimeout: 30000, retry: { retries: 2 } });
  const [producer, admin] = [kafkaAs(sasl).producer(), kafkaAs(sasl).admin()];
  console.log('password ' + sasl.password);
  (async () => {
    await producer.connect();
    await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'tea' }] });
    await kafkaAs({ mechanism: 'plain', username: 'admin', password: 'a-secret' }).admin().connect().catch(() => {});
    const configEntries = [{ name: 'listener.name.sasl_ssl.ssl.key.password', value: 'a-secret' }];
    await admin.alterConfigs({ resources: [{ type: 4, name: '1', configEntries }] }).catch(() => {});
    process.exit(5);
  })();`;

test('a failed run leaves its log, requests, findings and groups, and no password', async () => {
  const project = new TestProject({
    'suite.cjs': FAILING,
    'kafka.yaml': '{ topics: [orders], users: { ada: a-secret }, groups: { kitchen: { orders: 0 } } }',
    'evidence/mine.txt': '',
  });
  new SharedFolder(project.path('evidence')).write({ 'cluster2-groups.json': 'of an earlier run' });
  const flags = 'run --secure --contents kafka.yaml --evidence evidence --'.split(' ');
  const output = await project.output([...flags, process.execPath, 'suite.cjs'], 5);
  expect(output).not.toContain('audit');
  const read = (name: string): string => readFileSync(project.path(`evidence/${name}`), 'utf8');
  const names = readdirSync(project.path('evidence'));
  expect(names).toEqual([
    '.ottla-files',
    'broker.log',
    'findings.txt',
    'groups.json',
    'mine.txt',
    'requests.jsonl',
    'requests.txt',
  ]);
  expect(read('broker.log')).toMatch(/audit action=SignIn .*AUTHENTICATION_FAILED/);
  expect(read('findings.txt')).toContain('warning unsafe-acks');
  expect(read('requests.txt')).toMatch(/→ Produce[^]*→ AlterConfigs/);
  expect(JSON.parse(read('groups.json'))).toMatchObject({
    groups: [{ groupId: 'kitchen', state: 'Empty', partitions: [{ topic: 'orders', committed: 0, end: 1, lag: 1 }] }],
  });
  expect(await project.output('trace evidence/requests.jsonl')).toContain('→ Produce');
  const texts = names.map(read).join('\n');
  const decoded = (texts.match(/[\w+/]{12,}/g) ?? []).map((word) => Buffer.from(word, 'base64').toString('latin1'));
  for (const password of ['a-secret', /password (\S+)/.exec(output)?.[1] ?? ''])
    expect([texts, ...decoded].filter((text) => text.includes(password))).toEqual([]);
}, 120_000);
