import { canBeHidden, examineDamage, partitionName, type DamagedPartition } from '../../../client/index.ts';
import type { Session } from '../session/session.ts';

const SHOWN_PARTITIONS = 10;

export async function damage(session: Session): Promise<void> {
  const client = await session.client();
  const { damaged, down } = await examineDamage(client);
  for (const id of down) session.output.fail(`not checked: the replicas of broker ${id}, which is down`);
  if (await canBeHidden(client, 'Topic'))
    session.output.fail('not checked: the topics that this user may not describe');
  if (damaged.length > 0) session.terminal.exitCode = 1;
  const hidden = damaged.length - SHOWN_PARTITIONS;
  await session.output.result(
    damaged,
    ...damaged.slice(0, SHOWN_PARTITIONS).flatMap(sectionsOf),
    hidden > 0 ? `--json lists ${hidden} more.` : '',
    damaged.length === 0
      ? 'No broker that answers reports damage. `ottla log verify` reads all files of a stopped broker.'
      : '',
  );
}

function sectionsOf(damaged: DamagedPartition) {
  const { leader, replicas, choices } = damaged;
  return [
    `${partitionName(damaged)} is damaged, and ${leader < 0 ? 'has no leader' : `broker ${leader} leads it`}.`,
    replicas.map(({ broker, state, endOffset }) => ({ broker, state, end: endOffset })),
    choices.map(({ action, loses }, at) => `${at + 1}. ${action}\n   Loses ${loses}.`).join('\n'),
  ];
}
