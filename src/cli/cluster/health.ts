import { asValue, canBeHidden, isKafkaError } from '../../client/index.ts';
import { examineHealth, type Health } from '../../admin/index.ts';
import { isRetriable } from '../../wire/index.ts';
import { bytesText, counted } from '../output/text.ts';
import type { Session } from '../session/session.ts';

const SHOWN_PARTITIONS = 20;

export async function health(session: Session, { wait = false }: { readonly wait?: boolean }): Promise<void> {
  const client = await session.client();
  const deadline = client.deadline(wait ? undefined : 0);
  const lane = client.lane();
  let found = await examineHealth(client, lane).catch(asValue);
  while ((isKafkaError(found) ? isRetriable(found.code) : found.problems.length > 0) && (await deadline.backOff())) {
    session.progress.show(
      `Waiting: ${isKafkaError(found) ? 'no broker answers' : counted(found.problems.length, 'problem')}`,
    );
    found = await examineHealth(client, lane).catch(asValue);
  }
  if (isKafkaError(found)) throw found;
  session.progress.clear();
  // Brokers leave such topics out of the metadata without an error.
  if (found.problems.length === 0 && (await canBeHidden(client, 'Topic')))
    found = {
      ...found,
      isHealthy: false,
      unchecked: [...found.unchecked, 'the topics that this user may not describe'],
    };
  for (const check of found.unchecked) session.output.fail(`not checked: ${check}`);
  for (const check of found.skipped) session.output.note(`ottla: not checked: ${check}`);
  if (!found.isHealthy) session.terminal.exitCode = 1;
  const hidden = found.partitions.length - SHOWN_PARTITIONS;
  await session.output.result(
    found,
    { Cluster: found.clusterId, Controller: found.controller, Partitions: found.partitionCount },
    found.brokers.map(({ id, isUp, ...broker }) => ({ broker: id, state: isUp ? 'up' : 'down', ...broker })),
    found.partitions.slice(0, SHOWN_PARTITIONS).map(({ leader: _, ...row }) => row),
    hidden > 0 ? `--json lists ${hidden} more.` : '',
    found.strayFolders.length === 0 ? '' : straysOf(found),
    verdictOf(found),
  );
}

function straysOf({ strayFolders }: Health): string {
  const lines = [...Map.groupBy(strayFolders, ({ broker }) => broker)].map(([broker, folders]) => {
    const bytes = folders.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    return `Broker ${broker} has ${counted(folders.length, 'stray folder')} with ${bytesText(bytes)}.`;
  });
  return [...lines, 'Nothing deletes them; --json lists their paths.'].join('\n');
}

function verdictOf({ isHealthy, problems, skipped }: Health): string {
  if (problems.length > 0) return ['The cluster is not healthy:', ...problems].join('\n- ');
  return isHealthy && skipped.length === 0
    ? 'The cluster is healthy.'
    : 'No problem was found, but the cluster refused some checks.';
}
