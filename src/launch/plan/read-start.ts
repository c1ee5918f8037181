/** Reads the files that a start names, and the file of its project. */
import { dirname, relative, resolve } from 'node:path';
import { realPath } from '../../base/index.ts';
import type { Contents } from '../../contents-format/index.ts';
import { refuse } from '../../containers/image/index.ts';
import { PROJECT_FILE, projectFileOf } from '../../project/index.ts';
import {
  clusterOf,
  isAccessible,
  matrixOf,
  resolveStart,
  withCell,
  type Caller,
  type ContentsSource,
  type Matrix,
  type StartFlags,
  type StartOptions,
} from '../../settings/index.ts';
import { withCellOfRun } from './test-brokers.ts';

export interface Start {
  readonly options: StartOptions;
  /** The code that loads them empties the list. */
  readonly contents: Contents[];
  readonly warnings: readonly string[];
  /** That of the contents. */
  readonly matrix?: Matrix;
}

/** Rejects with ContentsError. @param projectFile the one among the sources that the user has not named */
export type ReadContents = (
  sources: readonly ContentsSource[],
  variables: NodeJS.ProcessEnv,
  projectFile?: string,
) => Promise<Contents[]>;

/** Whether there is anything to load. */
export const hasContents = (contents: Contents): boolean =>
  Object.keys(contents).some((name) => !/^(cluster$|matrix$|\$schema$|x-)/.test(name));

/** `ottla start` moves to the root of its project. Rejects with UnusableConfigError or ContentsError. */
export async function readStart(
  given: StartFlags,
  caller: Exclude<Caller, 'kit'>,
  readContents: ReadContents,
): Promise<Start> {
  const readsProjectFile = given.projectFile !== false;
  if (given.detach === true) refuseStreams(given);
  const found = (given.startedBy ?? given.image) === undefined ? projectFileOf('.') : undefined;
  const projectPath = readsProjectFile ? found : undefined;
  const movesToRoot = found !== undefined && caller === 'start' && dirname(found) !== realPath('.');
  const flags = movesToRoot ? withAbsolutePaths(given) : given;
  if (movesToRoot) process.chdir(dirname(found));
  const { contents: named = [], topics, ...others } = flags;
  const isNamed = projectPath === undefined || named.some((path) => realPath(resolve(path)) === realPath(projectPath));
  const paths = isNamed ? named : [relative('.', projectPath), ...named];
  const sources = topics === undefined ? paths : [...paths, { topics }];
  const all = sources.length === 0 ? [] : await readContents(sources, process.env, isNamed ? undefined : paths[0]);
  const contents = all.filter(hasContents);
  const warnings =
    found === undefined && given.startedBy === undefined && readsProjectFile && isAccessible('ottla.yml')
      ? [`ottla.yml is not read: name it ${PROJECT_FILE}`]
      : [];
  const read = {
    ...others,
    projectPath,
    ...(topics && { topics }),
    ...(paths.length > 0 && contents.length > 0 && { contents: paths }),
  };
  const isOfTest = caller === 'start' && (given.control ?? given.startedBy) !== undefined;
  const inCell = isOfTest ? withCellOfRun(read, clusterOf(all)) : given.cell ? withCell(read, given.cell.values) : read;
  const options = resolveStart(inCell, caller, all, (text) => warnings.push(text));
  return { options, contents, warnings, matrix: matrixOf(all) };
}

function refuseStreams(flags: StartFlags): void {
  const { properties = [], contents = [], compose = [], faults = [] } = flags;
  const stream = [properties, contents, compose, faults].flat().find((path) => /^\/dev\/(stdin$|fd\/)/.test(path));
  if (stream !== undefined) refuse('--detach', `cannot read ${stream}: name a file`);
}

const WITH_PATHS = [
  'dataDir',
  'from',
  'compose',
  'secure',
  'remoteStorage',
  'properties',
  'contents',
  'faults',
] as const;
const CONFIG_WITH_PATH = /^(metadata\.)?log\.dirs?$|\.location$/;

function withAbsolutePaths(flags: StartFlags): StartFlags {
  const absolute = (value: unknown): unknown =>
    Array.isArray(value)
      ? value.map(absolute)
      : typeof value === 'string' && !/^memory$|:\/\//.test(value)
        ? resolve(value)
        : value;
  const changed = new Map<string, unknown>(
    WITH_PATHS.filter((name) => name in flags).map((name) => [name, absolute(flags[name])]),
  );
  const configs = [...(flags.config ?? [])].map(
    ([name, value]) =>
      [name, CONFIG_WITH_PATH.test(name) ? value.replace(/[^,]+/g, (path) => resolve(path.trim())) : value] as const,
  );
  if (configs.length > 0) changed.set('config', new Map(configs));
  const asFlags = changed
    .entries()
    .map(([name, value]) => [`--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`, value] as const);
  return { ...flags, ...Object.fromEntries(changed), givenFlags: new Map([...(flags.givenFlags ?? []), ...asFlags]) };
}
