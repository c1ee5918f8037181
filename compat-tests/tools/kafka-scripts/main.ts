/** Runs each case with the original script and with Ottla's against the same broker, and compares stdout and exit code. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startCluster } from '../../../src/test-kit/index.ts';
import { until } from '../../../test/support/until.ts';
import { Broker, freePort, PORT, type BrokerKind } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { adminCases, clusterCases } from './admin-cases.ts';
import { brokerCases, members, preparations } from './broker-cases.ts';
import { MARKS, type Case } from './case.ts';
import { dumpCases } from './dump-cases.ts';
import { groupCases } from './group-cases.ts';
import { offlineCases } from './offline-cases.ts';
import { prepareOverWire } from './preparing.ts';
import { recordCases } from './record-cases.ts';
import { originalCall, runOriginal, runOurs, startHost, type Places, type Result } from './scripts.ts';
import { serverCases } from './server-cases.ts';
import { spellingCases } from './spelling-cases.ts';
import { valueCases } from './value-cases.ts';

/** How long a broker may take to show a change, ms. */
const SETTLE_MS = 30_000;

const { values: options } = parseArgs({
  options: {
    broker: { type: 'string' },
    only: { type: 'string', default: '' },
    show: { type: 'boolean' },
    long: { type: 'boolean' },
  },
});
const tally = new Tally('kafka-scripts');
const folder = mkdtempSync(join(tmpdir(), 'ottla-kafka-scripts-'));
const host = await startHost(folder);

function comparable({ code, stdout, output }: Result, { ignored, isUnordered, says = '' }: Case): string[] {
  const text = ignored === undefined ? stdout : stdout.replace(ignored, '…');
  const lines = text.replace(new RegExp(Object.values(MARKS).join('|'), 'g'), '~').split('\n');
  assert(output.includes(says), `"${says}" is missing in: ${output}`);
  return [`exit code ${code}`, ...(isUnordered ? lines.sort() : lines), 'the end'];
}

async function compare(each: Case, places: Places): Promise<void> {
  const deadline = Date.now() + (/describe|--list|get-offsets|--verify|--topic __/.test(each.line) ? SETTLE_MS : 0);
  for (;;) {
    const [original, ours] = await Promise.all([runOriginal(host, each, places), runOurs(each, places)]);
    if (options.show) console.log(ours.output);
    const [expected, actual] = [comparable(original, each), comparable(ours, each)];
    const at = expected.findIndex((line, index) => line !== actual[index]);
    if (at === -1) return;
    const stderr = ours.output.slice(ours.stdout.length);
    assert(Date.now() < deadline, JSON.stringify({ line: at, original: expected[at], ours: actual[at], stderr }));
    await sleep(500);
  }
}

/** Starts a broker on a directory that Ottla's kafka-storage has formatted. */
async function startBroker(kind: BrokerKind, controller: string): Promise<Broker> {
  const configs = {
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://127.0.0.1:${PORT},CONTROLLER://${controller}`,
    'controller.quorum.bootstrap.servers': controller,
    'offsets.topic.num.partitions': '2',
    'share.coordinator.state.topic.num.partitions': '2',
    'transaction.state.log.num.partitions': '2',
    'transaction.partition.verification.enable': 'false',
    'group.streams.initial.rebalance.delay.ms': '0',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const line =
    'storage format -c FOLDER/file~ -t MkU3OEVBNTcwNTJENDM2Qg --standalone -S SCRAM-SHA-256=[name=first,password=secret]';
  return Broker.start(kind, configs, true, async ({ dataFolder, port }) => {
    const file = Object.entries({ ...configs, 'log.dirs': dataFolder })
      .map((config) => config.join('='))
      .join('\n')
      .replace(PORT, String(port));
    const { code, output } = await runOurs({ line, file }, { FOLDER: folder });
    assert.equal(code, 0, output);
  });
}

/** Creates the topics and groups that the cases read. Returns the id of a topic. */
async function prepare(places: Places): Promise<string> {
  const printed = async (each: Case): Promise<string> => {
    const { code, output } = await runOriginal(host, each, places);
    assert.equal(code, 0, output);
    return output;
  };
  assert.match(await printed({ line: 'configs --describe --user first' }), /SCRAM-SHA-256=iterations=4096/);
  for (const each of preparations) await printed(each);
  for (const [name, property] of Object.entries(members)) {
    const line = `console-consumer --topic payments --group ${name} --command-property ${property}`;
    await host.ask('start', { name, ...originalCall({ line }, places) });
    await until(async () =>
      (await printed({ line: `consumer-groups --describe --group ${name}` })).includes('payments'),
    );
  }
  await host.ask('start', {
    name: 'workers',
    ...originalCall({ line: 'console-share-consumer --topic payments --group workers' }, places),
  });
  await until(async () => /payments +2/.test(await printed({ line: 'share-groups --describe --group workers' })));
  return /TopicId: (\S+)/.exec(await printed({ line: 'topics --describe --topic payments' }))?.[1] ?? '';
}

async function compareAll(name: string, all: readonly Case[], places: Places): Promise<void> {
  for (const each of all.filter(({ line }) => new RegExp(options.only).test(line)))
    await tally.check(`${name}: ${each.line}`, () => compare(each, places), 70_000);
}

async function runAgainstCluster(): Promise<void> {
  const cluster = await startCluster();
  try {
    const places = { FOLDER: folder, SERVER: cluster.bootstrapServers };
    await compare({ line: 'topics --create --topic m~ --replica-assignment 1:2,2:1' }, places);
    cluster.cut(3, [1, 2]);
    await compareAll('cluster', clusterCases, places);
  } finally {
    await cluster.stop();
  }
}

async function runAgainst(kind: BrokerKind): Promise<void> {
  const controller = `127.0.0.1:${await freePort()}`;
  const broker = await startBroker(kind, controller);
  try {
    const places = { FOLDER: folder, SERVER: broker.address, CONTROLLER: controller, TOPIC_ID: '' };
    places.TOPIC_ID = await prepare(places);
    const endHeartbeats = await prepareOverWire(broker.port);
    const all = [
      ...(kind === 'ottla' ? offlineCases : []),
      ...brokerCases,
      ...spellingCases,
      ...(kind === 'ottla' ? serverCases : []),
      ...groupCases,
      ...adminCases,
      ...recordCases,
      ...(options.long && kind === 'ottla' ? valueCases : []),
    ];
    await compareAll(kind, all, places);
    endHeartbeats();
    for (const name of [...Object.keys(members), 'workers']) await host.ask('stop', { name });
    await broker.down();
    await compareAll(kind, dumpCases(broker.dataFolder, folder), places);
  } finally {
    broker.abandon();
  }
}

for (const kind of ['ottla', 'apache'] as const)
  if (kind === (options.broker ?? (options.long ? kind : 'ottla')))
    await tally.check(
      `${kind}: starts on a directory of kafka-storage, and runs all cases`,
      () => runAgainst(kind),
      options.long ? 2_000_000 : 700_000,
    );
if (options.broker !== 'apache') await tally.check('cluster: runs all cases', runAgainstCluster, 200_000);
await host.close();
rmSync(folder, { recursive: true, force: true });
tally.close();
process.exit();
