/** `ottla run --matrix` and `--coverage`. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { COMMAND, endAll, ottla } from '../support/command.ts';
import { until } from '../support/until.ts';

let folder = '';
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'ottla-matrix-'))));
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true });
});

const PRELUDE = `
  const { Kafka } = require(${JSON.stringify(join(dirname(COMMAND), '../../../../node_modules/kafkajs'))});
  const { startBroker } = require(${JSON.stringify(join(dirname(COMMAND), '../testing/index.cjs'))});
  const { env } = process;
  const client = (brokers = env.KAFKA_BROKERS.split(','), options) =>
    new Kafka({ brokers, clientId: 'shop', logLevel: 0, retry: { initialRetryTime: 5, retries: 9 }, ...options });
  const using = async (each, work) => { await each.connect(); try { return await work(each); } finally { await each.disconnect(); } };
  const size = (kafka) => using(kafka.admin(), async (admin) => (await admin.describeCluster()).brokers.length);`;

async function run(flags: string, code = ''): Promise<{ code: number | null; output: string }> {
  writeFileSync(join(folder, 'suite.cjs'), `${PRELUDE} (async () => { ${code} })()`);
  const running = ottla(['run', ...flags.split(' ').filter(Boolean), '--', process.execPath, 'suite.cjs'], {
    cwd: folder,
  });
  return { code: await running.ended, output: running.output() };
}

const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

test('runs each cell on a new cluster, goes on after a failure, and reports all', async () => {
  writeFileSync(join(folder, 'ottla.yaml'), 'matrix:\n  as: [2.8, 4.0]\n  brokers: [5]\n');
  const { code, output } = await run(
    '--matrix brokers=1,2 --junit matrix.xml --summary summary.md --evidence evidence',
    `const isNew = await using(client().admin(), (admin) => admin.createTopics({ topics: [{ topic: 'orders' }] }));
     const line = [JSON.parse(env.RUN_BY_OTTLA).as, await size(client()), isNew].join(' ');
     console.log(line);
     process.exitCode = line === '2.8 2 true' ? 7 : 0;`,
  );
  expect([code, output.match(/^\d.* true$/gm)]).toEqual([7, ['2.8 1 true', '2.8 2 true', '4.0 1 true', '4.0 2 true']]);
  expect(output).toMatch(
    /3 of 4 cells passed\nas +brokers +result +time\n2\.8 +1 +passed .*\n2\.8 +2 +failed with exit code 7 /,
  );
  expect(output).toMatch(/ottla run --matrix as=2\.8 --matrix brokers=2 -- \S+ suite\.cjs\n$/);
  expect(read('matrix.xml')).toMatch(/tests="4" failures="1"[^]*name="as=2.8 brokers=2" time="[\d.]+"><failure/);
  expect(read('summary.md')).toContain('| 2.8 | 2 | failed with exit code 7 |');
  expect(read('evidence/as=4.0,brokers=2/requests.txt')).toContain('CreateTopics');
}, 120_000);

test('test brokers get the values of their cell, and the report names each value that a test has set itself', async () => {
  const { code, output } = await run(
    '--matrix brokers=2 --matrix sign-in=mtls --matrix num.partitions=4',
    `for (const options of [{ cluster: { config: { 'num.partitions': 9 } } }, { config: { 'num.partitions': 2 } }]) {
       const broker = await startBroker(options);
       const kafka = client(broker.addresses, broker.security.kafkajs);
       const { topics } = await using(kafka.admin(), (admin) =>
         admin.createTopics({ topics: [{ topic: 'orders' }] }).then(() => admin.fetchTopicMetadata({ topics: ['orders'] })));
       console.log(broker.security.signIn, String(await size(kafka)), String(topics[0].partitions.length));
       await broker.stop();
     }`,
  );
  expect([code, output.match(/^mtls \d.*/gm)]).toEqual([0, ['mtls 2 4', 'mtls 2 2']]);
  expect(output).toContain("a test's broker has run without num.partitions=4, because the test sets num.partitions=2");
}, 120_000);

test('a client can sign in with the variables of its cell, and is refused with wrong ones', async () => {
  const { code, output } = await run(
    '--matrix sign-in=oauthbearer,aws-msk-iam',
    `const { spawnSync } = require('node:child_process');
     const topics = (env) => spawnSync(process.execPath, [${JSON.stringify(COMMAND)}, 'topics'], { env }).status;
     const wrong = Object.entries(env).flatMap(([name, value]) => (name.startsWith('WRONG_') ? [[name.slice(6), value]] : []));
     console.log(env.KAFKA_SASL_MECHANISM, topics(env) === 0 ? 'in' : 'out', topics({ ...env, ...Object.fromEntries(wrong) }) === 0 ? 'in' : 'out');`,
  );
  expect([code, output.match(/^[A-Z_]+ .*/gm)]).toEqual([0, ['OAUTHBEARER in out', 'AWS_MSK_IAM in out']]);
}, 120_000);

test.each([
  ['--as 2.8 --as 4.4', '--as is given twice'],
  ['--as 2.8 --matrix as=4.4', 'both --matrix and another flag set as'],
  ['--matrix as=2.7', 'as must be one of 2.8'],
  ['--matrix num.partition=1,2', 'a similar name is num.partitions'],
  ['--matrix broker=1,3', 'a similar name is brokers'],
  ['--matrix brokers=1,3 --data-dir data', 'new cluster in memory'],
  ['--junit matrix.xml', '--junit needs --matrix'],
  ['--strict --matrix ottla.strict=false', 'both --matrix and another flag set ottla.strict'],
  ['--matrix as=3.9 brokers=3', 'brokers=3 needs a flag of its own'],
])(
  '%s is refused',
  async (flags, text) => {
    const { code, output } = await run(flags, `require('node:fs').writeFileSync('ran', '')`);
    expect([code, output, existsSync(join(folder, 'ran'))]).toEqual([2, expect.stringContaining(text), false]);
  },
  60_000,
);

test('the fault rules in a coverage report provoke the errors that the clients have not met', async () => {
  const suite = `
    require('node:child_process').execFileSync(process.execPath, [${JSON.stringify(COMMAND)}, 'topics']);
    await using(client().producer(), (producer) => producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }));
    const own = await startBroker({ topics: ['orders'] });
    await own.produce('orders', 'coffee');
    await size(client(own.addresses));
    await own.stop();`;
  type Coverage = { clients: { apis: object }[]; neverMet: { api: string; error: string; rule: object }[] };
  await run('--topics orders --coverage first.json', suite);
  const first = JSON.parse(read('first.json')) as Coverage;
  expect(first.clients).toMatchObject([
    { clientId: 'shop', apis: { ApiVersions: { versions: { 2: 2 } }, Produce: { versions: { 7: 1 } } } },
  ]);
  const open = first.neverMet.filter(({ api }) => api === 'Produce');
  expect(open.map(({ error }) => error)).not.toContain('UNKNOWN_TOPIC_ID');
  writeFileSync(join(folder, 'faults.json'), JSON.stringify(open.map(({ rule }) => rule)));
  const { code } = await run('--topics orders --faults faults.json --matrix as=2.8,4.4 --coverage next.json', suite);
  const next = JSON.parse(read('next.json')) as Coverage;
  expect([code, open.length, next.neverMet.filter(({ api }) => api === 'Produce')]).toEqual([0, 7, []]);
  expect(next.clients[0]?.apis).toMatchObject({
    Produce: { versions: { 7: 16 }, errors: Object.fromEntries(open.map(({ error }) => [error, 2])) },
  });
}, 120_000);

test('a flag reduces the matrix of the file to one reported cell, whose values override the cluster settings', async () => {
  const file =
    'cluster: { strict: true }\nmatrix:\n  as: [2.8, 3.9]\n  ottla.strict: [false]\n  log.retention.ms: [9223372036854775807]\n';
  writeFileSync(join(folder, 'ottla.yaml'), file);
  const { code, output } = await run(
    '--as 3.9 --junit matrix.xml',
    'console.log("strict:", JSON.parse(env.RUN_BY_OTTLA).strict); await size(client());',
  );
  expect([code, output]).toEqual([0, expect.stringContaining('strict: undefined')]);
  expect(read('matrix.xml')).toContain('as=3.9 ottla.strict=false log.retention.ms=9223372036854775807');
});

test("a cell fails if only Ottla's own commands have connected", async () => {
  const words = JSON.stringify([COMMAND, 'topics', 'create', 'orders']);
  const { code, output } = await run(
    '--matrix as=3.9',
    `require('node:child_process').execFileSync(process.execPath, ${words})`,
  );
  expect([code, output]).toEqual([1, expect.stringContaining("except Ottla's own commands")]);
});

test("a cell passes if Ottla's own command has written a record", async () => {
  const words = JSON.stringify([COMMAND, 'produce', 'orders']);
  const suite = `require('node:child_process').execFileSync(process.execPath, ${words}, { input: 'tea' })`;
  expect((await run('--topics orders --matrix as=3.9', suite)).code).toBe(0);
});

test('a cell fails if no client has connected, and Go gets no cache of test results', async () => {
  const { code, output } = await run('--matrix as=3.9', 'console.log(env.GOFLAGS)');
  expect([code, output]).toEqual([
    1,
    expect.stringMatching(/-count=1[^]*0 of 1 cells passed[^]*no Kafka client has connected/),
  ]);
});

test('a cell that a signal ends is reported as interrupted, and not as failed', async () => {
  const words = ['run', '--matrix', 'as=3.9,4.4', '--', 'sh', '-c', 'echo running; sleep 60'];
  const running = ottla(words, { cwd: folder });
  await until(() => running.output().includes('running'), 'the command runs');
  running.process.kill('SIGINT');
  expect([await running.ended, running.output()]).toEqual([
    130,
    expect.stringMatching(/3\.9 +interrupted.*\n4\.4 +not run/),
  ]);
});
