import { isInside, realPath, shellWord } from '../../../base/index.ts';
import { runningProjects, servicesOf, type ProjectService } from '../../project/index.ts';
import { ListenError } from '../../../server/index.ts';
import { LogDirectoryError } from '../../../storage/index.ts';

const portsOf = (service: ProjectService): number[] => [
  ...[...service.listeners, ...service.registries].map(({ port }) => port),
  ...servicesOf(service).map((url) => Number(URL.parse(url)?.port)),
];

/** Adds the project that has the port or the data folder to the error of a start. */
export async function withOccupant(error: Error, isComposed: boolean): Promise<Error> {
  const port = error instanceof ListenError && error.code === 'EADDRINUSE' ? error.port : undefined;
  const folder = error instanceof LogDirectoryError && /in use/.test(error.message) && error.path;
  if (port === undefined && !folder) return error;
  const [occupant] = await runningProjects(process.env, ({ isReady, service, dataFolders }) =>
    folder
      ? dataFolders.some((each) => isInside(realPath(folder), each))
      : isReady && service !== undefined && portsOf(service).includes(port ?? 0),
  );
  // --port cannot be used with --compose.
  if (isComposed)
    error.message = error.message.replace('choose another port', 'publish another port in the compose file');
  const owner = occupant?.record.folder;
  if (owner !== undefined)
    error.message += `\nThe broker of the project in ${owner} has it; \`ottla stop ${shellWord(owner)}\` stops it.`;
  return error;
}
