import type { ProjectService } from './record.ts';
import { servicesOf } from './health.ts';
import type { StartOptions } from '../settings/index.ts';
import { ListenError } from '../server/index.ts';
import { LogDirectoryError } from '../storage/index.ts';
import { isFileError, isInside, realPath, shellWord } from '../base/index.ts';
import { PROJECT_FILE, runningProjects } from './finding.ts';

export const portsOfService = (service: ProjectService): number[] => [
  ...[...service.listeners, ...service.registries].map(({ port }) => port),
  ...servicesOf(service).map((url) => Number(URL.parse(url)?.port)),
];

/** Adds the project that has the port or the data folder to the error of a start. */
export async function withOccupant(error: Error, { mode, image, port: asked }: StartOptions): Promise<Error> {
  const isComposed = mode === 'compose';
  const isOfFolder = mode === 'server' && image === undefined && asked !== 0;
  const port = error instanceof ListenError && error.code === 'EADDRINUSE' ? error.port : undefined;
  const folder =
    error instanceof LogDirectoryError && isFileError(error.cause) && error.cause.code === 'ELOCKED' && error.path;
  if (port === undefined && !folder) return error;
  const [occupant] = await runningProjects(process.env, ({ isReady, service, dataFolders }) =>
    folder
      ? dataFolders.some((each) => isInside(realPath(folder), each))
      : isReady && service !== undefined && portsOfService(service).includes(port ?? 0),
  );
  // --port cannot be used with --compose.
  if (isComposed)
    error.message = error.message.replace('choose another port', 'publish another port in the compose file');
  const owner = occupant?.record.folder;
  if (owner !== undefined)
    error.message += `\nThe broker of the project in ${owner} has it; \`ottla stop ${shellWord(owner)}\` stops it.`;
  if (port !== undefined && isOfFolder)
    error.message += `\nWith \`port: auto\` under \`cluster\` in ${PROJECT_FILE}, or with --port 0, each service of a project gets a free port.`;
  return error;
}
