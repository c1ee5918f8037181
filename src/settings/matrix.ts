/** The axes of `ottla run --matrix`, and what one cell means for a start. */
import { similarNames } from '../base/index.ts';
import { brokerConfigs, definitionOf, IMITATED_RELEASE, isSecretConfig, valueProblems } from '../config/index.ts';
import { imitationConfigs, RELEASES } from '../server/index.ts';
import type { Contents } from '../contents-format/index.ts';
import { MAX_BROKERS } from './cluster-flags.ts';
import { releaseText } from './cluster-settings.ts';
import { CONFIGS_OF_ONE_NODE } from './one-node-configs.ts';
import { SIGN_IN_WAYS, type Cell, type Matrix, type SignInWay, type StartFlags } from './start-options.ts';

const OF_NODES: readonly string[] = Object.values(CONFIGS_OF_ONE_NODE).flat();
const COUNTS = Array.from({ length: MAX_BROKERS }, (_, at) => String(at + 1));

/** The values of the axes that are no configs, and how a message names them. */
const CHOICES = new Map<string, readonly [readonly string[], string]>([
  ['as', [RELEASES, `one of ${RELEASES.join(', ')}`]],
  ['brokers', [COUNTS, `a number from 1 to ${MAX_BROKERS}`]],
  ['sign-in', [SIGN_IN_WAYS, `one of ${SIGN_IN_WAYS.join(', ')}`]],
]);

/** Undefined for a valid axis. */
export function axisProblem(axis: string, values: readonly string[]): string | undefined {
  if (values.length === 0) return `${axis} needs at least one value`;
  const twice = values.find((value, at) => values.indexOf(value) < at);
  if (twice !== undefined) return `${axis} has the value ${twice} twice`;
  const [choices, expected] = CHOICES.get(axis) ?? [];
  if (choices !== undefined) {
    const wrong = values.find((value) => !choices.includes(value));
    return wrong === undefined ? undefined : `${axis} must be ${expected}, not '${wrong}'`;
  }
  if (axis === IMITATED_RELEASE) return `write as instead of ${axis}`;
  if (axis === 'strict') return `write ${imitationConfigs.strict} instead of strict`;
  if (OF_NODES.includes(axis)) return `${axis} is no axis, because each cell has new nodes`;
  if (definitionOf(axis) === undefined && axis !== imitationConfigs.strict) {
    const [similar] = similarNames(axis, [...CHOICES.keys(), imitationConfigs.strict, ...brokerConfigs.keys()]);
    return `${axis} is no axis: there are as, brokers, sign-in and the broker configs${similar === undefined ? '' : `; a similar name is ${similar}`}`;
  }
  if (isSecretConfig(axis)) return `${axis} is no axis, because the reports would show its values`;
  return values.flatMap((value) => valueProblems(new Map([[axis, value]])))[0]?.message;
}

/** That of a later file takes precedence, axis by axis. */
export const matrixOf = (contents: readonly Pick<Contents, 'matrix'>[]): Matrix =>
  new Map(
    contents
      .flatMap(({ matrix }) => Object.entries(matrix ?? {}))
      .map(([axis, values]) => [axis, values.map(axis === 'as' ? releaseText : String)]),
  );

/** The last axis changes first. */
export const cellsOf = (matrix: Matrix): Cell[] =>
  [...matrix].reduce<Cell[]>(
    (cells, [axis, values]) => cells.flatMap((cell) => values.map((value) => ({ ...cell, [axis]: value }))),
    [{}],
  );

/** As `--matrix` takes them. A value with commas stands in brackets, as for kafka-configs.sh. */
export const settingsOfCell = (cell: Cell): string[] =>
  Object.entries(cell).map(([axis, value]) => `${axis}=${value.includes(',') || value === '' ? `[${value}]` : value}`);

/** What the flags say about an axis. Undefined if they leave it open. */
export function valueOfAxis({ as, brokers, signIn, strict, config }: StartFlags, axis: string): string | undefined {
  if (axis === 'as') return as ?? config?.get(IMITATED_RELEASE);
  if (axis === imitationConfigs.strict && strict === true) return 'true';
  if (axis === 'brokers') return brokers?.toString();
  return axis === 'sign-in' ? signIn : config?.get(axis);
}

/** The values of the cell take the place of the flags. */
export function withCell(flags: StartFlags, cell: Cell): StartFlags {
  const { as, brokers, 'sign-in': signIn, ...config } = cell;
  return {
    ...flags,
    ...(as !== undefined && { as }),
    ...(config[imitationConfigs.strict] === 'true' && { strict: true }),
    ...(brokers !== undefined && { brokers: Number(brokers) }),
    ...(signIn !== undefined && { signIn: signIn as SignInWay }),
    config: new Map([...(flags.config ?? []), ...Object.entries(config)]),
  };
}
