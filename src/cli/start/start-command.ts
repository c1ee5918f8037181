import { Command, InvalidArgumentError, Option } from 'commander';
import { diagnose } from '../../observing/index.ts';
import {
  CLUSTER_FLAGS,
  MAX_BROKERS,
  SIGN_IN_WAYS,
  type ClusterFlagName,
  type FlagKind,
  type StartFlags,
} from '../../settings/index.ts';
import { launch, MAX_CONTROLLERS, readStart, serveRequests, type TestKit } from '../../launch/index.ts';
import { PROJECT_FILE } from '../../project/index.ts';
import { exitOnUserError, LOG_FORMATS } from '../../process/index.ts';
import { loadContents, readContents, warnOfDifferences } from '../../operations/contents/index.ts';
import { isAxis, refuseRepeatedFlags } from '../session/repeated-flags.ts';
import { consoleOptions, parsePort } from './console-options.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from './control-options.ts';
import { groupFlags } from './help-groups.ts';
import { proxyOptions } from './proxy-options.ts';
import { topicsOption } from './topics-option.ts';
import { faultsOption, turbulenceOption } from './turbulence-options.ts';
import { unknownVariables } from './unknown-variables.ts';
import { forgetClientVariables } from '../../client-settings/index.ts';

/** Imported on first use, because most starts need none of them. */
export const testKit: TestKit = {
  startControlled: async (...args) => (await import('../../test-kit/index.ts')).startControlled(...args),
  readContents,
  diagnose,
  loadContents,
  runScript: async ({ access }, ...call) =>
    (await import('../../front-ends/kafka-scripts/index.ts')).runScriptOn(access, ...call),
  warnOfDifferences,
};

const PARSERS: Readonly<Partial<Record<FlagKind, (text: string, before: never) => unknown>>> = {
  port: parsePort,
  'first port': (text) => (text === 'auto' ? 0 : parsePort(text)),
  brokers: parseBrokerCount,
  configs: parseConfigs,
  images: parseImages,
  paths: (file, before: readonly string[] = []) => [...before, file],
};

function option(name: ClusterFlagName): Option {
  const { syntax, kind, description } = CLUSTER_FLAGS[name];
  const made = new Option(syntax, description);
  const parse = PARSERS[kind];
  return parse === undefined ? made : made.argParser<unknown>(parse as (text: string) => unknown);
}

export const projectFileOption = (): Option =>
  new Option('--no-project-file', `do not read the project's ${PROJECT_FILE} (docs/starting/project.md)`);

export function startCommand(): Command {
  const [consolePort, consoleHost, consoleOrigin, readOnly, connect] = consoleOptions('console-');
  const [proxyPort, proxyHost, proxyOrigin, proxyUrl] = proxyOptions('proxy-', CLUSTER_FLAGS.proxyPort.description);
  const command = groupFlags(new Command('start'))
    .description('run a broker')
    .addOption(
      new Option('-d, --detach', 'run in the background, and return when clients can connect').conflicts(
        'stopWithStdin',
      ),
    )
    .addOption(option('port'))
    .option('--host <address>', 'address to listen on and to advertise; 0.0.0.0 listens on all (default localhost)')
    .addOption(option('dataDir').conflicts('memory'))
    .addOption(option('brokers'))
    .option(
      '--controllers <count>',
      'with --brokers, --control and --memory: run this many controllers, of which one is active (default 1)',
      parseControllerCount,
    )
    .addOption(option('memory'))
    .addOption(option('from').conflicts('dataDir'))
    .addOption(option('remoteStorage'))
    .addOption(option('compose'))
    .option(
      '--with-services',
      'with --compose: let Docker Compose run the services that do not need Kafka, such as a database',
    )
    .option('--build', 'with --with-services: Docker Compose builds their images first')
    .option('--containers', 'run the Kafka containers of Testcontainers as Ottla (docs/testing/containers.md)')
    .option(
      '--kafka-image <name>',
      "with --containers: Ottla's image, for a Kafka that other containers must reach (default ottla:8.0.0)",
    )
    .addOption(option('images'))
    .addOption(projectFileOption())
    .option('--properties <file>', 'a server.properties file of Apache Kafka')
    .addOption(option('metricsPort'))
    .addOption(option('metrics'))
    .addOption(option('schemaRegistryPort'))
    .addOption(option('schemaRegistry'))
    .addOption(consolePort)
    .addOption(consoleHost)
    .addOption(consoleOrigin)
    .addOption(readOnly)
    .addOption(connect)
    .addOption(option('console'))
    .addOption(proxyPort)
    .addOption(proxyHost)
    .addOption(proxyOrigin)
    .addOption(proxyUrl)
    .addOption(option('secure'))
    .addOption(option('signIn').choices(SIGN_IN_WAYS))
    .addOption(option('acls'))
    .addOption(option('user'))
    .addOption(option('config'))
    .option(
      '--contents <file...>',
      'YAML or JSON files with topics, schemas, records, groups, users and ACLs to create (docs/testing/contents.md)',
    )
    .addOption(topicsOption())
    .addOption(
      new Option('--started-by <package>', 'the language of advice').choices(['python', 'java', 'go']).hideHelp(),
    )
    .addOption(
      new Option('--broker-port <port>', 'with --brokers and --control: the port of the next broker')
        .argParser((text, before: readonly number[] = []) => [...before, parsePort(text)])
        .hideHelp(),
    )
    .addOption(new Option('--config-once <name=value>', 'for ottla restart').argParser(parseConfigs).hideHelp())
    .addOption(new Option('--restarted', 'for ottla restart').hideHelp())
    .addOption(new Option('--ready-event', 'end the ready message with a line of JSON').hideHelp())
    .addOption(new Option('--ids-from-zero', 'with --brokers and --memory: the first node id is 0').hideHelp())
    .addOption(new Option('--default-as <release>', 'like --as, unless anything else names a release').hideHelp())
    .addOption(new Option('--secrets <file>', 'secret configs of a broker that --brokers starts').hideHelp())
    .addOption(
      new Option('--image [file]', 'read the variables of Kafka images, and their server.properties').hideHelp(),
    )
    .addOption(
      new Option('--write-properties <file>', 'with --image: write the configs instead of starting').hideHelp(),
    )
    .addOption(new Option('--check', 'check the configs instead of starting, as the Helm chart does').hideHelp())
    .addOption(option('as'))
    .addOption(option('strict'))
    .option(
      '--control <address>',
      'host:port for an HTTP API through which tests control the broker (docs/testing/control-api.md)',
      controlAddress,
    )
    .addOption(controlTokenOption())
    .addOption(turbulenceOption())
    .addOption(faultsOption())
    .option(
      '--stop-with-stdin',
      'stop when standard input is closed, for example because the test that started the broker was killed',
    )
    .addOption(new Option('--on-request', 'start the brokers that the packages for other languages request').hideHelp())
    .addOption(
      new Option('--log-level <level>', 'lowest level of messages to log')
        .choices(['debug', 'info', 'warn', 'error'])
        .default('info'),
    )
    .addOption(
      new Option(
        '--log-format <format>',
        'format of log messages (default text in a terminal and with --detach, json elsewhere)',
      ).choices(LOG_FORMATS),
    )
    .option(
      '--no-audit-log',
      'turn off the audit log of changes and failed sign-ins, which is written at every log level',
    )
    .allowExcessArguments();
  // Scripts such as that of `npm start` put a user's addresses and folders behind their own.
  return refuseRepeatedFlags(command, command.options.filter(isAxis)).action(async () => {
    const [argument] = command.args;
    if (argument !== undefined) command.error(refusalOf(argument, command.getOptionValue('detach') === true));
    if (command.getOptionValue('onRequest') === true) {
      if (process.argv.length > 4) command.error('error: --on-request takes no other flags: each request has its own');
      return serveRequests({ readFlags, testKit, warnings: unknownVariables(process.env) });
    }
    const start = await readStart(flagsOf(command), 'start', readContents).catch(exitOnUserError);
    // A compose file may refer to these variables, and its brokers do not read them.
    if (start.options.mode !== 'compose') forgetClientVariables(process.env);
    return launch({ ...start, warnings: [...unknownVariables(process.env), ...start.warnings] }, testKit);
  });
}

/** Undefined for flags with which the command would end at once. */
function readFlags(flags: readonly string[]): StartFlags | undefined {
  const ignore = (): void => {};
  const command = startCommand().exitOverride().configureOutput({ writeOut: ignore, writeErr: ignore }).action(ignore);
  try {
    command.allowExcessArguments(false).parse(flags, { from: 'user' });
    return command.getOptionValue('onRequest') === true ? undefined : flagsOf(command);
  } catch {
    return undefined;
  }
}

/** Ends the command if its flags contradict each other. */
export function flagsOf(command: Command): StartFlags {
  const flags = command.opts<StartFlags>();
  // Only flags count here, because the variables of these options may be meant for another command.
  const [ofConsole, ofProxy] = ['--console-', '--proxy-'].map((prefix) =>
    command.options.find(
      (each) => each.long?.startsWith(prefix) && command.getOptionValueSource(each.attributeName()) === 'cli',
    ),
  );
  if (flags.console === false && ofConsole !== undefined)
    command.error(`error: --no-console and ${ofConsole.long} contradict each other: use only one of them`);
  if ((flags.proxyPort ?? flags.compose) === undefined && ofProxy !== undefined)
    command.error(`error: ${ofProxy.long} needs --proxy-port`);
  const control = controlEndpoint(command);
  const given = command.options.filter(
    (option) =>
      !/^--(detach|config-once|restarted)$/.test(option.long ?? '') &&
      /^(cli|env)$/.test(command.getOptionValueSource(option.attributeName()) ?? ''),
  );
  const givenFlags = new Map(
    given.map((option) => [option.long ?? '', command.getOptionValue(option.attributeName())]),
  );
  return { ...flags, givenFlags, ...(control && { control }) };
}

/** `npm start --port 9192` passes on only the number, and Apache Kafka's scripts take the properties file without a flag. */
function refusalOf(argument: string, isDetached: boolean): string {
  const ofYaml = /compose[^/]*$/i.test(argument) ? '--compose' : '--contents';
  const isFolder = isDetached && !argument.endsWith('.properties');
  const fileFlag = /\.(ya?ml|json)$/i.test(argument) ? ofYaml : isFolder ? '--data-dir' : '--properties';
  const option = `${/^\d+$/.test(argument) ? '--port' : fileFlag} ${argument}`;
  return `error: '${argument}' needs an option before it, such as ${option}; with npm: npm start -- ${option}`;
}

function parseControllerCount(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= 1 && value <= MAX_CONTROLLERS) return value;
  throw new InvalidArgumentError(`a test cluster has 1 to ${MAX_CONTROLLERS} controllers.`);
}

export function parseBrokerCount(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < 1 || value > MAX_BROKERS)
    throw new InvalidArgumentError(`a cluster on one machine has 1 to ${MAX_BROKERS} brokers.`);
  return value;
}

export function parseConfigs(
  text: string,
  before: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, string> {
  const equals = text.indexOf('=');
  if (equals < 1) throw new InvalidArgumentError('write it as name=value.');
  return new Map([...before, [text.slice(0, equals).trim(), text.slice(equals + 1).trim()]]);
}

export function parseImages(text: string, before: StartFlags['images'] = {}): StartFlags['images'] {
  return { ...before, ...Object.fromEntries(parseConfigs(text)) };
}
