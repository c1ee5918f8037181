/**
 * Puts each client into each situation, all at the same time. Clients keep their default ids, so each cell has a user of its own. A
 * program gets its actors as `ROLE,USER,PASSWORD,TOPIC,OPTION`.
 */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import kafkajs from 'kafkajs';
import type { Finding } from '../../../src/observing/index.ts';
import { factLines, type ClientReport } from '../../../src/admin/index.ts';
import { repository } from '../../support/brokers.ts';
import { javaCommand, Program, type Command } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { compiledGo, compiledJava, confluentPython } from '../../support/toolchain.ts';
import { asFlags, kafkaAt, PATIENCE_MS } from '../../tools/console/served.ts';
import { SITUATIONS } from './situations.ts';

const { values: options } = parseArgs({
  options: { brokers: { type: 'string', default: '2' }, show: { type: 'boolean', default: false } },
});
/** A cell must keep its result for this time, which is longer than a fetch waits. */
const HOLD_MS = 6_000;

const file = (name: string): string => join(import.meta.dirname, name);
const CLIENTS: Readonly<Record<string, Command>> = {
  kafkajs: { command: process.execPath, args: [file('clients.cjs')] },
  java: javaCommand(await compiledJava([file('ExplainedClients.java')]), 'ExplainedClients', []),
  librdkafka: { command: (await confluentPython()).python, args: [file('clients.py')] },
  'franz-go': { command: await compiledGo(file('../../test-kit/first-test/go'), 'explain'), args: [] },
};

const cells = Object.keys(CLIENTS).flatMap((client) =>
  Object.entries(SITUATIONS).map(([title, situation]) => ({ ...situation, client, name: `${client}-${title}` })),
);
type Cell = (typeof cells)[number];

const users = ['admin', ...cells.map(({ name }) => name)].map((name) => `user_${name}="secret"`).join(' ');
const CONFIGS = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
  'inter.broker.listener.name': 'SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" ${users};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'allow.everyone.if.no.acl.found': 'true',
  'auto.create.topics.enable': 'false',
};

/** Returns a function that writes the records of one second. */
async function prepare(servers: string): Promise<() => Promise<void>> {
  const kafka = kafkaAt(servers, 'admin', { sasl: { mechanism: 'plain', username: 'admin', password: 'secret' } });
  const admin = kafka.admin();
  await admin.createTopics({
    // The wait of kafkajs fails at a broker that does not know a topic yet. Its producers retry.
    waitForLeaders: false,
    topics: cells.map(({ name, partitions = 1, configs = {} }) => ({
      topic: name,
      numPartitions: partitions,
      configEntries: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
    })),
  });
  const { AclOperationTypes: operations, AclResourceTypes: resources, AclPermissionTypes: permissions } = kafkajs;
  const acl = cells.flatMap(({ name, denied }) => {
    if (denied === undefined) return [];
    const [operation, resource] = denied;
    const common = {
      resourceType: { Topic: resources.TOPIC, Group: resources.GROUP, TransactionalId: resources.TRANSACTIONAL_ID }[
        resource
      ],
      resourceName: name,
      resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
      principal: `User:${name}`,
      host: '*',
    };
    const refused = { Read: operations.READ, Write: operations.WRITE, All: operations.ALL }[operation];
    return [
      { ...common, operation: operations.ALL, permissionType: permissions.ALLOW },
      { ...common, operation: refused, permissionType: permissions.DENY },
    ];
  });
  await admin.createAcls({ acl });
  const indexesOf = ({ partitions = 1 }: Cell): number[] => Array.from({ length: partitions }, (_, index) => index);
  const batchOf = (isChosen: (cell: Cell) => boolean, allPartitions = true) => ({
    topicMessages: cells.filter(isChosen).map((cell) => ({
      topic: cell.name,
      messages: (allPartitions || cell.members ? indexesOf(cell) : [0]).map((partition) => ({
        partition,
        value: 'tea',
      })),
    })),
  });
  const plain = kafka.producer();
  const open = kafka.producer({ transactionalId: 'open', transactionTimeout: 900_000 });
  const short = kafka.producer({ transactionalId: 'short' });
  for (const producer of [plain, open, short]) await producer.connect();
  for (const _ of [1, 2])
    await plain.sendBatch(batchOf(({ role, records }) => role === 'consume' && records !== 'none'));
  await (await open.transaction()).sendBatch(batchOf(({ records }) => records === 'open transaction'));
  // The admin client of kafkajs would join each group to set its offsets.
  const offsets = await short.transaction();
  for (const cell of cells.filter(({ committed }) => committed !== undefined)) {
    const partitions = indexesOf(cell).map((partition) => ({ partition, offset: String(cell.committed) }));
    await offsets.sendOffsets({ consumerGroupId: cell.name, topics: [{ topic: cell.name, partitions }] });
  }
  await offsets.commit();
  return async () => {
    await plain.sendBatch(batchOf(({ records }) => records === 'later', false));
    const transaction = await short.transaction();
    await transaction.sendBatch(batchOf(({ records }) => records === 'transactions'));
    await transaction.commit();
  };
}

/** Undefined if the screen and the findings are right. */
function mistakeIn(cell: Cell, clients: readonly ClientReport[], findings: readonly Finding[]): string | undefined {
  const { name, cause, role, client, denied, isMisspelt, isLost = false, members = 1 } = cell;
  const lines = clients
    .filter(({ principal }) => principal === `User:${name}`)
    .flatMap((each) => factLines(each, Date.now()).map((line) => line.join(' ').replaceAll(name, 'NAME')));
  const causes = lines.filter((line) => /^(refused|waits)/.test(line));
  const works = lines.some((line) => (role === 'produce' ? /^writes NAME \(1 record/ : /^reads NAME$/).test(line));
  // The first of two members can read and commit all records before the second gets its partition.
  const mayHaveTakenOver = (line: string): boolean => members > 1 && line.includes('has already read everything');
  const isOfOtherKind = (line: string): boolean =>
    line.startsWith('waits') && cause?.test(line) !== true && !mayHaveTakenOver(line);
  if (
    cause === undefined
      ? !works || causes.length > 0
      : !causes.some((line) => cause.test(line)) || causes.some(isOfOtherKind)
  )
    return lines.join('\n') || 'the client is not shown';
  const isFound = findings.some(
    ({ kind, evidence }) =>
      kind === 'refused-write' && [name, `${name}x`].includes(evidence.topic ?? evidence.transactionalId ?? ''),
  );
  // franz-go asks for its first topic in the same way to read it and to write it.
  const isUnknown =
    client === 'franz-go' &&
    role === 'produce' &&
    (isMisspelt === true || (denied?.[0] === 'All' && denied[1] === 'Topic'));
  return isFound === isLost || isUnknown ? undefined : `refused-write is ${isFound ? 'found' : 'missing'}`;
}

async function checkCluster(tally: Tally, brokers: number): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'ottla-explain-'));
  const where = { cwd, env: { ...process.env, XDG_STATE_HOME: cwd }, maxBuffer: Infinity };
  const main = join(repository, 'dist/cli/main.js');
  const ottla = async (...words: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [main, ...words], where)).stdout;
  const size = brokers > 1 ? ['--brokers', String(brokers)] : [];
  await ottla(
    'start',
    '-d',
    '--memory',
    '--no-metrics',
    '--no-console',
    '--no-schema-registry',
    ...size,
    ...asFlags(CONFIGS),
  );
  process.once('exit', () => {
    execFileSync(process.execPath, [main, 'stop'], where);
    rmSync(cwd, { recursive: true });
  });
  const { bootstrapServers } = JSON.parse(await ottla('status', '--json')) as { bootstrapServers: string };
  const writeMore = await prepare(bootstrapServers);
  const programs = Object.entries(CLIENTS).map(([client, command]) => {
    const actors = cells
      .filter((cell) => cell.client === client)
      .flatMap(({ role, name, hasWrongPassword, isMisspelt, option = '', members = 1 }) =>
        Array<string>(members).fill(
          [role, name, hasWrongPassword ? 'wrong' : 'secret', isMisspelt ? `${name}x` : name, option].join(),
        ),
      );
    return new Program(client, { ...command, args: [...command.args, bootstrapServers, ...actors] });
  });
  for (const program of programs) program.start();
  let mistakes = new Map<Cell, string | undefined>();
  const untilMs = performance.now() + PATIENCE_MS;
  for (let wrongMs = performance.now(); performance.now() < Math.min(wrongMs + HOLD_MS, untilMs); await sleep(1_000)) {
    await writeMore();
    const clients = JSON.parse(await ottla('explain', '--json')) as ClientReport[];
    const findings = JSON.parse(await ottla('explain', 'findings', '--json')) as Finding[];
    mistakes = new Map(cells.map((cell) => [cell, mistakeIn(cell, clients, findings)]));
    if (mistakes.values().some(Boolean)) wrongMs = performance.now();
  }
  if (options.show) console.log(await ottla('explain'), await ottla('explain', 'findings'));
  await Promise.all(programs.map((program) => program.kill()));
  for (const [{ name }, mistake] of mistakes)
    await tally.check(`${name}, ${brokers === 1 ? 'one broker' : 'a cluster'}`, async () =>
      assert.equal(mistake, undefined),
    );
}

const tally = new Tally('explain');
for (const brokers of options.brokers.split(',')) await checkCluster(tally, Number(brokers));
tally.close();
process.exit();
