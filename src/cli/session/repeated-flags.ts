import type { Command, Option } from 'commander';

/** The flags of `start` and `run` that `--matrix` has as axes. */
export const isAxis = (option: Option): boolean => /^(as|brokers|sign-in)$/.test(option.name());

const isStart = (command: Command): boolean => /^(start|run)$/.test(command.name());

/**
 * Ends the command for a flag whose second value would replace the first in silence. The hidden flags of a start come from programs
 * that put a user's flags behind their own defaults, so with one of them the later value counts.
 */
export function refuseRepeatedFlags(command: Command, options: readonly Option[] = command.options): Command {
  const latest = new Map<string, { readonly option: Option; readonly value: unknown }>();
  let problem: string | undefined;
  let hasHidden = false;
  for (const option of command.options)
    command.on(`option:${option.name()}`, () => {
      const name = option.attributeName();
      const earlier = latest.get(name);
      const value: unknown = command.getOptionValue(name);
      latest.set(name, { option, value });
      hasHidden ||= option.hidden && isStart(command);
      if (earlier === undefined || !options.includes(option)) return;
      if (earlier.option !== option)
        problem ??= `${earlier.option.long} and ${option.long} contradict each other: use only one of them`;
      else if (!includesAll(value, earlier.value))
        problem ??= `${option.long} is given twice${advice(command, option)}`;
    });
  return command.hook('preAction', () => {
    if (problem !== undefined && !hasHidden) command.error(`error: ${problem}`);
  });
}

/** Whether the flag collects its values, instead of replacing the earlier one. */
function includesAll(value: unknown, earlier: unknown): boolean {
  if (Array.isArray(value) && Array.isArray(earlier)) return new Set(value).isSupersetOf(new Set(earlier));
  if (value instanceof Map) return true;
  return (
    value instanceof Object &&
    earlier instanceof Object &&
    Object.entries(earlier).every(([name, each]) => Reflect.get(value, name) === each)
  );
}

function advice(command: Command, option: Option): string {
  if (option.name() === 'filter') return '; join the searches with `and` or `or`';
  if (option.name() === 'bootstrap-server') return '; separate the brokers of one cluster with commas';
  return isStart(command) && isAxis(option)
    ? `; to try several values, write ottla run --matrix ${option.name()}=ONE,OTHER`
    : '';
}
