import type { Command, Option } from 'commander';

/**
 * Ends the command for a flag whose second value would replace the first in silence. Hidden flags come from programs that put a
 * user's flags behind their own defaults, so with one of them the later value counts.
 */
export function refuseRepeatedFlags(command: Command, options: readonly Option[] = command.options): Command {
  const given: Option[] = [];
  for (const option of command.options) command.on(`option:${option.name()}`, () => given.push(option));
  return command.hook('preAction', () => {
    if (given.some(({ hidden }) => hidden)) return;
    for (const [at, option] of given.entries()) {
      const earlier = given.slice(0, at).find((each) => each.attributeName() === option.attributeName());
      if (earlier === undefined || !options.includes(option)) continue;
      if (earlier !== option)
        command.error(`error: ${earlier.long} and ${option.long} contradict each other: use only one of them`);
      const value: unknown = command.getOptionValue(option.attributeName());
      if (Array.isArray(value) || value instanceof Map) continue;
      const advice = /^(as|brokers|sign-in)$/.test(option.name())
        ? `; to try several values, write ottla run --matrix ${option.name()}=ONE,OTHER`
        : '';
      command.error(`error: ${option.long} is given twice${advice}`);
    }
  });
}
