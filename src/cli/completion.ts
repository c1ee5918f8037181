/** Shell completion. The scripts pass the words of the command line to `ottla __complete`, which prints the candidates. */
import { Argument, Command, type Option } from 'commander';
import { describeTopics, listGroups } from '../client/index.ts';
import type { Terminal } from '../base/index.ts';
import { printable } from './output/text.ts';
import { readProfiles } from './session/profile-file.ts';
import { Session } from './session/session.ts';

const SCRIPTS = {
  bash: `_ottla() {
  local line=\${COMP_LINE:0:COMP_POINT} words word
  read -ra words <<<"$line"
  [[ $line == *' ' ]] && words+=('')
  COMPREPLY=()
  while IFS= read -r word; do
    printf -v word %q "$word"
    COMPREPLY+=("$word")
  done < <(ottla __complete -- "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _ottla ottla`,
  zsh: `_ottla() {
  local -a found=(\${(f)"$(ottla __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  compadd -a found || _files
}
compdef _ottla ottla`,
  fish: `function __ottla_complete
  set -l current (commandline -ct)
  ottla __complete -- (commandline -opc)[2..] "$current" 2>/dev/null; or __fish_complete_path "$current"
end
complete -c ottla -f -a '(__ottla_complete)'`,
} as const;

/** A shell waits for the names of the cluster for at most this time, ms. */
const TIMEOUT_MS = 2_000;

/** By the placeholder of an argument or of a flag's value. */
const NAMES: Readonly<Record<string, (session: Session) => Promise<string[]>>> = {
  topic: async (session) => (await describeTopics(await session.client())).map(({ name }) => name),
  group: async (session) => (await listGroups(await session.client())).map(({ groupId }) => groupId),
  profile: async (session) => [...readProfiles(session.environment).all.keys()],
  subject: async (session) => (await session.registry()).request('GET', '/subjects'),
};

export function addCompletion(program: Command, terminal: Terminal): void {
  const print = (lines: readonly string[]): void =>
    void terminal.stdout.write(lines.map((line) => `${line}\n`).join(''));
  program.addCommand(
    new Command('completion')
      .description('print the script for shell completion: source <(ottla completion bash)')
      .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
      .action((shell: keyof typeof SCRIPTS) => print([SCRIPTS[shell]])),
  );
  const complete = new Command('__complete').argument('[words...]').action(async (words: string[]) => {
    const current = words.pop() ?? '';
    const found = (await candidates(positionAfter(program, words), current, terminal)).filter(
      (word) => word.startsWith(current) && word === printable(word),
    );
    print(found);
    if (found.length === 0) terminal.exitCode = 1;
  });
  program.addCommand(complete, { hidden: true });
}

interface Position {
  command: Command;
  /** The flag whose value comes next. */
  option: Option | undefined;
  argumentCount: number;
  readonly values: Record<string, string>;
}

/** The first subcommand is the default one, so its flags apply too. */
const optionsOf = (command: Command): readonly Option[] =>
  (command.options.length > 0 ? command : (command.commands[0] ?? command)).options;

function positionAfter(program: Command, words: readonly string[]): Position {
  const at: Position = { command: program, option: undefined, argumentCount: 0, values: {} };
  for (const word of words) {
    const subcommand = at.command.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
    if (at.option !== undefined) {
      at.values[at.option.attributeName()] = word;
      at.option = undefined;
    } else if (word.startsWith('-'))
      at.option = optionsOf(at.command).find(
        ({ long, short, required }) => required && (word === long || word === short),
      );
    else if (subcommand !== undefined) at.command = subcommand;
    else at.argumentCount++;
  }
  return at;
}

async function candidates(
  { command, option, argumentCount, values }: Position,
  current: string,
  terminal: Terminal,
): Promise<readonly string[]> {
  if (option === undefined && current.startsWith('-'))
    return optionsOf(command).flatMap(({ long, hidden }) => (hidden ? [] : (long ?? [])));
  if (option === undefined && command.commands.length > 0)
    return command
      .createHelp()
      .visibleCommands(command)
      .map((each) => each.name());
  const argument = command.registeredArguments.find(({ variadic }, index) => variadic || index === argumentCount);
  const names = NAMES[(option === undefined ? argument?.name() : /<(\w+)/.exec(option.flags)?.[1]) ?? ''];
  if (names === undefined) return (option ?? argument)?.argChoices ?? [];
  const session = new Session(terminal, { ...values, property: [], timeout: TIMEOUT_MS, onlyReads: true });
  return names(session)
    .catch(() => [])
    .finally(() => session.close());
}
