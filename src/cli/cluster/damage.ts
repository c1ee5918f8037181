import { canBeHidden, partitionName } from '../../client/index.ts';
import { examineDamage, type DamagedPartition } from '../../admin/index.ts';
import { lossMarkIn } from '../../storage/index.ts';
import { bytesText } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import type { Session } from '../session/session.ts';

const SHOWN_PARTITIONS = 10;

/** Reports what could not be examined as a failure. */
async function examine(session: Session): Promise<DamagedPartition[]> {
  const client = await session.client();
  const { damaged, down } = await examineDamage(client);
  for (const id of down) session.output.fail(`not checked: the replicas of broker ${id}, which is down`);
  if (await canBeHidden(client, 'Topic'))
    session.output.fail('not checked: the topics that this user may not describe');
  return damaged;
}

/** The marks of a partition's losses. Only those on this machine have a `file`. */
const marksOf = ({ environment: { fs } }: Session, { topic, partition, replicas }: DamagedPartition) =>
  replicas.flatMap(({ marks }) =>
    marks.map((mark) => ({ topic, partition, ...mark, file: lossMarkIn(fs, mark.path) })),
  );

const lostIn = ({ replicas }: DamagedPartition): string[] => [
  ...new Set(replicas.flatMap(({ marks }) => marks.flatMap(({ lost }) => lost || []))),
];

export async function damage(session: Session): Promise<void> {
  const damaged = (await examine(session)).map((each) => ({ ...each, lost: lostIn(each) }));
  if (damaged.length > 0) session.terminal.exitCode = 1;
  const hidden = damaged.length - SHOWN_PARTITIONS;
  const hasMarks = damaged.some(({ replicas }) => replicas.some(({ marks }) => marks.length > 0));
  await session.output.result(
    damaged,
    ...damaged.slice(0, SHOWN_PARTITIONS).flatMap(sectionsOf),
    hidden > 0 ? `--json lists ${hidden} more.` : '',
    hasMarks ? "On a broker's machine, `ottla cluster accept-loss` lists all its losses." : '',
    damaged.length === 0
      ? 'No broker that answers reports damage. `ottla log verify` reads all files of a stopped broker.'
      : '',
  );
}

/** Removes files of this machine, so it needs the rights of the broker's folder, and no request can accept a loss. */
export async function acceptLoss(
  session: Session,
  topics: readonly string[],
  { execute = false }: { readonly execute?: boolean },
): Promise<void> {
  const listed = async () =>
    (await examine(session))
      .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
      .flatMap((each) => marksOf(session, each));
  const marks = await listed();
  for (const name of topics)
    if (!marks.some(({ topic }) => topic === name))
      session.output.fail(`no broker reports a loss in the topic ${name}`);
  // Brokers on several machines can have the same path, so only a second look tells whose marks were here.
  const here = new Map(
    marks.flatMap(({ file, ...mark }) => (file === undefined ? [] : [[file.path, { ...mark, file }]])),
  );
  if (execute) for (const path of here.keys()) session.environment.fs.remove(path);
  const left = execute && here.size > 0 ? await listed() : marks.filter(({ file }) => file === undefined);
  const brokers = [...new Set(left.map(({ broker }) => broker))].sort((one, other) => one - other);
  const losses = [...here.values()].map(({ topic, partition, sizeBytes, file }) => ({
    topic,
    partition,
    lost: file.note || null,
    savedBytes: sizeBytes,
    path: file.path,
  }));
  if (execute && here.size === 0 && left.length > 0) session.output.fail('this machine has none of the losses');
  const count = `${losses.length} ${losses.length === 1 ? 'loss' : 'losses'}`;
  await session.output.result(
    { executed: execute, losses, otherBrokers: brokers },
    losses.map(({ lost, savedBytes, ...each }) => ({
      partition: partitionName(each),
      lost: lost ?? 'unknown',
      saved: bytesText(savedBytes),
    })),
    losses.some(({ savedBytes }) => savedBytes > 0)
      ? 'Saved records stay in their folders, and `ottla cluster resend` can send them.'
      : '',
    brokers.length > 0
      ? `Run this command on the machine of ${brokers.map((id) => `broker ${id}`).join(', ')}, for the other losses.`
      : '',
    marks.length === 0 ? 'No broker that answers reports a loss.' : '',
    losses.length === 0 ? '' : execute ? `Accepted ${count} on this machine.` : `This machine has ${count}. ${PREVIEW}`,
  );
}

function sectionsOf(damaged: DamagedPartition & { readonly lost: readonly string[] }) {
  const { leader, replicas, choices, lost } = damaged;
  return [
    `${partitionName(damaged)} is damaged, and ${leader < 0 ? 'has no leader' : `broker ${leader} leads it`}.${lost.length > 0 ? ` Found missing: ${lost.join('; ')}.` : ''}`,
    replicas.map(({ broker, state, endOffset }) => ({ broker, state, end: endOffset })),
    choices.map(({ action, loses }, at) => `${at + 1}. ${action}\n   Loses ${loses}.`).join('\n'),
  ];
}
