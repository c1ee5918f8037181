/** Finds projects in the user's state folder. A project is known by the identity of its folder, so it can be renamed. */
import { basename, dirname, isAbsolute, join } from 'node:path';
import { folderId, isFileError, realPath } from '../base/index.ts';
import { exists, namesIn, Project } from './project.ts';
import type { ProjectRecord } from './record.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

interface Known {
  readonly project: Project;
  readonly record: ProjectRecord;
}

/** The XDG Base Directory Specification calls a relative path invalid. */
function stateFolder({ XDG_STATE_HOME, LOCALAPPDATA, HOME }: Variables): string | undefined {
  const folder = [XDG_STATE_HOME, LOCALAPPDATA, HOME && join(HOME, '.local', 'state')].find(
    (each) => each && isAbsolute(each),
  );
  return folder && join(folder, 'ottla', 'projects');
}

/** FNV-1a, because `node:crypto` would slow each command. */
function hashOf(text: string): string {
  const step = (hash: bigint, byte: number): bigint => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return Buffer.from(text).reduce(step, 0xcbf29ce484222325n).toString(16);
}

export function allProjects(variables: Variables): Project[] {
  const root = stateFolder(variables);
  return root === undefined ? [] : namesIn(root).map((name) => new Project(join(root, name)));
}

const knownProjects = (variables: Variables): Known[] =>
  allProjects(variables).flatMap((project) => {
    const record = project.read();
    return record === undefined ? [] : { project, record };
  });

const idIn = ({ folder, folderIds }: ProjectRecord): string | undefined => folderIds?.[folder];

async function knownAt(folder: string, known: readonly Known[]): Promise<Project | undefined> {
  const id = folderId(folder);
  // A snapshot of a file system has the ids of its source, which then still exists.
  const isSame = ({ record }: Known): boolean =>
    id !== undefined && idIn(record) === id && (record.folder === folder || folderId(record.folder) !== id);
  const same = known.find(isSame);
  if (same !== undefined) return new Project(same.project.state, folder);
  // A broker follows its folder, so one that runs with this path has lost its folder, and this one replaces it.
  for (const { project, record } of known)
    if (record.folder === folder && (idIn(record) === undefined || (await project.running()))) return project;
  return undefined;
}

export const PROJECT_FILE = 'ottla.yaml';

/** That of this folder or the nearest above it, which is the root of the project. The search does not leave a git repository. */
export function projectFileOf(start: string): string | undefined {
  for (let folder = realPath(start); ; folder = dirname(folder)) {
    if (exists(join(folder, PROJECT_FILE))) return join(folder, PROJECT_FILE);
    if (isLast(folder)) return undefined;
  }
}

const isLast = (folder: string): boolean => dirname(folder) === folder || exists(join(folder, '.git'));

/** The project of exactly this folder, which may be a new one. Undefined if the user has no home folder. */
export async function projectAt(folder: string, variables: Variables): Promise<Project | undefined> {
  const root = stateFolder(variables);
  const path = realPath(folder);
  if (root === undefined) return undefined;
  const name = `${basename(path).replace(/\W+/g, '-').slice(0, 40)}-${hashOf(`${path} ${folderId(path)}`)}`;
  return (await knownAt(path, knownProjects(variables))) ?? new Project(join(root, name), path);
}

/**
 * That of this folder or the nearest above it. The search ends at a project's file, and does not leave a git repository. A first start that has failed may have been
 * in the wrong folder, so a project above it comes first.
 * @param prefersFailedStart returns the project of such a start instead, so that a wipe deletes the data that it has left
 */
export async function nearestProject(
  start: string,
  variables: Variables,
  prefersFailedStart = false,
): Promise<Project | undefined> {
  const known = knownProjects(variables);
  let failed: Project | undefined;
  for (let folder = realPath(start); ; folder = dirname(folder)) {
    const project = await knownAt(folder, known);
    const record = project?.read();
    if (record && (record.service ?? (await project?.running()))) return project;
    if (record !== undefined && (prefersFailedStart || record.dataFolders.length > 0)) failed ??= project;
    if (failed !== undefined && prefersFailedStart) return failed;
    if (isLast(folder) || exists(join(folder, PROJECT_FILE))) return failed;
  }
}

/** The user's other processes that start or run a broker, and whose records pass this test. */
export async function runningProjects(
  variables: Variables,
  matches: (record: ProjectRecord) => boolean,
): Promise<Known[]> {
  const found: Known[] = [];
  for (const { project, record: seen } of knownProjects(variables)) {
    // A process must not test its own lock, which some systems would then release.
    if (seen.pid === process.pid || !matches(seen)) continue;
    const record = await project
      .running()
      .catch((error: Error) => (isFileError(error) ? undefined : Promise.reject(error)));
    if (record !== undefined && matches(record)) found.push({ project, record });
  }
  return found;
}
