/** Decides which cluster a command may use if the user has named none. An address is no identity: any program can have it. */
import { isLoopback, parseAddress } from '../../base/index.ts';
import { nearestProject, runningProjects, type Variables } from './finding.ts';
import type { ProjectRecord, ProjectService } from './record.ts';

export const DEFAULT_BROKER = 'localhost:9092';

/** The command must not go on with the cluster that it would reach. */
export class ProjectError extends Error {
  override name = 'ProjectError';
}

export interface OwnCluster {
  readonly folder: string;
  readonly service: ProjectService;
}

/**
 * The cluster of the folder's project; undefined for a folder without one. Rejects with ProjectError unless it is ready.
 * @param flag the one that names a cluster
 */
export async function ownCluster(start: string, variables: Variables, flag: string): Promise<OwnCluster | undefined> {
  const project = await nearestProject(start, variables);
  const running = await project?.running();
  const { folder, service } = running ?? project?.read() ?? {};
  if (folder === undefined || (running ?? service) === undefined) return undefined;
  if (running?.isReady === true && service !== undefined) return { folder, service };
  const state = running === undefined ? 'is stopped: start it with `ottla start`' : 'is still starting: wait for it';
  throw new ProjectError(`the broker of the project in ${folder} ${state}, or name a cluster with ${flag}`);
}

/** `ottla status --env` sets it beside the addresses, which another broker can have later. */
export const PROJECT_VARIABLE = 'OTTLA_PROJECT';

export const projectVariable = ({ folder, service }: OwnCluster): string => `${service.bootstrapServers} ${folder}`;

/** The folder of the project for which `ottla status --env` has printed these addresses. */
export function projectOfVariables(variables: Variables, addresses: string): string | undefined {
  const value = variables[PROJECT_VARIABLE];
  return value?.startsWith(`${addresses} `) ? value.slice(addresses.length + 1) : undefined;
}

export interface DefaultUse {
  /** Separated by commas. */
  readonly addresses: string;
  readonly isChange: boolean;
  /** The one that names a cluster. */
  readonly flag: string;
  /** Asks the broker at the addresses. Undefined if it does not tell. */
  readonly clusterId: () => Promise<string | undefined>;
}

/** For a command without a project. If a project's broker has the address, it refuses a change with ProjectError, and gives a note for a read. */
export async function checkDefaultCluster(use: DefaultUse, variables: Variables): Promise<string | undefined> {
  const { addresses, flag } = use;
  const ports = addresses
    .split(',')
    .flatMap((text) => parseAddress(text) ?? [])
    .flatMap(({ host, port }) => (isLoopback(host) ? port : []));
  const hasPort = ({ service }: ProjectRecord): boolean =>
    service?.listeners.some(({ port }) => ports.includes(port)) === true;
  const candidates = (await runningProjects(variables, hasPort)).map(({ record }) => record);
  // The record can be that of a container with another network.
  const id = candidates.length === 0 ? undefined : await use.clusterId();
  const owner = candidates.find(({ service }) => id === undefined || (service?.clusterId ?? id) === id);
  if (owner === undefined) return undefined;
  if (!use.isChange) return `Using the broker of the project in ${owner.folder}: ${addresses}.`;
  throw new ProjectError(
    `nothing was changed, because ${addresses} is the broker of the project in ${owner.folder}, and this folder is not part of it. ` +
      `To go on, add ${flag} ${addresses}`,
  );
}
