/** kafka-groups (Kafka's GroupsCommand). */
import type { ListedGroup } from '../../../client/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { failureIn, misuse } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import { isConsumerGroup, listedGroups } from './listing.ts';

const TYPES = ['classic', 'consumer', 'share', 'streams'];

const flags = {
  ...BROKER_FLAGS,
  list: 'prints the groups; required',
  'group-type <type>': `only groups of one type: ${TYPES.join(', ')}`,
  'protocol <protocol>': 'only groups with this protocol, such as consumer or connect',
  consumer: 'only groups of consumers, of either protocol',
  share: 'only share groups',
  streams: 'only streams groups',
} as const;

export const kafkaGroups = scriptWithFlags({
  purpose: 'Lists the groups of all types.',
  flags,
  async run(options: OptionsOf<typeof flags>, session) {
    if (!options.has('list')) options.missing('list');
    const isChosen = filterIn(options);
    const list = async (): Promise<void> => {
      const groups = await listedGroups(await connect(options, session, { timeoutMs: 30_000 }), session);
      const rows = groups
        .filter(isChosen)
        .map(({ groupId, type, protocolType }) => [groupId, type.replace(/^./, (c) => c.toUpperCase()), protocolType]);
      const width = rows.flat().reduce((most, { length }) => Math.max(most, length), 20);
      const line = (cells: readonly string[]): string => cells.map((cell) => cell.padEnd(width)).join(' ');
      session.printAll([line(['GROUP', 'TYPE', 'PROTOCOL']), ...rows.map((row) => `${line(row)} `)]);
    };
    const failure = await failureIn(list());
    if (failure === undefined) return 0;
    session.print(`Error while executing groups command : ${exceptionText(failure)}`);
    return 1;
  },
});

function filterIn(options: OptionsOf<typeof flags>): (group: ListedGroup) => boolean {
  const kind = options.atMostOne('consumer', 'share', 'streams');
  if (kind !== undefined) options.excludes(kind, 'group-type', 'protocol');
  if (kind === 'consumer') return isConsumerGroup;
  const type = kind ?? options.value('group-type')?.toLowerCase();
  if (type !== undefined && !TYPES.includes(type)) misuse(`--group-type ${type}: expected one of ${TYPES.join(', ')}`);
  const protocol = options.value('protocol');
  return (group) => group.type === (type ?? group.type) && group.protocolType === (protocol ?? group.protocolType);
}
