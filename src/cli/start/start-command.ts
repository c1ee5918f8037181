import { Command, InvalidArgumentError, Option } from 'commander';
import { UnusableConfigError } from '../../broker/index.ts';
import { shellWord } from '../../base/index.ts';
import {
  contentsSources,
  DEFAULT_DATA_DIR,
  DEFAULT_METRICS_PORT,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
  resolveStart,
  type Caller,
  type StartFlags,
  type StartOptions,
} from '../../start/settings/index.ts';
import {
  DEFAULT_SECURE_FOLDER,
  launch,
  MAX_BROKERS,
  MAX_CONTROLLERS,
  serveRequests,
  type TestKit,
} from '../../start/launch/index.ts';
import { LOG_FORMATS } from '../../start/process/index.ts';
import { loadContents, readContents, warnOfDifferences } from '../../operations/contents/index.ts';
import { consoleOptions, parsePort } from './console-options.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from './control-options.ts';
import { groupFlags } from './help-groups.ts';
import { proxyOptions } from './proxy-options.ts';
import { topicsOption } from './topics-option.ts';
import { faultsOption, turbulenceOption } from './turbulence-options.ts';
import { unknownVariables } from './unknown-variables.ts';

/** Imported on first use, because most starts need none of them. */
export const testKit: TestKit = {
  startControlled: async (...args) => (await import('../../test-kit/index.ts')).startControlled(...args),
  async readContents(options) {
    const sources = contentsSources(options);
    return sources.length === 0 ? [] : readContents(sources);
  },
  loadContents,
  runScript: async ({ access }, ...call) =>
    (await import('../../front-ends/kafka-scripts/index.ts')).runScriptOn(access, ...call),
  async warnOfDifferences(target, contents, flags, logger) {
    const command = ['ottla', 'apply', ...contents.files, ...flags, '--execute'].map(shellWord).join(' ');
    await warnOfDifferences(target, contents, command, logger);
  },
};

export function startCommand(): Command {
  const [consolePort, consoleHost, consoleOrigin, readOnly, connect] = consoleOptions('console-');
  const [proxyPort, proxyHost, proxyOrigin, proxyUrl] = proxyOptions(
    'proxy-',
    'port for the HTTP proxy, such as 8082; 0 for any free one (default none)',
  );
  return groupFlags(new Command('start'))
    .description('run a broker')
    .addOption(
      new Option('-d, --detach', 'run in the background, and return when clients can connect').conflicts(
        'stopWithStdin',
      ),
    )
    .option('-p, --port <port>', `port to listen on, 0 for any free one (default ${DEFAULT_PORT})`, parsePort)
    .option('--host <address>', 'address to listen on and to advertise; 0.0.0.0 listens on all (default localhost)')
    .addOption(
      new Option('--data-dir <folder>', `folder for all data (default ${DEFAULT_DATA_DIR})`).conflicts('memory'),
    )
    .option(
      '--brokers <count>',
      'run a cluster of this many brokers on this machine, on consecutive ports',
      parseBrokerCount,
    )
    .option(
      '--controllers <count>',
      'with --brokers, --control and --memory: this many controllers, of which one leads (default 1)',
      parseControllerCount,
    )
    .option('--memory', 'keep all data in memory; it is lost when the broker stops')
    .addOption(
      new Option('--from <folder>', 'like --memory, but begin with a copy of this folder of `ottla clone`').conflicts(
        'dataDir',
      ),
    )
    .option(
      '--remote-storage <location>',
      's3://bucket/prefix or a folder, for old records of topics with remote.storage.enable=true (docs/operating/tiered-storage.md)',
    )
    .addOption(
      new Option(
        '--compose <file>',
        'start the Kafka of a compose file without Docker; may be repeated (docs/testing/compose.md)',
      ).argParser((file, before: readonly string[] = []) => [...before, file]),
    )
    .option(
      '--with-services',
      'with --compose: Docker Compose starts the services that do not need Kafka, until the end',
    )
    .option('--build', 'with --with-services: Docker Compose builds their images first')
    .option('--properties <file>', 'a server.properties file of Apache Kafka')
    .option(
      '--metrics-port <port>',
      `port for /metrics and /health over HTTP, 0 for any free one (default ${DEFAULT_METRICS_PORT}, for this machine only)`,
      parsePort,
    )
    .option('--no-metrics', 'disable metrics')
    .option(
      '--schema-registry-port <port>',
      `port for the schema registry, 0 for any free one (default ${DEFAULT_REGISTRY_PORT}, for this machine only)`,
      parsePort,
    )
    .option('--no-schema-registry', 'disable the schema registry')
    .addOption(consolePort)
    .addOption(consoleHost)
    .addOption(consoleOrigin)
    .addOption(readOnly)
    .addOption(connect)
    .option('--no-console', 'disable the web console')
    .addOption(proxyPort)
    .addOption(proxyHost)
    .addOption(proxyOrigin)
    .addOption(proxyUrl)
    .option(
      '--secure [folder]',
      `require TLS and a password; write the keys and settings for clients to this folder (default ${DEFAULT_SECURE_FOLDER})`,
    )
    .option('--acls', 'with --secure: users other than admin may do only what ACLs allow')
    .option('-c, --config <name=value...>', 'any broker config of Apache Kafka; may be repeated', parseConfigs)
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
    .option('--as <release>', 'offer clients the APIs and versions of an older Apache Kafka, such as 2.8')
    .option(
      '--strict',
      'also copy the delays and errors of Apache Kafka that Ottla avoids by default (docs/reference/differences.md)',
    )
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
    .option('--no-audit-log', 'do not log changes and failed sign-ins; by default, every log level logs them')
    .allowExcessArguments()
    .action((_: unknown, command: Command) => {
      const [argument] = command.args;
      if (argument !== undefined) command.error(refusalOf(argument, command.getOptionValue('detach') === true));
      if (command.getOptionValue('onRequest') === true) {
        if (process.argv.length > 4)
          command.error('error: --on-request takes no other flags: each request has its own');
        return serveRequests({ readFlags, testKit, warnings: unknownVariables(process.env) });
      }
      return launch(startOptions(command, 'start'), testKit, unknownVariables(process.env));
    });
}

/** Undefined for flags with which the command would end at once. */
function readFlags(flags: readonly string[]): StartOptions | undefined {
  const ignore = (): void => {};
  const command = startCommand().exitOverride().configureOutput({ writeOut: ignore, writeErr: ignore }).action(ignore);
  try {
    command.allowExcessArguments(false).parse(flags, { from: 'user' });
    return command.getOptionValue('onRequest') === true ? undefined : startOptions(command, 'start');
  } catch {
    return undefined;
  }
}

/** Ends the command if its flags contradict each other. */
export function startOptions(command: Command, caller: Caller): StartOptions {
  const flags = command.opts<StartFlags>();
  // Their variables may be meant for another command.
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
      option.long !== '--detach' && /^(cli|env)$/.test(command.getOptionValueSource(option.attributeName()) ?? ''),
  );
  const givenFlags = new Map(
    given.map((option) => [option.long ?? '', command.getOptionValue(option.attributeName())]),
  );
  try {
    return resolveStart({ ...flags, givenFlags, ...(control && { control }) }, caller);
  } catch (error) {
    if (!(error instanceof UnusableConfigError)) throw error;
    return command.error(`error: ${error.message}`);
  }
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
