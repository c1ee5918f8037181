import { Command, InvalidArgumentError, Option } from 'commander';
import { holdProcess, messageOf, milliseconds } from '../base/index.ts';
import type { HuntFlags } from '../testing/hunt/index.ts';
import { shellWord } from './shell-word.ts';
import { parseConfigs } from './start-command.ts';
import { parseSeed, parseTimes } from './turbulence-options.ts';

export function huntCommand(): Command {
  const command = new Command('hunt')
    .description('find where an application loses records, by running a command again and again under faults')
    .usage('[options] -- <command...>')
    .argument('<command...>', 'tests, or any program that writes records and ends (docs/testing/turbulence.md)')
    .option('--app <command line>', 'a service that runs beside the command, and that the hunt kills and restarts')
    .addOption(
      new Option('--time <duration>', 'the limit for the whole hunt; the search gets two thirds of it')
        .argParser(parseDuration)
        .default(milliseconds('5m'), '5m'),
    )
    .option('--runs <count>', 'end the search after this many runs (default no limit; 5 with --faults)', parseTimes)
    .option('--seed <seed>', 'the seed of the first run; a number or random', parseSeed, 1)
    .option('--fail-on-duplicates', 'fail also if a record is stored twice')
    .option('--allow-reordering', 'do not fail if a retry changes the order of the records of a key')
    .option('--save <file>', 'where to write the faults that were found', 'ottla-hunt.json')
    .option('--faults <file>', 'try the faults of this file instead of searching, as a regression test')
    .option('--junit <file>', 'write the result as JUnit XML')
    .option('--contents <file...>', 'JSON files with topics, schemas and records to create (docs/testing/contents.md)')
    .option('-c, --config <name=value...>', 'any broker config of Apache Kafka; may be repeated', parseConfigs);
  return command.action(async (words: string[], flags: HuntFlags) => {
    if (process.argv.at(-words.length - 1) !== '--')
      command.error('error: write -- before the command: ottla hunt -- npm test');
    if (flags.app?.trim() === '') command.error("error: --app needs a command line, such as 'node service.js'");
    if (flags.app !== undefined && process.platform === 'win32')
      command.error('error: --app needs the process groups of Linux or macOS; on Windows, use WSL');
    const { startHunted } = await import('../testing/index.ts');
    const { hunt } = await import('../testing/hunt/index.ts');
    const replay = ['ottla', 'hunt', ...replayFlags(flags), '--', ...words].map(shellWord).join(' ');
    process.exit(await holdProcess(hunt({ ...flags, words, replay, startCluster: startHunted })));
  });
}

function replayFlags({ app, save, faults, failOnDuplicates, allowReordering, contents, config }: HuntFlags): string[] {
  return [
    ...(app === undefined ? [] : ['--app', app]),
    ...(failOnDuplicates ? ['--fail-on-duplicates'] : []),
    ...(allowReordering ? ['--allow-reordering'] : []),
    ...(contents === undefined ? [] : ['--contents', ...contents]),
    ...[...(config ?? [])].flatMap((pair) => ['--config', pair.join('=')]),
    ...['--faults', faults ?? save],
  ];
}

function parseDuration(text: string): number {
  try {
    return milliseconds(text);
  } catch (error) {
    throw new InvalidArgumentError(`${messageOf(error)}.`);
  }
}
