import {
  KafkaError,
  listGroups,
  missingCoordinators,
  type Client,
  type GroupDescription,
  type ListedGroup,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { misuse } from '../failures.ts';
import { inNameOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import { split } from '../java/text.ts';
import type { Session } from '../session.ts';
import type { GroupOptions } from './flags.ts';

const CHOICES = {
  state: ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling'],
  type: ['Classic', 'Consumer'],
};

const choiceFor = (choices: readonly string[], text: string): string | undefined =>
  choices.find((choice) => choice.toLowerCase() === text.trim().toLowerCase());

export function choicesIn(
  options: GroupOptions,
  flag: 'state' | 'type',
  choices: readonly string[] = CHOICES[flag],
): string[] {
  const list = options.value(flag) ?? '';
  if (list === '') return [];
  return split(list, ',').map(
    (text) => choiceFor(choices, text) ?? misuse(`--${flag} ${text}: expected one of ${choices.join(', ')}`),
  );
}

/** In the order of the originals. Warns if the list can lack groups. */
export async function listedGroups(
  client: Client,
  session: Session,
  filters?: Parameters<typeof listGroups>[1],
): Promise<ListedGroup[]> {
  const [groups, gap] = await Promise.all([listGroups(client, filters), missingCoordinators(client, 'group')]);
  if (gap !== undefined) session.warn(`WARN: ${gap.message}`);
  return inNameOrder(groups, ({ groupId }) => groupId);
}

/** A group without a protocol only stores offsets. */
export const isConsumerGroup = ({ protocolType }: ListedGroup): boolean =>
  protocolType === 'consumer' || protocolType === '';

/** The original can describe only classic and consumer groups. For other kinds, it gets this error from the broker. */
export function asConsumerGroup<G extends GroupDescription>(group: G): G {
  const { groupId, type, error } = group;
  if (error !== undefined || type === 'classic' || type === 'consumer') return group;
  const why = `Group ${groupId} is not a consumer group.`;
  return { ...group, type: '', members: [], error: new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, undefined, why) };
}

/** The groups of `--group` or `--all-groups`. */
export async function selectedGroups(client: Client, options: GroupOptions, session: Session): Promise<string[]> {
  if (!options.has('all-groups')) return [...new Set(options.values('group'))];
  return (await listedGroups(client, session)).filter(isConsumerGroup).map(({ groupId }) => groupId);
}

/** `kafka-consumer-groups --list` */
export async function list(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const all = await listedGroups(client, session, {
    states: choicesIn(options, 'state'),
    types: choicesIn(options, 'type'),
  });
  const groups = inNameOrder(all.filter(isConsumerGroup), ({ groupId }) => groupId);
  if (!options.has('state', 'type')) return session.printAll(groups.map(({ groupId }) => groupId));
  const longest = groups.reduce((most, { groupId }) => Math.max(most, groupId.length), 15);
  session.printAll(
    table(groups, [
      ['GROUP', longest + 10, ({ groupId }) => groupId],
      options.has('type') && ['TYPE', 20, ({ type }) => choiceFor(CHOICES.type, type) ?? 'Unknown'],
      options.has('state') && ['STATE', 20, ({ state }) => state || 'Unknown'],
    ]),
  );
}
