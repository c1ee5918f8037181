import { Command } from 'commander';
import { messageOf } from '../../base/index.ts';
import {
  asValue,
  canBeHidden,
  isKafkaError,
  listReassignments,
  partitionName,
  reassign,
  unregisterBroker,
} from '../../client/index.ts';
import { checkReplicasKnown, leftThrottle, readLayout } from '../../admin/index.ts';
import { errorName } from '../../wire/index.ts';
import { counted } from '../output/text.ts';
import { defaultCommand, type Define } from '../session/action.ts';
import { listOf, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { acceptLoss, damage } from './damage.ts';
import { addFeaturesCommand } from './features.ts';
import { health } from './health.ts';
import { balance, drain, moveFlags, noteVoters } from './moving.ts';
import { recover } from './recover.ts';
import { resend } from './resend.ts';

export function clusterCommand(define: Define): Command {
  const cluster = new Command('cluster').description('show the health of the brokers, balance or drain them');
  define(defaultCommand(cluster, 'health'), health)
    .description('show the brokers and the partitions with problems; exit with 1 if there is a problem')
    .option('--wait', 'wait until the cluster is healthy, at most for --timeout');
  define(cluster.command('damage'), damage).description(
    'show the damaged partitions, the possible repairs, and which records each repair loses; exit with 1 if there is damage',
  );
  define(cluster.command('accept-loss'), acceptLoss)
    .description("on a broker's machine, accept its lost records so that health checks pass, after a preview")
    .argument('[topic...]', 'only the losses of these topics')
    .option('--execute', 'accept them; no record is deleted');
  for (const command of [
    define(cluster.command('balance'), balance).description(
      'preview or spread replicas and leaders evenly over the running brokers',
    ),
    define(cluster.command('drain'), drain)
      .description('preview or move all replicas away from brokers')
      .argument('<id...>', 'the brokers', listOf(wholeNumber(0))),
  ])
    moveFlags(command);
  define(cluster.command('recover'), recover)
    .description(
      'for partitions that wait for a stopped broker, elect the running replica with the longest log, after a preview',
    )
    .option('--execute', 'elect the leaders, and give up the records that only the stopped broker has');
  define(cluster.command('resend'), resend)
    .description('produce the records that a stray folder has and its partition lacks, after a preview')
    .argument(
      '<folder>',
      "a folder whose name ends in -stray, or a backup of a partition's folder under its original name",
    )
    .option('--uncertain', 'also send records of unfinished transactions, and those before the start of the log')
    .option('--execute', 'send them, with new offsets');
  define(cluster.command('reassignments'), reassignments)
    .description('list the reassignments in progress')
    .option('--cancel', 'cancel them, and remove the throttle of an interrupted move');
  define(cluster.command('unregister'), unregister)
    .description('remove a drained and stopped broker from the cluster')
    .argument('<id>', 'the broker', wholeNumber(0));
  addFeaturesCommand(cluster, define);
  return cluster;
}

async function reassignments(session: Session, { cancel = false }: { readonly cancel?: boolean }): Promise<void> {
  const client = await session.client();
  const running = await listReassignments(client);
  if (!cancel || running.length === 0)
    await session.output.list(running, (each) => ({ ...each }), 'No reassignment is in progress.');
  else {
    const results = await reassign(
      client,
      running.map((each) => ({ ...each, replicas: null })),
    );
    await session.output.changes(results, (each) => `Cancelled the reassignment of ${partitionName(each)}.`);
  }
  const throttle = await leftThrottle(client).catch(asValue);
  if (isKafkaError(throttle)) {
    const doubt = `a throttle is left is unknown: ${throttle.message}`;
    // The reassignments need no right to read configs.
    const isUnfinished = cancel && !errorName(throttle.code).endsWith('AUTHORIZATION_FAILED');
    return isUnfinished ? session.output.fail(`whether ${doubt}`) : session.output.note(`Whether ${doubt}.`);
  }
  if (cancel && (await canBeHidden(client, 'Topic')))
    session.output.note('ACLs can hide topics from this user. Their throttles and the rates of the brokers stay.');
  if (throttle.topics.length === 0) return;
  const topics = throttle.topics.join(', ');
  if (!cancel) return session.output.note(`An earlier move has left its throttle on ${topics}; --cancel removes it.`);
  await throttle.remove();
  session.output.note(`Removed the throttle of ${topics}.`);
}

async function unregister(session: Session, nodeId: number): Promise<void> {
  const client = await session.client();
  const broker = (await readLayout(client)).brokers.find(({ id }) => id === nodeId);
  if (broker !== undefined && broker.replicas > 0)
    throw new Error(
      `broker ${nodeId} has ${counted(broker.replicas, 'replica')}; move them with \`ottla cluster drain ${nodeId}\``,
    );
  if (broker?.isUp === true) throw new Error(`broker ${nodeId} is running; stop it first`);
  // Only a warning, because the request needs no right on topics, and deletes no replica.
  await checkReplicasKnown(client, nodeId).catch((error: unknown) =>
    session.output.note(`Warning: ${messageOf(error)}.`),
  );
  await unregisterBroker(client, nodeId);
  await noteVoters(session, [nodeId]);
  await session.output.result({ id: nodeId }, `Unregistered broker ${nodeId}.`);
}
