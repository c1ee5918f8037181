import { Command, type Option } from 'commander';
import { allowOption, checkKinds } from './finding-options.ts';
import { groupFlags } from './help-groups.ts';
import { matrixOfRun, matrixOptions } from './matrix-options.ts';
import { readStart } from '../../launch/index.ts';
import { exitOnUserError } from '../../process/index.ts';
import { CHILD_RUN_COMMAND, runAsAsked, serveChildRun, type TypedFlag } from '../../run/index.ts';
import { flagsOf, startCommand, testKit } from './start-command.ts';
import { repeatOption } from './turbulence-options.ts';

/** The flags of `start` that have other defaults here. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  '--port': 'port to listen on (default any free one)',
  '--host': 'address to listen on (default localhost)',
  '--data-dir': 'folder for all data, which then stays (default in memory)',
  '--brokers': 'run a cluster of this many brokers',
  '--controllers': 'with --brokers: run this many controllers, of which one is active (default 1)',
  '--metrics-port': 'port for /metrics and /health over HTTP, 0 for any free one (default none)',
  '--schema-registry-port': 'port for the schema registry (default any free one)',
  '--console-port': 'port for the web console (default none)',
  '--secure':
    'require TLS and a password; write the keys and settings for clients to this folder (default a temporary one)',
  '--no-audit-log':
    'turn off the audit log of changes and failed sign-ins, which is written at the levels info and debug',
  '--log-format': 'format of log messages',
  '--control': 'host:port for the control API (default a free port of this machine)',
  '--turbulence':
    'lose responses, move leaders and rebalance groups; the seed is a number, by default a random one (docs/testing/turbulence.md)',
  '--faults': 'a file with a JSON list of fault rules, as --turbulence prints them',
};

export function runCommand(): Command {
  const command = groupFlags(new Command('run'))
    .description('run a command with a broker, whose addresses are in its environment variables')
    .usage('[options] -- <command...>')
    .argument('<command...>', 'the program and its arguments (docs/testing/run.md)');
  // Standard input belongs to the command.
  const options = startCommand().options.filter(
    ({ hidden, long }) => !hidden && long !== '--stop-with-stdin' && long !== '--detach',
  );
  for (const option of options) command.addOption(adapted(option));
  command
    .option('--no-client-variables', 'do not give the command variables such as KAFKA_BOOTSTRAP_SERVERS')
    .option(
      '--fail-on-findings',
      'exit with 3 if the command succeeds, but its clients have findings (docs/testing/findings.md)',
    )
    .option('--all-findings', 'print each finding, instead of one example of each kind')
    .addOption(allowOption('--allow-findings'))
    .option('--findings-junit <file>', 'write the findings as JUnit XML')
    .option('--findings-baseline <file>', 'accept the findings of this file, and exit with 3 if there are others')
    .option('--update-baseline', 'with --findings-baseline: add the findings of this run to the file, or create it')
    .option(
      '--evidence <folder>',
      'save the log, the last requests, the findings and the groups in this folder (docs/testing/run.md)',
    )

    .addOption(repeatOption());
  for (const option of matrixOptions()) command.addOption(option);
  const typedFlags: TypedFlag[] = [];
  for (const name of command.options.map((option) => option.name()))
    command.on(`option:${name}`, (value?: string | null) => typedFlags.push({ name, value: value ?? undefined }));
  return command.action(async (words: string[]) => {
    // Otherwise a flag such as --secure could take the program as its value.
    if (process.argv.at(-words.length - 1) !== '--')
      command.error(
        process.argv.includes('--') && words[0]?.includes('=') === true
          ? `error: ${words[0]} needs a flag of its own, such as --matrix`
          : 'error: write -- before the command: ottla run -- npm test',
      );
    const flags = flagsOf(command);
    const start = await readStart(flags, 'run', testKit.readContents).catch(exitOnUserError);
    const { options: launched } = start;
    await checkKinds(command, launched.allowFindings);
    const { repeat = 1 } = command.opts<{ repeat?: number }>();
    const fails = launched.failOnFindings === true || launched.findingsBaseline !== undefined;
    if (repeat > 1 && launched.findingsJunit !== undefined && !fails)
      command.error(
        'error: with --repeat, --findings-junit needs --fail-on-findings: a later run would overwrite the findings',
      );
    const asked = { ...command.opts(), flags, words, times: repeat, typedFlags, matrix: matrixOfRun(command, start) };
    return runAsAsked(start, asked, testKit).catch(exitOnUserError);
  });
}

/** The hidden command of each run of a matrix or of `--repeat`. */
export const childRunCommand = (): Command => new Command(CHILD_RUN_COMMAND).action(() => serveChildRun(testKit));

function adapted(option: Option): Option {
  option.description = DESCRIPTIONS[option.long ?? ''] ?? option.description;
  if (option.long === '--log-level') option.default('warn');
  if (option.long === '--log-format') option.default('text');
  return option;
}
