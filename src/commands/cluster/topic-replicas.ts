/** `ottla topics move` and `ottla topics replicate`: new replicas for the partitions of one topic. */
import type { Command } from 'commander';
import {
  allSucceeded,
  describeConfigs,
  describeTopics,
  missingPartition,
  type Layout,
  type PartitionDescription,
} from '../../client/index.ts';
import { counted } from '../output/text.ts';
import type { Define } from '../session/action.ts';
import { listOf, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { carryOut, moveFlags, settledLayout, targetsOf, type MoveOptions } from './moving.ts';
import { planReplicationFactor, type Move } from './placement.ts';

export function addReplicaCommands(topics: Command, define: Define): void {
  moveFlags(
    define(topics.command('move <topic>'), move)
      .description('preview or move one partition to other brokers')
      .requiredOption('-p, --partition <number>', 'the partition', wholeNumber(0))
      .requiredOption(
        '--to <ids>',
        'all its replicas afterwards; the first becomes the leader',
        listOf(wholeNumber(0)),
      ),
  );
  moveFlags(
    define(topics.command('replicate <topic>'), replicate)
      .description('preview or change the replication factor')
      .requiredOption('-r, --replication-factor <count>', 'the number of replicas afterwards', wholeNumber(1, 32_767)),
  );
}

async function move(
  session: Session,
  topic: string,
  options: MoveOptions & { readonly partition: number; readonly to: readonly number[] },
): Promise<void> {
  const { partition, to } = options;
  if (new Set(to).size < to.length) throw new UsageError('--to names a broker twice');
  const { layout, partitions } = await topicLayout(session, topic);
  const state = partitions[partition];
  if (state === undefined) throw missingPartition({ topic, partition }, partitions.length);
  const running = targetsOf(layout.brokers);
  const absent = to.find((id) => !running.has(id));
  if (absent !== undefined)
    throw new Error(`broker ${absent} is not running; the running brokers are ${[...running.keys()].join(', ')}`);
  const moves = state.replicas.join() === to.join() ? [] : [{ topic, partition, from: state.replicas, to }];
  await checkMinInSync(session, topic, moves);
  await carryOut(session, layout, { moves, elections: state.leader === to[0] ? [] : [state] }, options);
}

async function replicate(
  session: Session,
  topic: string,
  options: MoveOptions & { readonly replicationFactor: number },
): Promise<void> {
  const { layout } = await topicLayout(session, topic);
  const moves = planReplicationFactor(layout.partitions, targetsOf(layout.brokers), topic, options.replicationFactor);
  await checkMinInSync(session, topic, moves);
  await carryOut(session, layout, { moves, elections: [] }, options);
}

async function topicLayout(
  session: Session,
  topic: string,
): Promise<{ layout: Layout; partitions: PartitionDescription[] }> {
  const client = await session.client();
  allSucceeded(await describeTopics(client, [topic]));
  const layout = await settledLayout(client);
  return { layout, partitions: layout.partitions.filter((each) => each.topic === topic) };
}

/** Fewer replicas than `min.insync.replicas` break its promise, and older brokers then refuse every record with `acks=all`. */
async function checkMinInSync(session: Session, topic: string, moves: readonly Move[]): Promise<void> {
  const fewest = moves.reduce(
    (least, { from, to }) => (to.length < from.length ? Math.min(least, to.length) : least),
    Infinity,
  );
  if (fewest === Infinity) return;
  const [described] = allSucceeded(await describeConfigs(await session.client(), [{ type: 'topic', name: topic }]));
  const required = Number(described?.configs.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1);
  if (required > fewest)
    throw new Error(
      `${topic} would have ${counted(fewest, 'replica')}, but its min.insync.replicas is ${required}; first run \`ottla configs set --topic ${topic} min.insync.replicas=${fewest}\``,
    );
}
