/** `ottla topics move` and `ottla topics replicate`: new replicas for the partitions of one topic. */
import type { Command } from 'commander';
import type { Define } from '../session/action.ts';
import { listOf, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { carryOut, moveFlags, type MoveOptions } from './moving.ts';

export function addReplicaCommands(topics: Command, define: Define): void {
  moveFlags(
    define(topics.command('move <topic>'), move)
      .description('preview or move one partition to other brokers')
      .requiredOption('-p, --partition <number>', 'the partition', wholeNumber(0))
      .requiredOption(
        '--to <ids>',
        'the brokers that will have its replicas; the first becomes the leader',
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
  await carryOut(session, { kind: 'move', topic, partition, to }, options);
}

const replicate = (
  session: Session,
  topic: string,
  options: MoveOptions & { readonly replicationFactor: number },
): Promise<void> => carryOut(session, { kind: 'replicate', topic, factor: options.replicationFactor }, options);
