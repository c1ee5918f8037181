import { Command, InvalidArgumentError, Option } from 'commander';
import { holdProcess, messageOf, milliseconds, shellWord } from '../../base/index.ts';
import type { HuntFlags } from '../../hunt/index.ts';
import { projectFileOf } from '../../project/index.ts';
import { parsePort } from './console-options.ts';
import { parseConfigs, projectFileOption } from './start-command.ts';
import { parseSeed, parseTimes } from './turbulence-options.ts';
import { typedConfigValue } from '../../settings/index.ts';

const SHELL_FLAGS = ['app', 'results', 'reset', 'kill'] as const;
const DEFAULT_WAIT_MS = 20_000;

export function huntCommand(): Command {
  const command = new Command('hunt')
    .description('find where a service loses records, by running it again and again under faults')
    .usage('[options] [-- <command...>]')
    .argument('[command...]', 'tests, or any program that writes records and ends (docs/testing/hunt.md)')
    .option('--app <command line>', 'the service, which the hunt starts, kills and replaces')
    .option(
      '--input <topic=file...>',
      'records for the service, one in each line, as in orders=orders.jsonl; or the name of a contents file',
    )
    .option(
      '--results <command line>',
      'a command that prints the results of the service, one in each line, such as a query with psql',
    )
    .option('--reset <command line>', 'a command that deletes the results before each run')
    .option(
      '--dependency <variable...>',
      'cause outages of the server whose address is in this variable, such as DATABASE_URL or PGHOST:PGPORT; for an address in a file, 5433=localhost:5432 relays port 5433 to the server',
    )
    .option(
      '--kill <command line>',
      'a command that kills the service if SIGKILL does not reach it, such as docker kill',
    )
    .option('-p, --port <port>', 'port of the first broker; two more follow it (default any free ones)', parsePort)
    .option('--schema-registry-port <port>', 'port for the schema registry (default any free one)', parsePort)
    .addOption(
      new Option('--wait <duration>', 'how long a result may be late before it counts as lost')
        .argParser(parseDuration)
        .default(DEFAULT_WAIT_MS, '20s'),
    )
    .addOption(
      new Option('--time <duration>', 'the time limit of the hunt; the search for a failure uses two thirds of it')
        .argParser(parseDuration)
        .default(milliseconds('5m'), '5m'),
    )
    .option(
      '--runs <count>',
      'end the search after this many runs (default no limit; 5 with --faults; one of each kind with --only)',
      parseTimes,
    )
    .option(
      '--only <kind...>',
      'try only these kinds of fault, such as kill, dependency or tombstone (docs/reference/hunt.md)',
    )
    .option('--seed <seed>', 'the seed of the first run; a number or random', parseSeed, 1)
    .option('--fail-on-duplicates', 'fail also if a record is stored twice')
    .option('--fail-on-stop', 'fail also if the service stops at a record that it cannot parse, or at a tombstone')
    .option('--allow-reordering', 'do not fail if a retry changes the order of the records of a key')
    .option('--save <file>', 'where to write the faults that were found', 'ottla-hunt.json')
    .option('--faults <file>', 'try the faults of this file instead of searching, as a regression test')
    .option('--junit <file>', 'write the result as JUnit XML')
    .option(
      '--contents <file...>',
      'YAML or JSON files with topics, schemas and records to create (docs/testing/contents.md)',
    )
    .addOption(projectFileOption())
    .option('-c, --config <name=value...>', 'any broker config of Apache Kafka; may be repeated', parseConfigs);
  return command.action(async (words: string[], flags: HuntFlags) => {
    if (words.length > 0 && process.argv.at(-words.length - 1) !== '--')
      command.error('error: write -- before the command: ottla hunt -- npm test');
    if (flags.input !== undefined && flags.app === undefined)
      command.error("error: --input needs the service that reads it, such as --app 'node service.js'");
    for (const name of ['dependency', 'kill'] as const)
      if (flags[name] !== undefined && flags.app === undefined) command.error(`error: --${name} needs --app`);
    if (flags.only !== undefined && flags.faults !== undefined)
      command.error('error: --only chooses the faults of a search, and --faults does not search');
    if (flags.failOnStop && flags.input === undefined) command.error('error: --fail-on-stop needs --input');
    if (words.length === 0 && flags.input === undefined)
      command.error(
        "error: name a service and its input, or a command: ottla hunt --app 'node service.js' --input orders=orders.jsonl",
      );
    for (const name of SHELL_FLAGS) {
      if (flags[name]?.trim() === '') command.error(`error: --${name} needs a command line`);
      if (flags[name] !== undefined && process.platform === 'win32')
        command.error(`error: --${name} needs the shell and the process groups of Linux or macOS; on Windows, use WSL`);
    }
    const { dependencyOf, hunt, idsNamed } = await import('../../hunt/index.ts');
    const parsed = <T>(name: 'dependency' | 'only', parse: (text: string) => T): T[] => {
      try {
        return (flags[name] ?? []).map(parse);
      } catch (error) {
        return command.error(`error: --${name}: ${messageOf(error)}`);
      }
    };
    // PGHOST and PGPORT both name the same dependency.
    const named = parsed('dependency', (text) => dependencyOf(text, process.env));
    const dependencies = [...new Map(named.map((each) => [each.name, each])).values()];
    const chosen = flags.only && { scenarioIds: parsed('only', (text) => text.split(',').flatMap(idsNamed)).flat() };
    const commandLine = (faultsFile?: string): string =>
      ['ottla', 'hunt', ...replayFlags(flags, faultsFile), ...(words.length > 0 ? ['--', ...words] : [])]
        .map(shellWord)
        .join(' ');
    const projectPath = flags.projectFile === false ? undefined : projectFileOf('.');
    const contents = [projectPath ?? [], flags.contents ?? []].flat();
    const hasDefaultLength = command.getOptionValueSource('time') === 'default' && flags.runs === undefined;
    process.exit(
      await holdProcess(
        hunt({ ...flags, ...chosen, projectPath, contents, words, dependencies, hasDefaultLength, commandLine }),
      ),
    );
  });
}

function replayFlags(flags: HuntFlags, faultsFile: string | undefined): string[] {
  const { input, port, failOnDuplicates, allowReordering, contents, config } = flags;
  const { dependency, schemaRegistryPort, wait, failOnStop } = flags;
  return [
    ...SHELL_FLAGS.flatMap((name) => (flags[name] === undefined ? [] : [`--${name}`, flags[name]])),
    ...(input === undefined ? [] : ['--input', ...input]),
    ...(port === undefined ? [] : ['--port', String(port)]),
    ...(dependency === undefined ? [] : ['--dependency', ...dependency]),
    ...(schemaRegistryPort === undefined ? [] : ['--schema-registry-port', String(schemaRegistryPort)]),
    ...(wait === DEFAULT_WAIT_MS ? [] : ['--wait', `${wait / 1_000}s`]),
    ...(failOnStop ? ['--fail-on-stop'] : []),
    ...(failOnDuplicates ? ['--fail-on-duplicates'] : []),
    ...(allowReordering ? ['--allow-reordering'] : []),
    ...(flags.projectFile === false ? ['--no-project-file'] : []),
    ...(contents === undefined ? [] : ['--contents', ...contents]),
    ...[...(config ?? [])].flatMap(([name, text]) => [
      '--config',
      `${name}=${typedConfigValue(name, text).toString()}`,
    ]),
    ...(faultsFile === undefined ? [] : ['--faults', faultsFile]),
  ];
}

function parseDuration(text: string): number {
  try {
    return milliseconds(text);
  } catch (error) {
    throw new InvalidArgumentError(`${messageOf(error)}.`);
  }
}
