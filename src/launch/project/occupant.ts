import {
  isError,
  isFileError,
  isInside,
  Project,
  realPath,
  type ProjectRecord,
  type ProjectService,
} from '../../base/index.ts';
import type { ListenError } from '../../server/index.ts';
import type { LogDirectoryError } from '../../storage/index.ts';

/** The records of the user's brokers that are ready and pass this test. */
export async function runningProjects(matches: (record: ProjectRecord) => boolean): Promise<ProjectRecord[]> {
  const found: ProjectRecord[] = [];
  for (const project of Project.all(process.env)) {
    const record = project.read();
    // A process must not test its own lock, which some systems would then release.
    if (record?.isReady !== true || record.pid === process.pid || !matches(record)) continue;
    const running = await project
      .running()
      .catch((error: Error) => (isFileError(error) ? undefined : Promise.reject(error)));
    if (running?.isReady === true) found.push(running);
  }
  return found;
}

const portsOf = ({ listeners, registries, readyMessage }: ProjectService): number[] => [
  ...[...listeners, ...registries].map(({ port }) => port),
  ...[...readyMessage.matchAll(/:(\d+)\b/g)].map(([, port]) => Number(port)),
];

/** Adds the project that has the port or the data folder to the error of a start. */
export async function withOccupant(error: Error, isComposed: boolean): Promise<Error> {
  const port = isError<ListenError>(error, 'ListenError') && error.code === 'EADDRINUSE' ? error.port : undefined;
  const folder = isError<LogDirectoryError>(error, 'LogDirectoryError') && /in use/.test(error.message) && error.path;
  if (port === undefined && !folder) return error;
  const [occupant] = await runningProjects(({ service, dataFolders }) =>
    folder
      ? dataFolders.some((each) => isInside(realPath(folder), each))
      : service !== undefined && portsOf(service).includes(port ?? 0),
  );
  // --port cannot be used with --compose.
  if (isComposed)
    error.message = error.message.replace('choose another port', 'publish another port in the compose file');
  if (occupant !== undefined)
    error.message += `\nThe broker of the project in ${occupant.folder} has it; \`ottla stop\` in that folder stops it.`;
  return error;
}
