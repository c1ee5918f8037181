/** The partitions that brokers report as damaged, with what an operator can do. The texts are sentences for the user. */
import { ErrorCode } from '../../wire/index.ts';
import { DescribeLogDirs, type DescribeLogDirsResponse } from '../../wire/messages/index.ts';
import {
  checked,
  isKafkaError,
  listOffsetsFrom,
  partitionName,
  type Client,
  type PartitionDescription,
  type Send,
  type TopicPartition,
} from '../../client/index.ts';
import { readLayout } from './layout.ts';

/** A folder with records that no log uses. Only Ottla's brokers report them. */
export interface StrayFolder {
  readonly broker: number;
  readonly path: string;
  readonly sizeBytes: number;
  /** Whether it has the file `loss`, with which its partition counts as damaged. */
  readonly marksLoss: boolean;
  /** What that file tells of the lost offsets; empty if they are unknown. */
  readonly lost: string;
}

interface ReplicaState {
  readonly broker: number;
  readonly state:
    | 'in sync'
    | 'out of sync'
    | 'down'
    | 'damaged'
    | 'unreadable'
    | 'disk offline'
    | 'held back'
    | 'marks a loss';
  /** Null if the replica does not tell it. */
  readonly endOffset: number | null;
  /** The folders with the file `loss`. */
  readonly marks: readonly StrayFolder[];
}

interface Choice {
  readonly action: string;
  readonly loses: string;
}

export interface DamagedPartition extends TopicPartition {
  readonly leader: number;
  readonly replicas: readonly ReplicaState[];
  readonly choices: readonly Choice[];
}

export const strayFoldersIn = (broker: number, { results }: DescribeLogDirsResponse): StrayFolder[] =>
  results.flatMap(({ logDir, strayFolders }) =>
    strayFolders
      .filter(({ sizeBytes, marksLoss }) => sizeBytes > 0 || marksLoss)
      .map(({ name, ...folder }) => ({ broker, path: `${logDir}/${name}`, ...folder })),
  );

/** The error code with which a broker answers for each of its replicas. CORRUPT_MESSAGE shows damage or the mark of a loss. */
export async function replicaErrors(
  client: Client,
  broker: number,
  partitions: readonly TopicPartition[],
  timeoutMs = client.requestTimeoutMs,
): Promise<number[]> {
  const send: Send = (api, body) => client.toBroker(broker, api, body, { timeoutMs });
  const results = await listOffsetsFrom(send, partitions, 'earliest', { timeoutMs, ofAnyReplica: true });
  return results.map((result) => (isKafkaError(result) ? result.code : ErrorCode.NONE));
}

/** Rejects with KafkaError if a running broker does not answer, because its replicas would count as intact. */
export async function examineDamage(client: Client): Promise<{ damaged: DamagedPartition[]; down: number[] }> {
  const { brokers, partitions } = await readLayout(client);
  const running = brokers.flatMap(({ id, isUp }) => (isUp ? id : []));
  const states = new Map(
    await Promise.all(running.map(async (id) => [id, await statesOn(client, id, partitions)] as const)),
  );
  const damaged = partitions.flatMap((each): DamagedPartition | [] => {
    const replicas = each.replicas.map(
      (broker): ReplicaState => states.get(broker)?.get(each) ?? { broker, state: 'down', endOffset: null, marks: [] },
    );
    const choices = choicesFor(each, replicas);
    return choices.length === 0
      ? []
      : { topic: each.topic, partition: each.partition, leader: each.leader, replicas, choices };
  });
  return { damaged, down: brokers.flatMap(({ id, isUp, replicas }) => (!isUp && replicas > 0 ? id : [])) };
}

async function statesOn(
  client: Client,
  broker: number,
  all: readonly PartitionDescription[],
): Promise<Map<PartitionDescription, ReplicaState>> {
  const hosted = all.filter(({ replicas }) => replicas.includes(broker));
  const send: Send = (api, body) => client.toBroker(broker, api, body);
  const directories = checked(await send(DescribeLogDirs, { topics: [] }));
  const hasOfflineDisk = directories.results.some(({ errorCode }) => errorCode !== ErrorCode.NONE);
  const marked = strayFoldersIn(broker, directories).filter((each) => each.marksLoss);
  const errors = await replicaErrors(client, broker, hosted);
  const ends = await listOffsetsFrom(send, hosted, 'latest', {
    timeoutMs: client.requestTimeoutMs,
    ofAnyReplica: true,
  });
  return new Map(
    hosted.map((each, at) => {
      const end = ends[at];
      const marks = marked.filter(({ path }) => isFolderOf(each, path));
      const isOffline = errors[at] === ErrorCode.KAFKA_STORAGE_ERROR || each.offlineReplicas.includes(broker);
      const state = hasOfflineDisk && isOffline ? 'disk offline' : stateOf(each, broker, errors[at], marks);
      return [each, { broker, state, endOffset: end === undefined || isKafkaError(end) ? null : end.offset, marks }];
    }),
  );
}

/** The name of the folder can have only the start of a long topic name. */
function isFolderOf({ topic, partition }: TopicPartition, path: string): boolean {
  const [name = '', start = '', index] = /([^/]+)-(\d+)\.\w+-stray$/.exec(path) ?? [];
  return Number(index) === partition && (name.length === 255 ? topic.startsWith(start) : topic === start);
}

function stateOf(
  { leader, isr, offlineReplicas }: PartitionDescription,
  broker: number,
  errorCode: number | undefined,
  marks: readonly StrayFolder[],
): ReplicaState['state'] {
  if (errorCode === ErrorCode.CORRUPT_MESSAGE) return marks.length > 0 ? 'marks a loss' : 'damaged';
  if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR) return 'unreadable';
  if (leader < 0 && offlineReplicas.includes(broker)) return 'held back';
  return isr.includes(broker) ? 'in sync' : 'out of sync';
}

/** The choice that loses least comes first. */
function choicesFor(partition: TopicPartition, replicas: readonly ReplicaState[]): Choice[] {
  const having = (...states: ReplicaState['state'][]): ReplicaState[] =>
    replicas.filter(({ state }) => states.includes(state));
  const broken = having('damaged', 'unreadable');
  const [complete] = having('in sync');
  const choices: Choice[] = [];
  if (having('damaged', 'unreadable', 'disk offline', 'held back', 'marks a loss').length === 0) return choices;
  for (const { broker } of complete === undefined ? having('down') : [])
    choices.push({ action: `Start broker ${broker}, which may have a complete copy.`, loses: 'nothing' });
  for (const { broker } of having('disk offline', 'unreadable'))
    choices.push({
      action: `If a disk of broker ${broker} is full, not mounted or failing, correct that, and restart the broker.`,
      loses: 'nothing',
    });
  for (const { broker } of having('disk offline'))
    choices.push({
      action: `Replace that disk of broker ${broker} with an empty one, and restart the broker.`,
      loses:
        complete === undefined
          ? 'the records that no other replica has'
          : `nothing: it copies the records from broker ${complete.broker}`,
    });
  for (const { broker } of broken) {
    choices.push({
      action: `Stop broker ${broker}, run \`ottla log repair\` on its data folder, and start it.`,
      loses:
        complete === undefined
          ? 'the damaged batches, unless another replica has them. `ottla log verify` lists them first, and the repair saves their bytes'
          : `nothing: it copies the records from broker ${complete.broker}`,
    });
  }
  const isHeldBack = having('held back').length > 0;
  if (isHeldBack && having('down').length === 0)
    choices.push({
      action:
        'Wait. When the brokers of all replicas run, the most complete log leads; their warnings name any obstacle.',
      loses: 'only what that log lacks',
    });
  if (isHeldBack)
    choices.push({
      action: 'Elect the longest running log: run `ottla cluster recover --execute`.',
      loses: 'the records that this log lacks; a broker that returns with them saves them',
    });
  return replicas.every(({ marks }) => marks.length === 0) ? choices : choices.concat(lossChoices(partition, replicas));
}

/** The choices for a marked loss, ordered by what they keep. */
function lossChoices(partition: TopicPartition, replicas: readonly ReplicaState[]): Choice[] {
  const name = partitionName(partition);
  const marks = replicas.flatMap((each) => each.marks);
  const brokers = [...new Set(marks.map(({ broker }) => `broker ${broker}`))].join(', ');
  const saved = marks.filter(({ sizeBytes }) => sizeBytes > 0);
  const isOnlyCopy = replicas.length === 1;
  const choices: Choice[] = [];
  const repair = (action: string, loses: string): void =>
    void choices.push({ action: `${action} Then accept the loss, which clears the report.`, loses });
  if (isOnlyCopy && replicas[0]?.endOffset === 0)
    repair(
      `The log is empty. If its disk is not mounted, stop ${brokers}, mount the disk, and start the broker. If a backup has the folder ${name}, copy only that folder back in the same way.`,
      'only the records that the disk or backup lacks, and those that were written to its partitions in the meantime',
    );
  else if (isOnlyCopy && saved.length === 0)
    repair(
      `If a backup has segment files that the folder ${name} lacks before its last segment, stop ${brokers}, copy only those files back, and start it.`,
      'only the records that the backup lacks',
    );
  // Clients cannot write to internal topics.
  if (!partition.topic.startsWith('__')) {
    const commands = saved.map(({ broker, path }) => `\`ottla cluster resend ${path} --execute\` on broker ${broker}`);
    const source = isOnlyCopy ? 'a backup or a former disk' : 'another replica or a backup';
    if (saved.length > 0)
      repair(`Send the saved records that the log lacks: run ${commands.join(', then ')}.`, 'their offsets and order');
    else
      repair(
        `If ${source} has the lost records, run \`ottla cluster resend\` on a copy of its folder ${name}.`,
        'their offsets and order, and the records that this copy lacks',
      );
  }
  choices.push({
    action: `Accept the loss: run \`ottla cluster accept-loss ${partition.topic}\` on the machine of ${brokers}.${isOnlyCopy ? ' If a power cut caused the loss, no backup has these records.' : ''}`,
    loses: 'the records that are still missing; no record is deleted',
  });
  if (isOnlyCopy && saved.length === 0)
    choices.push({
      action: `Only if a backup is newer than all records that you need: stop ${brokers}, restore the whole data folder, and start it.`,
      loses: 'all that was written since the backup, in every topic',
    });
  return choices;
}

/** A follower may have the only copy of records that its leader has lost, and a reassignment would delete them. */
export async function refuseDamaged(client: Client, partitions: readonly PartitionDescription[]): Promise<void> {
  for (const leader of new Set(partitions.map((each) => each.leader))) {
    const led = partitions.filter((each) => each.leader === leader);
    const damaged = led[(await replicaErrors(client, leader, led)).indexOf(ErrorCode.CORRUPT_MESSAGE)];
    if (damaged !== undefined)
      throw new Error(
        `${partitionName(damaged)} is damaged, and a replica that would be deleted may have its lost records; run \`ottla cluster damage\``,
      );
  }
}
