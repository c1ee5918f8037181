/** The inputs of a start, so that a later call can report which of them have changed. */
import { join, relative, resolve } from 'node:path';
import { DIGEST, type Inputs } from './differences.ts';
import { diskFileSystem, isFileError, realPath, Secret } from '../base/index.ts';
import type { Contents } from '../contents-format/index.ts';
import { flagValue, typedConfigValue, withHiddenSecrets, type StartOptions } from '../settings/index.ts';
import { pathInProject, type StartCall } from './record.ts';

/** Larger files and folders are compared by their size and time. */
const MAX_READ_BYTES = 1024 * 1024;
const MAX_FILES_OF_FOLDER = 100;
const OF_BROKERS = /^(KAFKA_|SCHEMA_REGISTRY_|OTTLA_|CLUSTER_ID$)/;
/** These have no effect on a broker, or count as flags. */
const OF_CLIENTS =
  /^(KAFKA_(BOOTSTRAP_SERVERS|BROKERS)|SCHEMA_REGISTRY_URL|OTTLA_(PROFILE|PROJECT|COMMAND_CONFIG|DETACHED|PROXY_URL|CONTAINERS|(CLIENT|CONTROL)_.+))$/;
const WITH_PATHS = /^--(compose|contents|properties|faults|data-dir|from|secure)$/;

const digestOf = (content: string | Buffer): string =>
  DIGEST + process.getBuiltinModule('node:crypto').createHash('sha256').update(content).digest('hex');

function digestOfPath(path: string, levels: number): string {
  try {
    const { isDirectory = false, size = 0, modifiedMs } = diskFileSystem.info(path) ?? {};
    const names = isDirectory && levels > 0 ? diskFileSystem.list(path).slice(0, MAX_FILES_OF_FOLDER) : [];
    if (isDirectory) return digestOf(names.map((name) => name + digestOfPath(join(path, name), levels - 1)).join());
    // A pipe or device has no size, and may have no end.
    return digestOf(size === 0 ? '' : size > MAX_READ_BYTES ? `${size} ${modifiedMs}` : diskFileSystem.readFile(path));
  } catch (error) {
    if (!isFileError(error)) throw error;
    return DIGEST + error.code;
  }
}

/** The files of schemas and records. */
export const filesOfContents = (all: readonly Contents[]): string[] =>
  all
    .flatMap(({ schemas = {}, records = {} }) => [...Object.values(schemas).flat(), ...Object.values(records)])
    .flatMap((part) => ('file' in part ? part.file : []));

const inputOf = (value: string | Secret): string => (typeof value === 'string' ? value : digestOf(value.reveal()));

/** @param folder that of the project */
export function flagInputs({ givenFlags = new Map() }: StartOptions, folder = realPath('.')): Inputs {
  const entries = [...givenFlags].flatMap(([flag, value]): (readonly [string, string])[] => {
    if (flag === '--config')
      return [...(value as ReadonlyMap<string, string>)].map(([name, text]) => [
        `${flag} ${name}`,
        inputOf(typedConfigValue(name, text)),
      ]);
    if (typeof value === 'boolean') return [[flag, '']];
    const words = [value].flat().map((each) => (typeof each === 'string' ? each : JSON.stringify(each)));
    const text = (
      WITH_PATHS.test(flag) ? words.map((path) => pathInProject(folder, realPath(resolve(path)))) : words
    ).join(' ');
    return [[flag, inputOf(flagValue(flag, text))]];
  });
  return Object.fromEntries(entries);
}

/** The working directory before a start has moved to the root of its project. */
const CALLED_IN = realPath('.');

export function callOf(options: StartOptions): StartCall {
  const words = process.argv.slice(3).filter((word) => !/^(-d$|--restarted$|--config-once=)/.test(word));
  return {
    words: withHiddenSecrets(words).every((word, at) => word === words[at]) ? words : undefined,
    variables: variablesOf(options).map(([name]) => name),
    folder: relative(realPath('.'), CALLED_IN),
  };
}

const FOR_DATA = /^--(compose|properties|data-dir|memory|from|config (metadata\.)?log\.dirs?)$/;

export const dataFlagsOf = (options: StartOptions): Inputs =>
  Object.fromEntries(Object.entries(flagInputs(options)).filter(([flag]) => FOR_DATA.test(flag)));

/** The brokers of a compose file get variables only through it. */
const variablesOf = ({ mode }: StartOptions): [string, string | undefined][] =>
  Object.entries(mode === 'compose' ? {} : process.env).filter(
    ([name]) => OF_BROKERS.test(name) && !OF_CLIENTS.test(name),
  );

/** The services of a compose file that the start uses, and the paths that they mount. */
export interface ComposeSources {
  readonly definitions: readonly { readonly name: string }[];
  readonly mounted: readonly string[];
}

/** @param ofContents from `filesOfContents` */
export function inputsOf(
  options: StartOptions,
  ofContents: readonly string[],
  sources?: ComposeSources,
  folder = realPath('.'),
): Inputs {
  const { properties = [], contents = [], faults = [] } = options;
  const { definitions = [], mounted = [] } = sources ?? {};
  const paths = [properties, contents, faults, ofContents, mounted].flat().map((path) => realPath(resolve(path)));
  const plain = (name: string, value: unknown): unknown =>
    value instanceof Map
      ? [...value]
      : name === 'path' && typeof value === 'string'
        ? pathInProject(folder, value)
        : value;
  return {
    ...flagInputs(options, folder),
    ...Object.fromEntries([
      ...variablesOf(options).map(([name, value = '']) => [`the variable ${name}`, digestOf(value)] as const),
      ...paths.map((path) => [pathInProject(folder, path), digestOfPath(path, 1)] as const),
      ...definitions.map((each) => [`the service ${each.name}`, digestOf(JSON.stringify(each, plain))] as const),
    ]),
  };
}
