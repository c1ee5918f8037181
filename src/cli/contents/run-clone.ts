import { join, resolve } from 'node:path';
import { counted, InvariantError, messageOf, shellWord } from '../../base/index.ts';
import { flagsForCopy, guardCopy } from '../../broker/index.ts';
import { asValue, describeUsers, isKafkaError, type Client } from '../../client/index.ts';
import { securityProtocols, type Properties } from '../../config/index.ts';
import {
  CloneFolder,
  executeClone,
  layoutFlag,
  MAX_LAST,
  omissionSections,
  partFlags,
  planClone,
  previewSections,
  section,
  shortened,
  SPARE_BYTES,
  summarize,
  verifyClone,
  type CloneSource,
  type Layout,
  type Selection,
  type TransferOptions,
} from '../../operations/clone/index.ts';
import { pointInTime, UsageError } from '../session/arguments.ts';
import { bytesText } from '../output/text.ts';
import type { Session } from '../session/session.ts';
import { CONTROLLER_ID, DEFAULT_DATA_DIR, newClusterFolders, refuseFile, voterFolder } from '../../settings/index.ts';
import type { NewFolders } from '../../remote/new-cluster/index.ts';

export interface CloneOptions {
  readonly dataDir?: string;
  readonly brokers?: number;
  readonly voters?: number[];
  readonly execute?: true;
  readonly verify?: true;
  readonly verifyAll?: true;
  readonly throttle?: number;
  readonly topic?: string[];
  readonly excludeTopic?: string[];
  readonly group?: string[];
  readonly last?: number;
  readonly since?: string;
  readonly records: boolean;
  readonly keepRecords?: true;
  readonly skipDenied?: true;
  readonly schemaRegistry?: string;
}

/** Without a terminal, the progress is a line at this interval. */
const LOG_INTERVAL_MS = 10_000;
/** The second pass of a run reads only new records, which compaction rarely reaches first. */
const MAX_PASSES = 3;

interface Run {
  readonly session: Session;
  readonly options: CloneOptions;
  readonly source: CloneSource;
  /** Kafka's number of a security protocol with which clients sign in. Undefined if the source does not tell. */
  readonly protocols: readonly number[] | undefined;
  readonly folder: CloneFolder;
  readonly selection: Selection;
}

/** `ottla clone` */
export async function runClone(session: Session, options: CloneOptions): Promise<void> {
  const { fs, clock } = session.environment;
  if (options.dataDir === '') throw new UsageError('--data-dir is empty: name a folder');
  if ((options.last ?? 0) > MAX_LAST) throw new UsageError(`--last can be at most ${MAX_LAST}: use --since`);
  const records = recordsOf(options, (text) => pointInTime(text, clock.now()));
  const path = resolve(session.terminal.cwd(), options.dataDir ?? DEFAULT_DATA_DIR);
  refuseFile(fs, path);
  const open = (): CloneFolder =>
    new CloneFolder(session.environment, path, options, (layout) => nodesIn(path, layout));
  let folder = open();
  try {
    const selection = {
      topics: options.topic ?? [],
      excludedTopics: options.excludeTopic ?? [],
      groups: options.group ?? [],
      records,
      // A forgotten flag must not let records expire.
      keepsRecords: options.keepRecords ?? folder.earlier?.selection.keepsRecords ?? false,
      skipsDenied: options.skipDenied ?? false,
    };
    const properties = await session.properties();
    const hasRegistry = properties.has('schema.registry.url');
    const isFallback = options.schemaRegistry === undefined && folder.earlier?.usesRegistry !== true;
    const registry = hasRegistry ? { client: await session.registry(), isFallback } : undefined;
    const source = { client: await session.client(), registry, onThrottled: quotaNotes(session) };
    const protocols = await signInProtocols(properties, source.client);
    const run = { session, options, source, folder, selection, protocols };
    if (options.verify === true || options.verifyAll === true) return await verify(run);
    let earlier = await copy(run, undefined);
    while (earlier !== undefined) {
      folder.close();
      folder = open();
      earlier = await copy({ ...run, folder }, earlier);
    }
  } finally {
    folder.close();
  }
}

/** TLS counts only with a certificate of the client. */
async function signInProtocols(properties: Properties, client: Client): Promise<number[] | undefined> {
  const protocol = properties.get('security.protocol')?.toUpperCase();
  const hasCertificate = properties.has('ssl.keystore.location') || properties.has('ssl.keystore.key');
  const signsIn = protocol?.startsWith('SASL_') === true || (protocol === 'SSL' && hasCertificate);
  if (signsIn) return [securityProtocols.findIndex((each) => each === protocol)];
  // A source with users has another listener for them.
  const users = await describeUsers(client).catch(asValue);
  if (isKafkaError(users) || users.some(({ error }) => error !== undefined)) return undefined;
  return users.length > 0 ? [securityProtocols.indexOf('SASL_PLAINTEXT')] : [];
}

function recordsOf({ last, since, records }: CloneOptions, timeOf: (text: string) => number): Selection['records'] {
  if (last !== undefined) return { kind: 'last', count: last };
  if (since !== undefined) return { kind: 'since', text: since, timeMs: timeOf(since) };
  return { kind: records ? 'all' : 'none' };
}

/** Returns a function that explains the pauses of a quota, at most once in each interval. */
function quotaNotes({ environment: { clock }, output, progress }: Session): (ms: number) => void {
  let notedMs = -Infinity;
  return (ms) => {
    if (clock.elapsed() - notedMs < LOG_INTERVAL_MS) return;
    notedMs = clock.elapsed();
    progress.clear();
    output.note(
      `A quota of the source pauses the reading for ${Math.ceil(ms / 1000)} s: raise consumer_byte_rate or request_percentage for this user or client id.`,
    );
  };
}

function nodesIn(folder: string, { brokers, voters = [] }: Layout): NewFolders {
  const nodes = voters.map((nodeId) => ({ nodeId, folder: join(folder, voterFolder(nodeId)) }));
  if (nodes[0] !== undefined) return { brokers: nodes, controller: nodes[0] };
  if (brokers === undefined) return { brokers: [{ nodeId: 1, folder }], controller: { nodeId: 1, folder } };
  const folders = newClusterFolders(folder, brokers);
  return { brokers: folders.brokers, controller: { nodeId: CONTROLLER_ID, folder: folders.controller } };
}

type Cloned = Awaited<ReturnType<typeof executeClone>>;

/** The completed passes of a run. */
interface Passes {
  readonly count: number;
  readonly bytes: number;
  readonly startedMs: number;
}

/** Makes one pass. Resolves to undefined unless the folder needs another one. */
async function copy(run: Run, earlier: Passes | undefined): Promise<Passes | undefined> {
  const { session, options, source, folder, selection } = run;
  const { output, environment } = session;
  const plan = await planClone(source, folder, selection, environment, 'copy');
  const summary = summarize(plan);
  const rows = summary.topics.map(({ name, partitions, offsets, newOffsets, newBytes }) => ({
    topic: name,
    partitions,
    offsets,
    'to copy': newOffsets,
    size: newBytes === null ? 'unknown' : bytesText(newBytes),
  }));
  const isKnown = summary.topics.every(({ newBytes }) => newBytes !== null);
  const heading = `From cluster ${plan.sourceClusterId}: ${counted(rows.length, 'topic')}, ${isKnown ? 'about' : 'at least'} ${bytesText(summary.diskBytes)} to write`;
  // A run on a complete folder keeps the new records once more, until it has all of them.
  const staged = summary.topics.reduce((sum, { newBytes }) => sum + (newBytes ?? 0), 0);
  const neededBytes = summary.diskBytes + (folder.isFinished ? staged + SPARE_BYTES : 0);
  const { freeBytes } = folder;
  const preview = [`${heading}, ${bytesText(freeBytes)} free`, rows, ...previewSections(plan)];
  const lack = `the disk has ${bytesText(freeBytes)} free, and the run needs about ${bytesText(neededBytes)}`;
  const name = shellWord(options.dataDir ?? DEFAULT_DATA_DIR);
  const flags = plan.omissions.denied.size > 0 && !selection.skipsDenied ? '--execute --skip-denied' : '--execute';
  if (options.execute !== true) {
    await output.result({ ...summary, freeBytes }, ...preview, `Nothing was changed. Add ${flags} to write ${name}.`);
    if (neededBytes > freeBytes) output.fail(`${lack}: make room, or select less`);
    return undefined;
  }
  if (earlier !== undefined) preview.unshift('\nAnother pass reads the records that may have replaced compacted ones.');
  if (!output.isJson) await output.result(summary, ...preview);
  else if (plan.omissions.denied.size > 0) output.note(omissionSections(plan).join('\n'));
  // The estimate can be too high, and a full disk loses nothing.
  if (neededBytes > freeBytes) output.note(`Warning: ${lack}.`);
  const startedMs = earlier?.startedMs ?? environment.clock.elapsed();
  const count = (earlier?.count ?? 0) + 1;
  const onComplete = (): void => guardCopy(environment.fs, folder.nodes.brokers, run.protocols);
  const pass = { ...transferOptions(run, 'Copied'), isLastPass: count === MAX_PASSES, onComplete };
  let cloned: Cloned;
  try {
    cloned = await executeClone(source.client, plan, folder, environment, pass);
  } catch (error) {
    if (
      !(folder.isMarkedUnfinished || folder.isFinished) ||
      error instanceof InvariantError ||
      (Error.isError(error) && error.name === 'TypeError')
    )
      throw error;
    session.progress.clear();
    const state = folder.isFinished
      ? 'is as the last complete run has left it, and a broker can start from it. The same command tries again'
      : 'is incomplete, and no broker starts from it until a run succeeds. The same command continues';
    output.fail(`${messageOf(error)}\n${name} ${state}; --exclude-topic leaves out a topic that keeps failing.`);
    session.reportInterruption();
    return undefined;
  }
  session.progress.clear();
  const passes = { count, bytes: (earlier?.bytes ?? 0) + cloned.bytes, startedMs };
  if (cloned.needsPass) return passes;
  await reportCopy(run, summary, cloned, passes);
  return undefined;
}

async function reportCopy(
  { session: { output, environment }, options, folder, protocols }: Run,
  summary: ReturnType<typeof summarize>,
  { unconfirmed, overtaken }: Cloned,
  { bytes, startedMs }: Passes,
): Promise<void> {
  const name = shellWord(options.dataDir ?? DEFAULT_DATA_DIR);
  const seconds = ((environment.clock.elapsed() - startedMs) / 1000).toFixed(1);
  const start =
    folder.layout.voters === undefined
      ? `start the cluster:\n  ottla start --data-dir ${name}${flagsForCopy(protocols, summary.acls > 0)} ${layoutFlag(folder.layout)}`.trimEnd()
      : `give each node its folder in ${name} (docs/operating/moving.md).`;
  await output.result(
    { ...summary, copiedBytes: bytes, unconfirmed, overtaken },
    `\nCopied ${bytesText(bytes)} in ${seconds} s. Run the same command for newer records, or ${start}`,
  );
  if (unconfirmed.length > 0)
    output.fail(
      `tombstones may be missing in ${shortened(unconfirmed).join(', ')}, which took longer to read than delete.retention.ms: --verify finds that, and a longer delete.retention.ms prevents it`,
    );
  if (overtaken.length > 0)
    output.fail(
      `keys may be missing in ${shortened(overtaken).join(', ')}, because compaction may have replaced them by records after the copy: run the command again, if necessary with a longer delete.retention.ms or without producers`,
    );
}

async function verify(run: Run): Promise<void> {
  const { session, source, folder, selection, options } = run;
  const { output } = session;
  const cloned = folder.earlier?.selection ?? selection;
  const stored = partFlags(cloned).join(' ');
  const [given, expected] = [selection, cloned].map((each) => partFlags({ ...each, excludedTopics: [] }).join(' '));
  if (given !== '' && given !== expected)
    throw new UsageError(`--verify compares what was cloned, which is ${stored === '' ? 'the whole source' : stored}`);
  const { plan, differences, isDamaged, bytes, earlierOffsets } = await verifyClone(
    source,
    folder,
    session.environment,
    {
      ...transferOptions(run, 'Compared'),
      repeatsAll: options.verifyAll === true,
      excludedTopics: selection.excludedTopics,
    },
  );
  session.progress.clear();
  const { missing, denied } = summarize(plan);
  const isEqual = differences.length === 0;
  const compared = `${counted(plan.topics.length, 'topic')} with ${bytesText(bytes)}, and ${counted(plan.groups.length, 'group')}`;
  await output.result(
    {
      isEqual,
      differences,
      comparedBytes: bytes,
      earlierOffsets,
      ignored: Object.fromEntries(plan.omissions.ignored),
      missing,
      denied,
    },
    ...omissionSections(plan),
    earlierOffsets === 0
      ? ''
      : `Verified before: ${counted(earlierOffsets, 'offset')}, which --verify-all reads again.`,
    isEqual
      ? `The folder equals the source${stored === '' ? '' : ` for ${stored}`}: ${compared}.`
      : section('Different:', shortened(differences)),
  );
  const consequence = isDamaged ? '. No broker starts from it until you' : ': to update it,';
  if (!isEqual) output.fail(`the folder differs from the source${consequence} run \`ottla clone --execute\` again`);
}

function transferOptions({ session, options, source }: Run, verb: string): TransferOptions {
  const { clock } = session.environment;
  const startedMs = clock.elapsed();
  let loggedMs = startedMs;
  return {
    bytesPerSecond: options.throttle ?? Infinity,
    signal: session.stopSignal(),
    onThrottled: source.onThrottled,
    onProgress(bytes, part) {
      const now = clock.elapsed();
      const rate = bytesText((1000 * bytes) / Math.max(1, now - startedMs));
      const text = `${verb} ${Math.floor(100 * part)}% of the offsets: ${bytesText(bytes)}, ${rate}/s`;
      session.progress.show(text);
      if (session.terminal.stderr.isTTY === true || now - loggedMs < LOG_INTERVAL_MS) return;
      loggedMs = now;
      session.output.note(text);
    },
  };
}
