/** The flags of kafka-configs, and the entities and changes that they stand for. */
import { NODE_FLAGS } from '../connecting.ts';
import { misuse } from '../failures.ts';
import { nameAndValue, parseInteger, split } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';
import type { Session } from '../session.ts';

/** The entity types, each with the flag that names an entity of it. */
const NAME_FLAGS = {
  topics: 'topic',
  clients: 'client',
  users: 'user',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  ips: 'ip',
  'client-metrics': 'client-metrics',
  groups: 'group',
} as const;

export type EntityType = keyof typeof NAME_FLAGS;

const TYPES = Object.keys(NAME_FLAGS) as EntityType[];
const TYPES_WITH_DEFAULT = ['clients', 'users', 'brokers', 'ips'] as const;

export const flags = {
  ...NODE_FLAGS,
  describe: 'prints the dynamic configs',
  all: 'with --describe: also static configs and defaults',
  alter: 'changes configs',
  'add-config <a=1,b=[2,3]>': 'the configs to set; brackets enclose a value with commas',
  'add-config-file <file>': 'a properties file with the configs to set',
  'delete-config <a,b>': 'the configs to remove',
  'entity-type <type>': TYPES.join(', '),
  'entity-name <name>': 'the entity of that type',
  'entity-default': `the default entity of ${TYPES_WITH_DEFAULT.join(', ')}`,
  'topic <name>': 'a topic, instead of --entity-type and --entity-name',
  'client <id>': 'a client id',
  'user <name>': 'a user',
  'broker <id>': 'a broker',
  'broker-logger <id>': 'the loggers of a broker',
  'ip <address>': 'an IP address',
  'client-metrics <name>': 'a subscription to client metrics',
  'group <id>': 'a group',
  'client-defaults': 'the default of all client ids',
  'user-defaults': 'the default of all users',
  'broker-defaults': 'the default of all brokers',
  'ip-defaults': 'the default of all IP addresses',
} as const;

export type ConfigOptions = OptionsOf<typeof flags>;

export interface Entity {
  readonly type: EntityType;
  /** Empty for the default entity, undefined for all entities. */
  readonly name: string | undefined;
}

export interface Changes {
  readonly added: ReadonlyMap<string, string>;
  readonly deleted: readonly string[];
}

/** The type as the original prints it, also `client-metric`. */
export const singular = (type: EntityType): string => type.slice(0, -1);

/** One entity, or a user and a client id. */
export function entitiesIn(options: ConfigOptions): [Entity, ...Entity[]] {
  const short = [
    ...TYPES.filter((type) => options.has(NAME_FLAGS[type])).map((type) => ({
      type,
      name: options.value(NAME_FLAGS[type]),
    })),
    ...TYPES_WITH_DEFAULT.filter((type) => options.has(`${NAME_FLAGS[type]}-defaults`)).map((type) => ({
      type,
      name: '',
    })),
  ];
  if (short.length > 0 && options.has('entity-type', 'entity-name', 'entity-default'))
    misuse('Flags such as --topic exclude --entity-type, --entity-name and --entity-default');
  const entities = short.length > 0 ? short : pairedEntities(options);
  if (
    entities.length > 1 &&
    entities
      .map(({ type }) => type)
      .sort()
      .join() !== 'clients,users'
  )
    misuse('The only entity types that can be combined are users and clients');
  for (const entity of entities) checkName(entity, options);
  return [entities[0] ?? options.missing('entity-type'), ...entities.slice(1)];
}

/** The first name belongs to the first type, wherever they stand. */
function pairedEntities(options: ConfigOptions): Entity[] {
  const names = options.given
    .filter(({ name }) => name === 'entity-name' || name === 'entity-default')
    .map(({ value = '' }) => value);
  const types = options.values('entity-type');
  if (names.length > types.length) misuse('Each --entity-name and --entity-default needs an --entity-type');
  return types.map((text, index) => ({
    type: TYPES.find((type) => type === text) ?? misuse(`--entity-type ${text}: expected one of ${TYPES.join(', ')}`),
    name: names[index],
  }));
}

function checkName({ type, name }: Entity, options: ConfigOptions): void {
  if (name === undefined) {
    if (options.has('alter') || type === 'broker-loggers') misuse(`--entity-type ${type} needs --entity-name`);
  } else if (name === '') {
    if (!TYPES_WITH_DEFAULT.some((each) => each === type)) misuse(`The entity type ${type} has no default entity`);
  } else if (type.startsWith('broker') && parseInteger(name) === undefined) misuse(`${name} is not a broker id`);
}

export function changesIn(options: ConfigOptions, session: Session): Changes {
  options.needs('alter', 'add-config', 'add-config-file', 'delete-config');
  options.excludes('add-config', 'add-config-file');
  const [file, list] = [options.value('add-config-file'), options.value('add-config')];
  const added = file === undefined ? new Map(list === undefined ? [] : parseConfigs(list)) : session.properties(file);
  for (const name of added.keys()) if (/[^$\w.-]/.test(name)) misuse(`"${name}" is not a valid name of a config`);
  const deleted = options
    .values('delete-config')
    .flatMap((names) => names.split(',').filter(Boolean))
    .map((name) => name.trim());
  return { added, deleted };
}

/** Commas and equals signs are plain text if the next bracket closes. The message omits the list, which may contain a password. */
function parseConfigs(list: string): [string, string][] {
  return split(list, /,(?![^[\]]*\])/).map((pair) => {
    const [name, value] = nameAndValue(pair);
    if (value === undefined || /=(?![^[\]]*\])/.test(value))
      misuse('--add-config takes name=value,…; a value with commas or equals signs needs brackets: name=[a,b]');
    return [name.trim(), value.replace(/[[\]]/g, '').trim()];
  });
}
