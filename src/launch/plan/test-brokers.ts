/** How `ottla run` reaches the brokers that its command starts: a variable has the options, and a folder gets their reports. */
import { diskFileSystem, holdProcess, PrivateFolder, readFileIfThere, sleep, systemClock } from '../../base/index.ts';
import { imitationConfigs } from '../../server/index.ts';
import type { ClusterSettings } from '../../contents-format/index.ts';
import {
  valueOfAxis,
  withCell,
  type Cell,
  type CellOfRun,
  type StartFlags,
  type StartOptions,
} from '../../settings/index.ts';

/** Has a `SurroundingRun` as JSON. The packages for other languages do not pass on variables that begin with `OTTLA_`. */
export const RUN_VARIABLE = 'RUN_BY_OTTLA';

/** A broker in another process stops only after the process of its test. */
const END_MS = 5_000;
const RECHECK_MS = 20;
const NOTES_FILE = 'notes.txt';

export interface SurroundingRun extends Pick<StartOptions, 'as' | 'strict'> {
  readonly cell?: Cell | undefined;
  readonly countsFolder?: string | undefined;
  readonly folder: string;
  readonly turbulence?: number | undefined;
}

/** The findings of a test broker between two calls of `clear` or `reset`. There is no report for a period without clients. */
export interface TestBrokerReport<Finding = unknown> {
  readonly pid: number;
  /** `unchecked`: requests have come since the last check. `ended`: the report is final. */
  readonly state: 'unchecked' | 'checked' | 'ended';
  readonly test: string | undefined;
  readonly findings: readonly Finding[];
  readonly doubts: readonly Finding[];
  /** The number of requests that the turbulence of the run has changed. */
  readonly disturbed: number;
}

export function surroundingRun(): SurroundingRun | undefined {
  const text = process.env[RUN_VARIABLE];
  return text ? (JSON.parse(text) as SurroundingRun) : undefined;
}

/** Gives a test broker the options of the surrounding run that its test has not set. */
export function withOptionsOfRun<Options extends StartOptions>(options: Options): Options {
  const run = options.mode !== 'server' ? surroundingRun() : undefined;
  if (run === undefined) return options;
  const { as, strict, turbulence, config } = options;
  return {
    ...options,
    ...(as === undefined && config?.has(imitationConfigs.release) !== true && { as: run.as }),
    ...(strict === undefined && config?.has(imitationConfigs.strict) !== true && { strict: run.strict }),
    ...(turbulence === undefined && run.turbulence !== undefined && { turbulence: run.turbulence }),
  };
}

/** The cell of the surrounding run. A test broker can be in any process of the command, so its notes go to the folder of the reports. */
export function surroundingCell(): CellOfRun | undefined {
  const run = surroundingRun();
  return (
    run?.cell && { values: run.cell, addNote: (note) => new PrivateFolder(run.folder).appendLine(NOTES_FILE, note) }
  );
}

export const readTestBrokerNotes = (folder: string): string[] =>
  readFileIfThere(diskFileSystem, `${folder}/${NOTES_FILE}`)?.toString().trim().split('\n') ?? [];

/** Why a test broker cannot have the value of an axis; undefined if it can. */
function obstacleTo(flags: StartFlags, axis: string, value: string): string | undefined {
  const { compose, config, secure, dataDir, from } = flags;
  const own = valueOfAxis(flags, axis);
  if (own !== undefined) return own === value ? undefined : `the test sets ${axis}=${own}`;
  if (axis !== 'brokers' && axis !== 'sign-in') return undefined;
  if (compose !== undefined) return 'a container or compose file has its own brokers and listeners';
  if (value === (axis === 'brokers' ? '1' : 'none'))
    return secure !== undefined && axis === 'sign-in' ? 'the test asks for security' : undefined;
  if (config?.has('listeners') === true) return 'the test sets listeners';
  return axis === 'brokers' && (dataDir ?? from) !== undefined ? 'the test has a data folder' : undefined;
}

/**
 * Gives a test broker the values of the surrounding cell, which take precedence over files. The run names those that cannot apply.
 * @param isCluster whether the test has asked for a cluster, with or without its size
 */
export function withCellOfRun(flags: StartFlags, ofFiles: ClusterSettings, isCluster = false): StartFlags {
  const cell = surroundingCell();
  if (cell === undefined) return flags;
  const applied = Object.entries(cell.values).filter(([axis, value]) => {
    const obstacle = obstacleTo(flags, axis, value);
    if (obstacle !== undefined) cell.addNote(`a test's broker has run without ${axis}=${value}, because ${obstacle}`);
    const staysSingle = axis === 'brokers' && value === '1' && !isCluster && ofFiles.brokers === undefined;
    return obstacle === undefined && !staysSingle;
  });
  return withCell(flags, Object.fromEntries(applied));
}

/** Waits for the brokers that are still stopping. */
export async function readTestBrokerReports(folder: string): Promise<TestBrokerReport[]> {
  const untilMs = systemClock.elapsed() + END_MS;
  const read = (): TestBrokerReport[] =>
    diskFileSystem
      .list(folder)
      .filter((name) => name.endsWith('.json'))
      .sort()
      .map((name) => JSON.parse(diskFileSystem.readFile(`${folder}/${name}`).toString()) as TestBrokerReport);
  while (systemClock.elapsed() < untilMs && read().some(({ state, pid }) => state !== 'ended' && isRunning(pid)))
    await holdProcess(sleep(systemClock, RECHECK_MS));
  return read();
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
