/** `kafka-reassign-partitions --execute` and `--cancel`. */
import {
  byPartition,
  confirmedTopicIds,
  KafkaError,
  listReassignments,
  moveReplicas,
  partitionName,
  reassign,
  type Client,
  type Outcome,
  type Reassignment,
  type ReplicaDirectory,
  type TopicPartition,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { activeBrokers } from '../cluster/active-brokers.ts';
import { fail } from '../failures.ts';
import { exceptionText, messageOf } from '../java/exceptions.ts';
import { distinct, distinctPartitions } from '../java/json-file.ts';
import { plural } from '../java/text.ts';
import type { Session } from '../session.ts';
import { currentJson, directoriesOf, readAssignment, replicaName, type Placement } from './assignment.ts';
import type { ReassignOptions } from './flags.ts';
import { existingTopics } from './generating.ts';
import { clearThrottles, throttleCopies, throttleDirectories, type Copy } from './throttles.ts';

const ALREADY_RUNNING =
  'Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new ' +
  'partition assignment in addition to the existing one. The --additional flag can also be used to change the throttle by ' +
  'resubmitting the current reassignment.';

/** Prints a failure that the original reports without "Error:". */
function refuse(session: Session, lines: readonly string[]): void {
  session.printAll(lines);
  session.terminal.exitCode = 1;
}

const failuresIn = (results: readonly (TopicPartition & Outcome)[]): string[] =>
  results.flatMap(({ error, ...each }) => (error ? `${partitionName(each)}: ${messageOf(error)}` : []));

export async function execute(client: Client, options: ReassignOptions, session: Session): Promise<void> {
  const throttle = options.integer('throttle', 64) ?? -1;
  const directoryThrottle = options.integer('replica-alter-log-dirs-throttle', 64) ?? -1;
  const timeoutMs = timeoutIn(options);
  const { partitions, directories } = readAssignment(options, session);
  checkPlacements(partitions);
  const running = await listReassignments(client);
  if (running.length > 0 && !options.has('additional')) return refuse(session, [ALREADY_RUNNING]);
  const current = await currentPlacements(client, partitions);
  const topicIds = await confirmedTopicIds(
    client,
    partitions.map(({ topic }) => topic),
  );
  const targets = partitions.map((each) => ({ ...each, topicId: topicIds.get(each.topic) }));
  session.printAll([
    'Current partition replica assignment\n',
    await currentJson(client, current),
    '\nSave this to use as the --reassignment-json-file option during rollback',
  ]);
  if (throttle >= 0 || directoryThrottle >= 0)
    session.print(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.',
    );
  if (throttle >= 0) {
    await throttleCopies(client, copiesOf(running, current, partitions), topicIds, throttle);
    session.print(`The inter-broker throttle limit was set to ${throttle} B/s`);
  }
  if (directoryThrottle >= 0) {
    await throttleDirectories(
      client,
      directories.map(({ nodeId }) => nodeId),
      directoryThrottle,
    );
    session.print(`The replica-alter-dir throttle limit was set to ${directoryThrottle} B/s`);
  }
  const keepsFactor = options.has('disallow-replication-factor-change');
  const failures = failuresIn(await reassign(client, targets, { keepsFactor }));
  if (failures.length > 0) return refuse(session, ['Error reassigning partition(s):', ...failures]);
  session.print(
    `Successfully started partition reassignment${plural(partitions)} for ${partitions.map(partitionName).join()}`,
  );
  await startMoves(client, directories, timeoutMs, session);
}

const timeoutIn = (options: ReassignOptions): number => options.integer('timeout', 64) ?? 10_000;

function checkPlacements(partitions: readonly Placement[]): void {
  if (partitions.length === 0) fail('Partition reassignment list cannot be empty');
  for (const each of distinctPartitions(partitions, 'The reassignment')) {
    if (each.replicas.length === 0) fail('Partition replica list cannot be empty');
    distinct(each.replicas, Number, `The replica list of ${partitionName(each)}`);
  }
}

/** Rejects if a broker or a partition of the targets is missing. */
async function currentPlacements(client: Client, targets: readonly Placement[]): Promise<Placement[]> {
  const active = new Set((await activeBrokers(client)).map(({ nodeId }) => nodeId));
  const unknown = targets.flatMap(({ replicas }) => replicas).find((id) => !active.has(id));
  if (unknown !== undefined) fail(`Unknown broker id ${unknown}`);
  const topics = await existingTopics(
    client,
    targets.map(({ topic }) => topic),
  );
  const currentOf = byPartition(topics.flatMap(({ partitions }) => partitions));
  const missing = targets.filter((each) => currentOf(each) === undefined).map(partitionName);
  if (missing.length > 0)
    throw new KafkaError(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      undefined,
      `Unable to find partition: ${missing.join(', ')}`,
    );
  return targets.flatMap((each) => currentOf(each) ?? []);
}

/** The copies of the running and the new reassignments. */
function copiesOf(
  running: readonly Reassignment[],
  current: readonly Placement[],
  targets: readonly Placement[],
): Copy[] {
  const begun = running.map(({ topic, partition, replicas, adding }) => ({
    topic,
    partition,
    sources: replicas.filter((id) => !adding.includes(id)),
    destinations: adding,
  }));
  const begunOf = byPartition(begun);
  const currentOf = byPartition(current);
  const targetOf = byPartition(targets);
  const added = targets.map((each) => {
    const sources = begunOf(each)?.sources ?? currentOf(each)?.replicas ?? [];
    return { ...each, sources, destinations: each.replicas.filter((id) => !sources.includes(id)) };
  });
  return [...begun.filter((each) => targetOf(each) === undefined), ...added];
}

/** Repeats a move until its broker has the replica. Resolves to false after the timeout. */
async function startMoves(
  client: Client,
  moves: readonly ReplicaDirectory[],
  timeoutMs: number,
  session: Session,
): Promise<boolean> {
  const deadline = client.deadline(timeoutMs);
  for (let pending = moves; ;) {
    const results = await moveReplicas(client, pending);
    for (const { error, ...each } of results)
      if (error === undefined)
        session.print(
          `Successfully started moving log directory to ${each.path} for replica ${partitionName(each)} with broker ${each.nodeId} `,
        );
      else if (error.code !== ErrorCode.REPLICA_NOT_AVAILABLE) {
        session.warn(exceptionText(error));
        fail(`Failed to alter dir for ${replicaName(each)}`);
      }
    pending = results.filter(({ error }) => error !== undefined);
    if (pending.length === 0) return true;
    if (await deadline.backOff()) continue;
    const names = pending.map(replicaName).join();
    refuse(session, [`Timed out before log directory move${plural(pending)} could be started for: ${names}`]);
    return false;
  }
}

export async function cancel(client: Client, options: ReassignOptions, session: Session): Promise<void> {
  const timeoutMs = timeoutIn(options);
  const { partitions, directories } = readAssignment(options, session);
  const targetOf = byPartition(partitions);
  const running = (await listReassignments(client)).filter(
    (each) => targetOf(each) !== undefined && each.adding.length + each.removing.length > 0,
  );
  if (running.length === 0) session.print('None of the specified partition reassignments are active.');
  else {
    const failures = failuresIn(
      await reassign(
        client,
        running.map((each) => ({ ...each, replicas: null })),
      ),
    );
    if (failures.length > 0)
      return refuse(session, [`Error cancelling partition reassignment${plural(failures)} for:`, ...failures]);
    session.print(
      `Successfully cancelled partition reassignment${plural(running)} for: ${running.map(partitionName).join()}`,
    );
  }
  const directoryOf = await directoriesOf(client, directories);
  // A move to the present directory cancels the move to another one.
  const returns = directories.flatMap((each) => {
    const path = directoryOf(each);
    return path === undefined || directoryOf(each, true) === undefined ? [] : { ...each, path };
  });
  if (returns.length === 0) await session.write('None of the specified partition moves are active.');
  if ((await startMoves(client, returns, timeoutMs, session)) && !options.has('preserve-throttles'))
    await clearThrottles(client, partitions, session);
}
