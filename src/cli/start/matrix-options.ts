import { InvalidArgumentError, Option, type Command } from 'commander';
import type { Start } from '../../launch/index.ts';
import { axisProblem, valueOfAxis, type Matrix, type StartFlags } from '../../settings/index.ts';

export const matrixOptions = (): Option[] => [
  new Option(
    '--matrix <axis=values>',
    'run once for each value, as in as=2.8,4.4; the axis is as, brokers, sign-in or a broker config; repeat the flag to combine axes (docs/testing/compatibility.md)',
  ).argParser(parseAxis),
  new Option('--no-matrix', 'run once, although a contents file has a matrix'),
  new Option('--junit <file>', 'with a matrix: write the result of each cell as JUnit XML'),
  new Option(
    '--summary <file>',
    'with a matrix: append the table of the cells as Markdown, as for $GITHUB_STEP_SUMMARY',
  ),
  new Option(
    '--coverage <file>',
    'write a JSON report of the APIs and versions that clients have used, and of the errors that no test has provoked',
  ),
];

function parseAxis(text: string, before: Matrix | false | undefined): Matrix {
  const [, axis = '', list] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (list === undefined) throw new InvalidArgumentError('write it as axis=value,value, such as as=3.9,4.4.');
  const values = list.split(/,(?![^[]*\])/).map((each) => each.trim());
  if (values.includes('')) throw new InvalidArgumentError('a value is missing; write [] for an empty one.');
  const plain = values.map((each) => each.replace(/^\[(.*)\]$/s, '$1'));
  const problem = before && before.has(axis) ? `${axis} is an axis already` : axisProblem(axis, plain);
  if (problem !== undefined) throw new InvalidArgumentError(`${problem}.`);
  return new Map([...(before || []), [axis, plain]]);
}

/** The axes of the flags, and those of the files that no flag sets. Ends the command for flags that do not fit. */
export function matrixOfRun(command: Command, { options, matrix: ofFiles = new Map() }: Start): Matrix {
  const flags = command.opts<StartFlags & { junit?: string; summary?: string }>();

  const ofFlags = [...(flags.matrix || [])];
  for (const [axis, values] of ofFlags)
    if (values.some((value) => value !== (valueOfAxis(flags, axis) ?? value)))
      command.error(`error: both --matrix and another flag set ${axis}: remove one`);
  const hasReport = (flags.junit ?? flags.summary) !== undefined;
  // A report has a cell even if the flags leave only one.
  const open = [...(flags.matrix === false ? [] : ofFiles)].flatMap(([axis, values]): [string, readonly string[]][] => {
    const flagValue = valueOfAxis(flags, axis);
    return flagValue === undefined ? [[axis, values]] : hasReport ? [[axis, [flagValue]]] : [];
  });
  const matrix = new Map([...open, ...ofFlags]);
  if (matrix.size === 0) {
    for (const name of ['junit', 'summary'] as const)
      if (flags[name] !== undefined) command.error(`error: --${name} needs --matrix`);
    return matrix;
  }
  if (options.memory !== true)
    command.error('error: each cell of a matrix has a new cluster in memory: leave out the data folder, or use --from');
  for (const axis of options.mode === 'compose' ? ['brokers', 'sign-in'] : [])
    if (matrix.has(axis))
      command.error(`error: ${axis} is no axis with a compose file, which has its own brokers and listeners`);
  for (const name of matrix.get('sign-in')?.includes('none') === true ? (['secure', 'user'] as const) : [])
    if (flags[name] !== undefined) command.error(`error: --${name} cannot be used with the sign-in none`);
  return matrix;
}
