import { Command } from 'commander';
import {
  allSucceeded,
  describeConfigs,
  withTopicId,
  type ConfigChange,
  type ConfigResource,
} from '../../client/index.ts';
import { planConfigChange } from '../../admin/index.ts';
import { configSource } from '../../config/index.ts';
import { defaultCommand, EXIT_PREVIEWED, PREVIEW, type Define } from '../session/action.ts';
import { assignment, repeated, UsageError, wholeNumber, type Assignment } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface ResourceOptions {
  readonly topic?: string;
  readonly broker?: number;
  readonly cluster?: boolean;
  readonly group?: string;
  readonly loggers?: number;
  readonly clientMetrics?: string;
}

interface ChangeOptions extends ResourceOptions {
  readonly execute?: boolean;
}

const EXECUTE = [
  '--execute',
  'allow a change that deletes records; without this flag, such a change is only shown, and the exit code is 3',
] as const;

export function configsCommand(define: Define): Command {
  const configs = new Command('configs').description('show and change the configs of topics, brokers and groups');
  define(defaultCommand(configs, 'list'), list)
    .description('show the configs that differ from their defaults')
    .option('-a, --all', 'include the defaults');
  define(configs.command('get <name...>'), get).description('show some configs');
  define(configs.command('set'), set)
    .description('change configs, and keep the others')
    .argument('<name=value...>', 'the new values', repeated(assignment))
    .option(...EXECUTE);
  define(configs.command('unset <name...>'), unset)
    .description('return configs to their defaults')
    .option(...EXECUTE);
  for (const command of configs.commands)
    command
      .option('-t, --topic <topic>', 'of a topic')
      .option('--broker <id>', 'of one broker', wholeNumber(0))
      .option('--cluster', 'the defaults for all brokers')
      .option('-g, --group <group>', 'of a group')
      .option('--loggers <id>', 'the log levels of one broker', wholeNumber(0))
      .option('--client-metrics <name>', 'of a subscription to client metrics');
  return configs;
}

function resourceOf({ topic, broker, cluster, group, loggers, clientMetrics }: ResourceOptions): ConfigResource {
  const all = [
    ['topic', topic],
    ['broker', broker],
    ['broker', cluster && ''],
    ['group', group],
    ['broker-logger', loggers],
    ['client-metrics', clientMetrics],
  ] as const;
  const [given, other] = all.filter(([, name]) => name !== undefined);
  if (given === undefined || other !== undefined)
    throw new UsageError('give one of --topic, --broker, --cluster, --group, --loggers and --client-metrics');
  return { type: given[0], name: String(given[1]) };
}

const SOURCES: Readonly<Record<number, string>> = {
  [configSource.topic]: 'topic',
  [configSource.dynamicBroker]: 'broker',
  [configSource.dynamicDefaultBroker]: 'cluster',
  [configSource.staticBroker]: 'static',
  [configSource.default]: 'default',
  [configSource.dynamicBrokerLogger]: 'logger',
  [configSource.clientMetrics]: 'client-metrics',
  [configSource.group]: 'group',
};

interface Config {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
  readonly isSensitive: boolean;
}

async function read(session: Session, options: ResourceOptions): Promise<Config[]> {
  const resource = resourceOf(options);
  return allSucceeded(await describeConfigs(await session.client(), [resource]))
    .flatMap(({ configs }) => configs)
    .map(({ name, value, isSensitive, ...config }) => ({
      name,
      value,
      source: SOURCES[config.configSource] ?? 'unknown',
      isSensitive,
    }));
}

const show = ({ output }: Session, configs: readonly Config[]): Promise<void> =>
  output.list(
    configs,
    ({ name, source, value, isSensitive }) => ({ name, source, value: isSensitive ? '(hidden)' : value }),
    'All configs have their defaults. --all shows them.',
  );

async function list(session: Session, options: ResourceOptions & { readonly all?: boolean }): Promise<void> {
  const configs = await read(session, options);
  await show(session, options.all === true ? configs : configs.filter(({ source }) => source !== 'default'));
}

async function get(session: Session, names: readonly string[], options: ResourceOptions): Promise<void> {
  const configs = (await read(session, options)).filter(({ name }) => names.includes(name));
  const missing = names.find((name) => !configs.some((config) => config.name === name));
  if (missing !== undefined)
    throw new Error(`there is no config ${missing} here; \`ottla configs list --all\` shows the names`);
  await show(session, configs);
}

const set = (session: Session, values: readonly Assignment[], options: ChangeOptions): Promise<void> =>
  change(
    session,
    options,
    values.map(([name, value]) => ({ operation: 'set', name, value })),
  );

const unset = (session: Session, names: readonly string[], options: ChangeOptions): Promise<void> =>
  change(
    session,
    options,
    names.map((name) => ({ operation: 'delete', name })),
  );

/** Prints no values, because they can be secrets. */
async function change(session: Session, options: ChangeOptions, changes: readonly ConfigChange[]): Promise<void> {
  const resource = resourceOf(options);
  const client = await session.client();
  const { shown, run } = await planConfigChange(client, { ...(await withTopicId(client, resource)), changes });
  const { effects, losesRecords } = shown;
  const executed = options.execute === true || !losesRecords;
  if (executed) await run();
  else session.terminal.exitCode = EXIT_PREVIEWED;
  const changed = executed ? changes.map(({ name }) => name) : [];
  const owner = resource.name === '' ? 'the cluster' : `${resource.type} ${resource.name}`;
  await session.output.result(
    { ...resource, changed, executed, effects },
    effects.join('\n'),
    executed ? `Changed ${changed.join(', ')} of ${owner}.` : `Nothing was changed. ${PREVIEW}`,
  );
}
