/** Translates the commands of Redpanda's `rpk` into those of Apache Kafka's scripts. */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import { splitList } from '../../../config/index.ts';
import type { Variables } from '../../image/index.ts';

export interface RpkCommand {
  /** Undefined if `rpk` would take them from its profile. */
  readonly brokers: string | undefined;
  /** Each is the name of a script and its arguments. */
  readonly scripts: readonly (readonly string[])[];
  /** The topic configs that only Redpanda has. */
  readonly dropped: readonly string[];
  /** Makes the input of the console producer from that of `rpk`. */
  readonly input?: (bytes: Buffer) => Buffer;
  /** Makes the output of `rpk` from that of the scripts. */
  readonly output: (text: string) => string;
  /** False if the output is that of Kafka's script, or only a part of that of `rpk`. */
  readonly hasOutputOfRpk: boolean;
}

const OF_REDPANDA =
  /^(redpanda\.|confluent\.|write\.caching|flush\.bytes|(initial\.)?retention\.local\.|replication\.factor)/;
const WAITING = /^(cluster (info|health|metadata|status)|redpanda admin brokers list|version|status)\b/;
const HEALTHY = 'CLUSTER\nBROKERS\nHealthy: true\n';
/** Flags of `rpk acl create`. Kafka's script has the same, with one value each. */
const OF_ACLS = [
  'allow-principal',
  'deny-principal',
  'allow-host',
  'deny-host',
  'operation',
  'topic',
  'group',
  'transactional-id',
  'resource-pattern-type',
];
const WITH_VALUE = [
  'brokers',
  'api-urls',
  'user',
  'password',
  'new-username',
  'new-password',
  'mechanism',
  'sasl-mechanism',
  'config',
  'tls-truststore',
  'tls-cert',
  'tls-key',
];
const SHORT: Readonly<Record<string, string>> = {
  'config-opt': 'X',
  partitions: 'p',
  replicas: 'r',
  'topic-config': 'c',
  set: 's',
  num: 'n',
  key: 'k',
  format: 'f',
  header: 'H',
  compression: 'z',
};
const SWITCHES = ['cluster', 'if-not-exists', 'tls-enabled', 'exit-when-healthy', 'watch', 'no-confirm', 'verbose'];
const OPTIONS = Object.fromEntries<NonNullable<ParseArgsConfig['options']>[string]>([
  ...[...OF_ACLS, ...WITH_VALUE].map((name) => [name, { type: 'string', multiple: true }] as const),
  ...Object.entries(SHORT).map(([name, short]) => [name, { type: 'string', multiple: true, short }] as const),
  ...SWITCHES.map((name) => [name, { type: 'boolean' }] as const),
]);

/** Undefined for a command or a flag that Ottla does not know. */
export function translateRpk(args: readonly string[], environment: Variables): RpkCommand | undefined {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: OPTIONS,
    strict: false,
    allowPositionals: true,
  });
  const all = (name: string): string[] => [values[name] ?? []].flat().map(String);
  const last = (name: string): string | undefined => all(name).at(-1);
  const each = (flag: string, given: readonly string[]): string[] => given.flatMap((value) => [`--${flag}`, value]);
  const ofOptions = all('config-opt')
    .findLast((option) => option.startsWith('brokers='))
    ?.slice('brokers='.length);
  const brokers = last('brokers') ?? ofOptions ?? environment['RPK_BROKERS'] ?? environment['REDPANDA_BROKERS'];
  // Old releases take a topic's config from `--config` too, and accept a colon.
  const settings = ['topic-config', 'set', 'config']
    .flatMap(all)
    .filter((text) => !text.endsWith('.yaml'))
    .map((text) => text.replace(/^([^=:]*):/, '$1='));
  const configs = settings.filter((text) => !OF_REDPANDA.test(text));
  const dropped = settings.filter((text) => OF_REDPANDA.test(text)).map((text) => text.replace(/=.*/s, ''));
  const command = (scripts: RpkCommand['scripts'], output: RpkCommand['output'] = String): RpkCommand => ({
    brokers,
    scripts,
    dropped,
    output,
    hasOutputOfRpk: false,
  });
  const words = positionals.slice(positionals[0] === 'security' ? 1 : 0);
  if (WAITING.test(words.join(' '))) return command([], () => HEALTHY);
  if (Object.keys(values).some((name) => !(name in OPTIONS))) return undefined;
  const [kind, action, ...names] = words.slice(words[0] === 'acl' && words[1] === 'user' ? 1 : 0);
  const forTopics = (...flags: string[]): RpkCommand =>
    command(names.map((name) => ['kafka-topics', '--topic', name, ...flags]));
  const count = (name: string): string[] =>
    all(name)
      .slice(-1)
      .filter((value) => value !== '-1');
  switch (`${kind} ${action}`) {
    case 'topic create':
      return {
        ...forTopics(
          '--create',
          ...each('partitions', count('partitions')),
          ...each('replication-factor', count('replicas')),
          ...each('config', configs),
          ...(last('if-not-exists') === undefined ? [] : ['--if-not-exists']),
        ),
        output: (text) => creationTable(text, names),
        hasOutputOfRpk: true,
      };
    case 'topic produce': {
      const records =
        names.length === 1 && last('partitions') === undefined && recordsOf(last('format'), last('key'), all('header'));
      if (!records) return undefined;
      const script = ['kafka-console-producer', '--topic', ...names, ...each('reader-property', records.properties)];
      return { ...command([script]), input: records.input };
    }
    case 'topic delete':
      return forTopics('--delete');
    case 'topic describe':
      return forTopics('--describe');
    case 'topic list':
    case 'topic ls':
      return {
        ...command([['kafka-topics', '--describe', '--exclude-internal']], (text) => topicTable(text, names)),
        hasOutputOfRpk: true,
      };
    case 'topic alter-config': {
      const list = configs.map((text) => text.replace(/=(.*)/s, '=[$1]')).join();
      return command(
        list === '' ? [] : names.map((name) => ['kafka-configs', '--alter', '--topic', name, '--add-config', list]),
      );
    }
    case 'user create': {
      const mechanism = (last('mechanism') ?? 'scram-sha-256').toUpperCase();
      const password = last('partitions') ?? last('new-password') ?? last('password') ?? '';
      const user = names[0] ?? last('new-username') ?? '';
      return command([
        ['kafka-configs', '--alter', '--user', user, '--add-config', `${mechanism}=[password=${password}]`],
      ]);
    }
    case 'acl create': {
      const valueOf = (flag: string, value: string): string =>
        flag === 'operation'
          ? value.replace(/[_-]/g, '')
          : flag.endsWith('principal')
            ? value.replace(/^(?!\w+:)/, 'User:')
            : value;
      const flags = OF_ACLS.flatMap((flag) =>
        each(
          flag,
          all(flag)
            .flatMap(splitList)
            .map((value) => valueOf(flag, value)),
        ),
      );
      return command([['kafka-acls', '--add', ...flags, ...(last('cluster') === undefined ? [] : ['--cluster'])]]);
    }
    case 'acl list':
      return command([['kafka-acls', '--list']]);
    default:
      return undefined;
  }
}

/** Undefined for a format other than a line with a value, or with a key and a value. */
function recordsOf(
  format: string | undefined,
  key: string | undefined,
  headers: readonly string[],
): { readonly properties: string[]; readonly input: (bytes: Buffer) => Buffer } | undefined {
  const match = /^(?:%k([^%\\]|\\t))?%v(?:\\n|\n)$/.exec(format ?? '%v\n');
  const separator = match?.[1]?.replace('\\t', '\t');
  if (match === null || (separator !== undefined && key !== undefined) || headers.some((each) => /[,\t]/.test(each)))
    return undefined;
  const start = (headers.length === 0 ? '' : `${headers.join()}\t`) + (key === undefined ? '' : `${key}\t`);
  return {
    properties: [`parse.headers=${headers.length > 0}`, `parse.key=${(separator ?? key) !== undefined}`],
    input: (bytes) =>
      Buffer.from(
        bytes
          .toString()
          .replace(/[^\n]*\n|[^\n]+/g, (line) => start + (separator ? line.replace(separator, '\t') : line)),
      ),
  };
}

/** @param output has one line for each topic that was created or refused */
function creationTable(output: string, names: readonly string[]): string {
  const width = Math.max('TOPIC'.length, ...names.map(({ length }) => length)) + 2;
  const failures = output.split('\n').filter((line) => /^(TOPIC_ALREADY_EXISTS|Error)/.test(line));
  const statusOf = (name: string): string =>
    output.includes(`Created topic ${name}.\n`) ? 'OK' : (failures.shift() ?? 'OK (topic already exists)');
  return ['TOPIC', ...names]
    .map((name, at) => `${name.padEnd(width)}${at === 0 ? 'STATUS' : statusOf(name)}\n`)
    .join('');
}

function topicTable(described: string, wanted: readonly string[]): string {
  const rows = [...described.matchAll(/^Topic: (\S+)\s.*PartitionCount: (\d+)\s+ReplicationFactor: (\d+)/gm)]
    .filter(([, name = '']) => wanted.length === 0 || wanted.includes(name))
    .map((row) => `${row.slice(1).join('  ')}\n`);
  return `NAME  PARTITIONS  REPLICAS\n${rows.join('')}`;
}
