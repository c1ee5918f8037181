import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { apis } from '../../../src/wire/messages/index.ts';
import { answersApiVersions, Broker, FOLDER, repository } from '../../support/brokers.ts';
import { asRecorded, Recording } from '../../support/recorded.ts';
import { Tally } from '../../support/tally.ts';
import { zookeeperKafka } from '../../tools/clone/sources.ts';
import { mismatches } from './compare.ts';
import type { Conversation } from './conversation.ts';
import { differences, differencesPage } from './differences.ts';
import type { Listed } from './listed.ts';
import { pick } from './fit.ts';
import { LEFT_OUT, OLDER_RELEASES, olderDifferences } from './older-differences.ts';
import { conversations } from './lists/index.ts';
import { untilShareCoordinators } from './share-member.ts';
import { compareRandomRequests } from './random/index.ts';
import { Report, describeMismatch } from './report.ts';
import { fromSchema } from './schema/conversations.ts';
import { isOffered, limitVersions, Talk, type Address, type Step } from './talk.ts';

/** Configs for both brokers. The reference also gets those that a single node needs. */
const settings = {
  'log.dirs': ['data', 'data-2', 'data-3'].map((name) => `${FOLDER}/${name}`).join(','),
  // The records of these conversations have timestamps from 1970.
  'log.retention.ms': '-1',
  // The lists of groups must not depend on how long a run takes.
  'offsets.retention.check.interval.ms': '86400000',
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.assignment.interval.ms': '0',
  // Group members of finished conversations must not expire before the end of the run.
  'group.consumer.max.session.timeout.ms': '900000',
  'group.consumer.session.timeout.ms': '900000',
  'group.share.assignment.interval.ms': '0',
  'group.share.max.session.timeout.ms': '900000',
  'group.share.session.timeout.ms': '900000',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.streams.max.session.timeout.ms': '900000',
  'group.streams.session.timeout.ms': '900000',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
};
/** Number of conversations that run at the same time. */
const atOnce = 8;
/** After this time, the members and open transactions that conversations have left behind are expired. */
const expirationMs = 75_000;
const UNKNOWN_TRANSACTIONAL_ID = 105;
const INVALID_PRODUCER_ID_MAPPING = 49;
const ABORTED = 'the conversation was aborted';
const docsPage = join(repository, 'docs/reference/differences.md');

const { values: options } = parseArgs({
  options: {
    live: { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
    self: { type: 'boolean', default: false },
    as: { type: 'string' },
    against: { type: 'string' },
    reference: { type: 'string' },
    report: { type: 'string', default: join(repository, 'compat-tests/.cache/answers.md') },
    settings: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    random: { type: 'string' },
    write: { type: 'boolean', default: false },
  },
});
/** The release of Apache Kafka for `--as`. */
const older = options.as === undefined ? undefined : OLDER_RELEASES[options.as];
if (options.as !== undefined && older === undefined)
  throw new Error(`--as takes ${Object.keys(OLDER_RELEASES).join(' or ')}`);
const ofRelease = olderDifferences.filter(({ releases }) => releases.includes(options.as ?? ''));
if (options.settings) {
  for (const [name, value] of Object.entries(settings)) console.log(`${name}=${value}`);
  process.exit();
}
if (options.write) {
  writeFileSync(docsPage, differencesPage());
  process.exit();
}
/** Whether this is a complete run with Ottla, for which docs/reference/differences.md is valid. */
const isCompleteRun =
  !options.self && options.against === undefined && options.only === '' && options.random === undefined;
/** Whether Apache Kafka runs. Otherwise its responses come from the recording. */
const isLive =
  options.live || options.record || options.self || options.reference !== undefined || options.random !== undefined;
const testedBroker = options.against ?? (options.self ? 'Apache Kafka' : 'Ottla');

const tally = new Tally('answers');
const report = new Report();
const recording = new Recording<readonly Step[]>('answers', older);
const seen = new Set<Listed>();
const listedFor = (place: string, field: string): Listed | undefined =>
  [...differences, ...ofRelease].find(({ where, path }) => where.test(place) && path.test(field));

const nameOf = ({ api, title }: Conversation, version: number): string => `${api} v${version} ${title}`;

async function run(address: Address, conversation: Conversation, version: number): Promise<readonly Step[]> {
  const name = nameOf(conversation, version).replace(/[^a-zA-Z0-9]+/g, '-');
  const talk = new Talk(address, conversation.api, version, name);
  try {
    await conversation.run(talk);
  } catch (error) {
    talk.note(ABORTED, String(error));
  } finally {
    talk.close();
  }
  return talk.steps;
}

async function compare(
  one: Address | undefined,
  other: Address,
  conversation: Conversation,
  version: number,
): Promise<void> {
  const { api, title } = conversation;
  const name = nameOf(conversation, version);
  const [referenceSteps, testedSteps] = await Promise.all([
    one === undefined ? recording.get(name) : run(one, conversation, version).then((all) => recording.add(name, all)),
    run(other, conversation, version).then(asRecorded),
  ]);
  const found: string[] = [];
  const addDifference = (what: string): void => {
    found.push(what);
    report.addDifference(api, version, title, what);
  };
  const steps = Math.min(referenceSteps.length, testedSteps.length);
  if (steps === 0) addDifference('no responses were compared');
  if (referenceSteps.length !== testedSteps.length && (older === undefined || listedFor(`${name}: `, '') === undefined))
    addDifference('the conversation was aborted with one broker, or has changed since it was recorded');
  for (let i = 0; i < steps; i++) {
    const [reference, tested] = [referenceSteps[i], testedSteps[i]];
    const label = reference?.label ?? '';
    const listedHere = new Set<Listed>();
    const unexpected = mismatches(reference?.outcome, tested?.outcome).filter((each) => {
      const listed = listedFor(`${name}: ${label}`, each.path);
      if (listed === undefined || options.self) return true;
      listedHere.add(listed);
      seen.add(listed);
      return false;
    });
    report.count(api, version, listedHere, unexpected.length === 0);
    if (unexpected.length > 0) addDifference(`${label}: ${unexpected.map(describeMismatch).join('; ')}`);
    // A conversation of an older release ends, with both brokers, where it needs something newer.
    if (label === ABORTED && older === undefined) addDifference(`${label}: ${String(reference?.outcome)}`);
  }
  if (found.length === 0) tally.ok(`${name} (${steps})`);
  else tally.fail(name, `${found.length} differences: ${found.join('; ')}`);
}

async function compareAll(one: Address | undefined, other: Address): Promise<void> {
  const generated = [...(await advertised(other)).keys()]
    .flatMap((apiKey) => apis.get(apiKey)?.name ?? [])
    .flatMap(fromSchema);
  const chosen = [...generated, ...conversations]
    .flatMap((conversation) => conversation.versions.map((version) => ({ conversation, version })))
    .filter(({ conversation, version }) => isOffered(conversation.api, version))
    .filter(({ conversation, version }) => LEFT_OUT[options.as ?? '']?.test(nameOf(conversation, version)) !== true)
    .filter(({ conversation, version }) => new RegExp(options.only).test(nameOf(conversation, version)));
  const together = chosen.filter(({ conversation }) => !conversation.alone);
  const worker = async (): Promise<void> => {
    for (let next = together.shift(); next !== undefined; next = together.shift())
      await compare(one, other, next.conversation, next.version);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  // Members and transactions of finished conversations must not expire while the other conversations list them.
  if (options.only === '') await sleep(expirationMs);
  for (const { conversation, version } of chosen)
    if (conversation.alone) await compare(one, other, conversation, version);
}

/** Returns the highest version of each API that a broker lists in ApiVersions. */
async function advertised(address: Address): Promise<Map<number, number>> {
  const talk = new Talk(address, 'ApiVersions', 3, 'advertised');
  const request = { clientSoftwareName: 'answers', clientSoftwareVersion: '1' };
  const answer = await talk.askUnrecorded('ApiVersions', request);
  talk.close();
  const apiKeys = (pick(answer, 'apiKeys') ?? []) as readonly {
    readonly apiKey: number;
    readonly maxVersion: number;
  }[];
  return new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]));
}

/**
 * Makes Apache Kafka create its internal topics and first producer ids, which it does on first use. Also creates the group with
 * the empty id, which all conversations share.
 */
async function createInternalTopics(address: Address): Promise<void> {
  const talk = new Talk(address, 'FindCoordinator', 6, 'createInternalTopics');
  const groups = Array.from({ length: 500 }, (_, i) => ({ groupId: `createInternalTopics-${i}` }));
  await talk.until('all group coordinators', async () => {
    await talk.askUnrecorded('FindCoordinator', {
      key: 'createInternalTopics',
      coordinatorKeys: ['createInternalTopics'],
    });
    const producer = await talk.askUnrecorded('InitProducerId', { transactionalId: null, transactionTimeoutMs: 1 });
    if (pick(producer, 'errorCode') !== 0) return false;
    const answer = await talk.askUnrecorded(
      'DescribeGroups',
      { groups: groups.map(({ groupId }) => groupId) },
      { version: 5 },
    );
    return groups.every((_, i) => pick(answer, 'groups', i, 'errorCode') === 0);
  });
  const transactionalIds = groups.map(({ groupId }) => groupId);
  await talk.until('all transaction coordinators', async () => {
    await talk.askUnrecorded('FindCoordinator', {
      keyType: 1,
      key: 'createInternalTopics',
      coordinatorKeys: ['createInternalTopics'],
    });
    if (!isOffered('DescribeTransactions')) {
      for (const transactionalId of transactionalIds)
        if (pick(await talk.askUnrecorded('EndTxn', { transactionalId }), 'errorCode') !== INVALID_PRODUCER_ID_MAPPING)
          return false;
      return true;
    }
    const answer = await talk.askUnrecorded('DescribeTransactions', { transactionalIds });
    return groups.every((_, i) => pick(answer, 'transactionStates', i, 'errorCode') === UNKNOWN_TRANSACTIONAL_ID);
  });
  const topic = await talk.topic('topic');
  if (older === undefined) await untilShareCoordinators(talk, topic);
  const topics = [{ ...topic, partitions: [{ committedMetadata: '' }] }];
  await talk.askUnrecorded('OffsetCommit', { groupId: '', topics }, { version: 9 });
  talk.close();
}

const started: { dispose(): Promise<void> }[] = [];

async function startWithZooKeeper(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-compat-'));
  const kafka = await zookeeperKafka(1, folder, {
    ...settings,
    'log.dirs': settings['log.dirs'].replaceAll(FOLDER, folder),
  });
  started.push({ dispose: () => kafka.dispose().then(() => rmSync(folder, { recursive: true })) });
  return kafka.addresses;
}

/** Returns the address of a running broker (HOST:PORT), or starts a broker. */
async function addressOf(running: string | undefined, kind: 'apache' | 'ottla'): Promise<Address> {
  if (running === undefined) {
    if (kind === 'apache' && options.as === '2.8') return addressOf(await startWithZooKeeper(), kind);
    if (older !== undefined) process.env['KAFKA_VERSION'] = older;
    const broker = await Broker.start(kind, {
      ...settings,
      ...(kind === 'ottla' && options.as && { 'ottla.as': options.as }),
    });
    started.push(broker);
    return { host: '127.0.0.1', port: broker.port };
  }
  const [, host, port] = /^(.+):(\d+)$/.exec(running) ?? [];
  if (host === undefined) throw new Error(`'${running}' is not HOST:PORT`);
  const address = { host, port: Number(port) };
  if (!(await answersApiVersions(address.port, host))) throw new Error(`no broker responds at ${running}`);
  return address;
}

try {
  const [one, other] = await Promise.all([
    isLive ? addressOf(options.reference, 'apache') : undefined,
    addressOf(options.against, options.self ? 'apache' : 'ottla'),
  ]);
  if (older !== undefined) limitVersions(await advertised(other));
  await Promise.all([one ?? [], other].flat().map(createInternalTopics));
  await sleep(200);
  if (options.random === undefined || one === undefined) {
    await compareAll(one, other);
    for (const difference of report.unexpectedDifferences()) console.log(`   ${difference}`);
    console.log(`   ${report.responses} responses compared; the report is in ${options.report}`);
    mkdirSync(dirname(options.report), { recursive: true });
    writeFileSync(options.report, report.page(testedBroker));
  } else await compareRandomRequests([one, other], options.random, tally);
  if (options.record) recording.save(options.only === '');
  if (isCompleteRun) {
    for (const difference of older === undefined ? differences : ofRelease)
      if (!seen.has(difference)) tally.fail(difference.what, 'this difference is listed but did not appear');
    await tally.check('docs/reference/differences.md is up to date (--write updates it)', () => {
      if (readFileSync(docsPage, 'utf8') !== differencesPage()) throw new Error('the page is out of date');
    });
  }
} catch (error) {
  tally.fail('both brokers can be compared', error);
} finally {
  await Promise.all(started.map((broker) => broker.dispose()));
}
tally.close();
process.exit();
