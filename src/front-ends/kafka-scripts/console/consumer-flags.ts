/** The flags of kafka-console-consumer (Kafka's ConsoleConsumerOptions). */
import type { ConsumerOptions } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { BROKER_FLAGS, withServers } from '../connecting.ts';
import { misuse } from '../failures.ts';
import { parseInteger } from '../java/text.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { Options, OptionsOf } from '../options/options.ts';
import type { Session } from '../session.ts';
import { patternFilter } from '../topics/topic-filter.ts';
import { PRINTING_FLAGS } from './record-printer.ts';

export const flags = {
  ...BROKER_FLAGS,
  'topic <name>': 'the topic to read',
  'include <pattern>': 'a regular expression for the topics, instead of --topic',
  'group <id>': 'reads as a member of this group, and commits offsets',
  'from-beginning': 'without a committed offset, starts at the first record',
  'partition <number>': 'reads only this partition, without a group',
  'offset <offset>': 'with --partition: a number, earliest or latest',
  ...PRINTING_FLAGS,
  'isolation-level <level>': 'read_committed or read_uncommitted (the default)',
  'skip-message-on-error': 'continues after a record that a deserializer refuses',
  'command-property <name=value>': 'a client property; repeatable',
  'consumer-property <name=value>': 'older spelling of --command-property',
  'consumer.config <file>': 'older spelling of --command-config',
  'new-consumer': 'has no effect; for scripts of older releases',
} as const;

export type ConsoleOptions = OptionsOf<typeof flags>;

export function selectionIn(options: ConsoleOptions): Pick<ConsumerOptions, 'topics' | 'partitions' | 'start'> {
  options.needs('partition', 'topic');
  options.needs('offset', 'partition');
  options.excludes('offset', 'from-beginning');
  if (options.exactlyOne('topic', 'include') === 'include')
    return { topics: patternFilter(options.required('include')) };
  const [topics, partition] = [[options.required('topic')], options.integer('partition')];
  return partition === undefined ? { topics } : { topics, partitions: [partition], start: startIn(options) };
}

function startIn(options: ConsoleOptions): ConsumerOptions['start'] {
  const text = options.value('offset')?.toLowerCase() ?? (options.has('from-beginning') ? 'earliest' : 'latest');
  if (text === 'earliest' || text === 'latest') return text;
  const offset = parseInteger(text, 64) ?? -1;
  return offset >= 0 ? { offset } : misuse(`--offset ${text}: expected earliest, latest or a number from 0`);
}

export function consumerProperties(options: ConsoleOptions, session: Session): Properties {
  const servers = options.required('bootstrap-server');
  const { given, groupId } = givenProperties(options, session, 'consumer.config');
  const reset = options.has('from-beginning') ? 'earliest' : 'latest';
  const properties = new Map([
    ['auto.offset.reset', reset],
    ['allow.auto.create.topics', 'true'],
    ...groupDefaults(groupId, options, session),
    ...given,
  ]);
  if (options.has('from-beginning') && properties.get('auto.offset.reset') !== reset)
    misuse(`--from-beginning contradicts auto.offset.reset=${properties.get('auto.offset.reset')}`);
  if (options.has('isolation-level')) properties.set('isolation.level', options.required('isolation-level').trim());
  return withServers(properties, servers);
}

/**
 * The properties of the file and the flags, and the one group that they and --group name.
 * @param older the deprecated flag for the file
 */
export function givenProperties<Older extends string>(
  options: Options<NoInfer<Older> | 'group' | 'consumer-property' | 'command-property' | 'command-config'>,
  session: Session,
  older: Older,
): { readonly given: Properties; readonly groupId: string | undefined } {
  const pairs = options.pairs(spellingOf(options, session, ['consumer-property', 'command-property']));
  const file = options.value(spellingOf(options, session, [older, 'command-config']));
  const given = session.clientProperties(file, pairs);
  const overridden = pairs.has('group.id') ? session.propertiesLayer(file).get('group.id') : undefined;
  const ids = [options.value('group'), overridden, given.get('group.id')];
  const [groupId, other] = new Set(ids.filter((each) => each !== undefined));
  if (other !== undefined) misuse(`--group and group.id name different groups: ${groupId} and ${other}`);
  return { given, groupId };
}

/** Without a given group, the consumer joins a new one and commits nothing. */
function groupDefaults(id: string | undefined, options: ConsoleOptions, { random }: Session): [string, string][] {
  if (options.has('partition')) return id === undefined ? [] : misuse('--partition excludes --group and group.id');
  if (id !== undefined) return [['group.id', id]];
  return [
    ['group.id', `console-consumer-${random.below(100_000)}`],
    ['enable.auto.commit', 'false'],
  ];
}
