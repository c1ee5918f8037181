import { resolve } from 'node:path';
import { counted, isError, messageOf } from '../../base/index.ts';
import {
  CloneFolder,
  executeClone,
  MAX_LAST,
  omissionSections,
  partFlags,
  planClone,
  previewSections,
  section,
  shortened,
  summarize,
  verifyClone,
  type CloneSource,
  type Selection,
  type TransferOptions,
} from '../../tools/clone/index.ts';
import type * as Commands from '../../tools/commands/index.ts';
import { CONTROLLER_ID, DEFAULT_DATA_DIR, newClusterFolders, refuseFile } from '../../launch/index.ts';
import type { NewFolders } from '../../remote/new-cluster/index.ts';
import { shellWord } from '../shell-word.ts';

export interface CloneOptions {
  readonly dataDir?: string;
  readonly brokers?: number;
  readonly execute?: true;
  readonly verify?: true;
  readonly throttle?: number;
  readonly topic?: string[];
  readonly excludeTopic?: string[];
  readonly group?: string[];
  readonly last?: number;
  readonly since?: string;
  readonly records: boolean;
  readonly keepRecords?: true;
  readonly skipDenied?: true;
  readonly splitSegments?: true;
  readonly schemaRegistry?: string;
}

/** Without a terminal, the progress is a line at this interval. */
const LOG_INTERVAL_MS = 10_000;
/** The second pass of a run reads only new records, which compaction rarely reaches first. */
const MAX_PASSES = 3;

interface Run {
  readonly session: Commands.Session;
  readonly commands: typeof Commands;
  readonly options: CloneOptions;
  readonly source: CloneSource;
  readonly folder: CloneFolder;
  readonly selection: Selection;
}

/** `ottla clone` */
export async function runClone(
  session: Commands.Session,
  options: CloneOptions,
  commands: typeof Commands,
): Promise<void> {
  const { fs, clock } = session.environment;
  if (options.dataDir === '') throw new commands.UsageError('--data-dir is empty: name a folder');
  if ((options.last ?? 0) > MAX_LAST) throw new commands.UsageError(`--last can be at most ${MAX_LAST}: use --since`);
  const records = recordsOf(options, (text) => commands.pointInTime(text, clock.now()));
  const path = resolve(session.terminal.cwd(), options.dataDir ?? DEFAULT_DATA_DIR);
  refuseFile(fs, path);
  const open = (): CloneFolder =>
    new CloneFolder(session.environment, path, options.brokers, (brokers) => nodesIn(path, brokers));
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
      splitsSegments: options.splitSegments ?? folder.earlier?.selection.splitsSegments ?? false,
    };
    const hasRegistry = (await session.properties()).has('schema.registry.url');
    const isFallback = options.schemaRegistry === undefined && folder.earlier?.usesRegistry !== true;
    const registry = hasRegistry ? { client: await session.registry(), isFallback } : undefined;
    const run = { session, commands, options, source: { client: await session.client(), registry }, folder, selection };
    if (options.verify === true) return await verify(run);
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

function recordsOf({ last, since, records }: CloneOptions, timeOf: (text: string) => number): Selection['records'] {
  if (last !== undefined) return { kind: 'last', count: last };
  if (since !== undefined) return { kind: 'since', text: since, timeMs: timeOf(since) };
  return { kind: records ? 'all' : 'none' };
}

function nodesIn(folder: string, brokers: number | undefined): NewFolders {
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
  const { bytesText } = run.commands;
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
  const preview = [heading, rows, ...previewSections(plan)];
  const name = shellWord(options.dataDir ?? DEFAULT_DATA_DIR);
  const flags = plan.omissions.denied.size > 0 && !selection.skipsDenied ? '--execute --skip-denied' : '--execute';
  if (options.execute !== true) {
    await output.result(summary, ...preview, `Nothing was changed. Add ${flags} to write ${name}.`);
    return undefined;
  }
  if (earlier !== undefined) preview.unshift('\nAnother pass reads the records that may have replaced compacted ones.');
  if (!output.isJson) await output.result(summary, ...preview);
  else if (plan.omissions.denied.size > 0) output.note(omissionSections(plan).join('\n'));
  const startedMs = earlier?.startedMs ?? environment.clock.elapsed();
  const count = (earlier?.count ?? 0) + 1;
  const pass = { ...transferOptions(run, 'Copied'), isLastPass: count === MAX_PASSES };
  let cloned: Cloned;
  try {
    cloned = await executeClone(source.client, plan, folder, environment, pass);
  } catch (error) {
    if (!folder.isMarkedUnfinished || isError(error, 'InvariantError', 'TypeError')) throw error;
    session.progress.clear();
    output.fail(
      `${messageOf(error)}\n${name} is incomplete, and no broker starts from it until a run succeeds. The same command continues; --exclude-topic leaves out a topic that keeps failing.`,
    );
    session.reportInterruption();
    return undefined;
  }
  session.progress.clear();
  const passes = { count, bytes: (earlier?.bytes ?? 0) + cloned.bytes, startedMs };
  if (!cloned.isFinished) return passes;
  await reportCopy(run, summary, cloned, passes);
  return undefined;
}

async function reportCopy(
  { session: { output, environment }, commands: { bytesText }, options, folder }: Run,
  summary: ReturnType<typeof summarize>,
  { unconfirmed, overtaken }: Cloned,
  { bytes, startedMs }: Passes,
): Promise<void> {
  const name = shellWord(options.dataDir ?? DEFAULT_DATA_DIR);
  const seconds = ((environment.clock.elapsed() - startedMs) / 1000).toFixed(1);
  const brokers = folder.brokers === undefined ? '' : ` --brokers ${folder.brokers}`;
  await output.result(
    { ...summary, copiedBytes: bytes, unconfirmed, overtaken },
    `\nCopied ${bytesText(bytes)} in ${seconds} s. Run the same command for newer records, or start the cluster:\n  ottla start --data-dir ${name}${brokers}`,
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
  const { session, source, folder, commands } = run;
  const { output } = session;
  const given = partFlags(run.selection).join(' ');
  const stored = folder.earlier === undefined ? given : partFlags(folder.earlier.selection).join(' ');
  if (given !== '' && given !== stored)
    throw new commands.UsageError(
      `--verify compares what was cloned, which is ${stored === '' ? 'the whole source' : stored}`,
    );
  const { plan, differences, isDamaged, bytes } = await verifyClone(
    source,
    folder,
    session.environment,
    transferOptions(run, 'Compared'),
  );
  session.progress.clear();
  const { missing, denied } = summarize(plan);
  const isEqual = differences.length === 0;
  const compared = `${counted(plan.topics.length, 'topic')} with ${commands.bytesText(bytes)}, and ${counted(plan.groups.length, 'group')}`;
  await output.result(
    { isEqual, differences, comparedBytes: bytes, missing, denied },
    ...omissionSections(plan),
    isEqual
      ? `The folder equals the source${stored === '' ? '' : ` for ${stored}`}: ${compared}.`
      : section('Different:', shortened(differences)),
  );
  const consequence = isDamaged ? '. No broker starts from it until you' : ': to update it,';
  if (!isEqual) output.fail(`the folder differs from the source${consequence} run \`ottla clone --execute\` again`);
}

function transferOptions({ session, options, commands }: Run, verb: string): TransferOptions {
  const { clock } = session.environment;
  const startedMs = clock.elapsed();
  let loggedMs = startedMs;
  return {
    bytesPerSecond: options.throttle ?? Infinity,
    signal: session.stopSignal(),
    onProgress(bytes, part) {
      const now = clock.elapsed();
      const rate = commands.bytesText((1000 * bytes) / Math.max(1, now - startedMs));
      const text = `${verb} ${Math.floor(100 * part)}% of the offsets: ${commands.bytesText(bytes)}, ${rate}/s`;
      session.progress.show(text);
      if (session.terminal.stderr.isTTY === true || now - loggedMs < LOG_INTERVAL_MS) return;
      loggedMs = now;
      session.output.note(text);
    },
  };
}
