/** Named client properties for clusters, in one file that only its owner can read. */
import { basename, dirname, join } from 'node:path';
import { decodeTextFile, messageOf, PrivateFolder } from '../../base/index.ts';
import type { ClientEnvironment } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import { isPlainObject } from '../../schemas/serde/index.ts';
import { UsageError } from './arguments.ts';

export interface Profiles {
  /** Applies to commands that name no cluster. */
  readonly current: string | undefined;
  /** The properties are in the spelling in which they were given. */
  readonly all: ReadonlyMap<string, Properties>;
}

type Sources = Pick<ClientEnvironment, 'environment' | 'fs'>;

function pathOf({ environment: { XDG_CONFIG_HOME, APPDATA, HOME } }: Sources): string | undefined {
  const folder = XDG_CONFIG_HOME || APPDATA || (HOME && join(HOME, '.config'));
  return folder ? join(folder, 'ottla', 'profiles.json') : undefined;
}

/** Throws UsageError for a damaged file: without it, a command would go to another cluster. */
export function readProfiles(sources: Sources): Profiles {
  const path = pathOf(sources);
  if (path === undefined || !isReachable(path, sources)) return { current: undefined, all: new Map() };
  try {
    const json: unknown = JSON.parse(decodeTextFile(sources.fs.readFile(path), path));
    const { current, profiles } = isPlainObject(json) ? json : {};
    if (!isPlainObject(profiles) || (current !== undefined && typeof current !== 'string')) throw new SyntaxError();
    return { current, all: new Map(Object.entries(profiles).map(([name, each]) => [name, propertiesOf(each)])) };
  } catch (error) {
    // The message of JSON.parse quotes the text, which has passwords.
    const cause =
      error instanceof SyntaxError
        ? 'expected {"profiles": {"NAME": {"PROPERTY": "TEXT"}}}, without comments and trailing commas'
        : messageOf(error);
    throw new UsageError(`the profiles in ${path} cannot be read: ${cause}`);
  }
}

/** In a container, HOME often names the folder of another user. */
function isReachable(path: string, { fs }: Sources): boolean {
  try {
    return fs.info(path) !== undefined;
  } catch {
    return false;
  }
}

function propertiesOf(json: unknown): Properties {
  if (!isPlainObject(json) || Object.values(json).some((value) => typeof value === 'object')) throw new SyntaxError();
  return new Map(Object.entries(json).map(([name, value]) => [name, String(value)]));
}

/** Throws UsageError and FileError. */
export function writeProfiles({ current, all }: Profiles, sources: Sources): void {
  const path = pathOf(sources);
  if (path === undefined) throw new UsageError('profiles need a folder: set HOME or XDG_CONFIG_HOME');
  const profiles = Object.fromEntries([...all].map(([name, properties]) => [name, Object.fromEntries(properties)]));
  new PrivateFolder(dirname(path))
    .create()
    .write(basename(path), `${JSON.stringify({ current, profiles }, null, 2)}\n`, true);
}

/** Throws UsageError. */
export function profileNamed({ all }: Profiles, name: string): Properties {
  const profile = all.get(name);
  if (profile !== undefined) return profile;
  const advice = all.size === 0 ? '`ottla profiles set` adds one' : `the profiles are ${[...all.keys()].join(', ')}`;
  throw new UsageError(`there is no profile ${name}; ${advice}`);
}
