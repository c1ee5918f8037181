/**
 * Generates docs/reference/command-line.md from the definitions that also parse the command line and print `--help`.
 *   node scripts/command-reference.ts
 */
import { writeFileSync } from 'node:fs';
import { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { Command, Help, type Option } from 'commander';
import { addOtherCommands } from '../src/cli/other-commands.ts';
import { runCommand } from '../src/cli/start/run-command.ts';
import { startCommand } from '../src/cli/start/start-command.ts';
import { runScript } from '../src/front-ends/kafka-scripts/index.ts';

const help = new Help();

/** The heading in `--help` above the flags that most commands share. */
const CONNECTION_HEADING = 'Connection:';

/** Escapes a help text for Markdown, and turns the pages that it names into links. */
const markdown = (text: string): string =>
  text
    .split(/(`[^`]*`)/)
    .map((part) => (part.startsWith('`') ? part : part.replace(/[\\*<[]/g, '\\$&')))
    .join('')
    .replace(/docs\/([\w/-]+\/([\w-]+)\.md(?:#[\w-]+)?)/g, '[$2](../$1)');

const sentence = (text: string): string => `${markdown(text.charAt(0).toUpperCase() + text.slice(1))}.`;
const row = (...cells: string[]): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
const table = (headings: string[], rows: readonly string[]): string =>
  [row(...headings), row(...headings.map(() => '---')), ...rows].join('\n');

const nameOf = (command: Command): string =>
  command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
const linkTo = (name: string): string => `[\`${name}\`](#${name.replaceAll(' ', '-')})`;

const subcommandsOf = (command: Command): Command[] =>
  help.visibleCommands(command).filter((each) => each.name() !== 'help');
const withDescendants = (command: Command): Command[] => [command, ...subcommandsOf(command).flatMap(withDescendants)];

const flagsOf = (command: Command): Option[] => help.visibleOptions(command).filter(({ long }) => long !== '--help');
const flagRow = (option: Option): string => row(`\`${option.flags}\``, markdown(help.optionDescription(option)));

function commandSection(command: Command, connectionRows: readonly string[]): string[] {
  const rows = [
    ...help
      .visibleArguments(command)
      .filter(({ description }) => description !== '')
      .map((argument) => row(`\`${argument.name()}\``, markdown(help.argumentDescription(argument)))),
    ...flagsOf(command).map(flagRow),
  ];
  const connects = connectionRows.every((each) => rows.includes(each));
  const ownRows = connects ? rows.filter((each) => !connectionRows.includes(each)) : rows;
  const isGroup = subcommandsOf(command).length > 0 && rows.length === 0;
  return [
    `${command.parent?.parent === null ? '##' : '###'} ${nameOf(command)}`,
    sentence(command.description()) + (connects ? ' Takes the [connection flags](#connection-flags).' : ''),
    ...(isGroup ? [] : [`\`\`\`\n${help.commandUsage(command)}\n\`\`\``]),
    ...(ownRows.length === 0 ? [] : [table(['argument or flag', 'meaning'], ownRows)]),
  ];
}

/** Returns what one of Apache Kafka's scripts prints, on stdout or stderr. */
async function outputOf(script: string, ...args: string[]): Promise<string> {
  let text = '';
  const output = new Writable({
    write(chunk: Buffer, _encoding, done): void {
      text += chunk.toString();
      done();
    },
  });
  const terminal = { stdin: Readable.from([]), stdout: output, stderr: output, env: {} };
  await runScript(script, args, { ...terminal, cwd: () => '/', once: () => undefined });
  return text.trimEnd();
}

async function scriptSection(script: string): Promise<string[]> {
  const text = await outputOf(script, '--help');
  const subcommands = /^Commands:\n((?: .*\n)+)/m.exec(text)?.[1]?.match(/(?<=^ {2})\S+/gm) ?? [];
  const texts = [text, ...(await Promise.all(subcommands.map((name) => outputOf(script, name, '--help'))))];
  return [`### ${script}`, ...texts.map((each) => `\`\`\`\n${each}\n\`\`\``)];
}

export async function commandLinePage(): Promise<string> {
  const program = new Command('ottla').addCommand(startCommand()).addCommand(runCommand());
  addOtherCommands(program);
  const commands = subcommandsOf(program).flatMap(withDescendants);
  const connectionRows = commands
    .map((command) => flagsOf(command).filter(({ helpGroupHeading }) => helpGroupHeading === CONNECTION_HEADING))
    .find((flags) => flags.length > 0)
    ?.map(flagRow);
  if (connectionRows === undefined) throw new Error(`no command has flags under "${CONNECTION_HEADING}"`);
  const scripts = (await outputOf('kafka-scripts')).split('\n');
  const blocks = [
    '# All commands and flags',
    'Generated from the command by `npm run docs`. Each command prints its part with `--help`, and\n' +
      '`ottla --version` prints the version. [Commands](../starting/commands.md) and [Producing and consuming](../starting/records.md) have examples.',
    table(
      ['command', 'does'],
      [
        ...subcommandsOf(program).map((command) => row(linkTo(nameOf(command)), markdown(command.description()))),
        row('[`ottla kafka-topics` and so on](#apache-kafkas-scripts)', "run Apache Kafka's scripts without Java"),
      ],
    ),
    '## Connection flags',
    'They [choose the cluster](../starting/commands.md#choosing-the-cluster), and can come from environment variables.',
    table(['flag', 'meaning'], connectionRows),
    ...commands.flatMap((command) => commandSection(command, connectionRows)),
    "## Apache Kafka's scripts",
    'Each runs as `ottla NAME`, and [under its own name](kafka-scripts.md). `ottla kafka-scripts` prints the names:\n' +
      `${scripts.map(linkTo).join(', ')}.`,
    ...(await Promise.all(scripts.map(scriptSection))).flat(),
  ];
  return `${blocks.join('\n\n')}\n`;
}

// No `await`, because Jest loads this file as CommonJS.
if (process.argv[1] === fileURLToPath(import.meta.url))
  void commandLinePage().then((page) =>
    writeFileSync(new URL('../docs/reference/command-line.md', import.meta.url), page),
  );
