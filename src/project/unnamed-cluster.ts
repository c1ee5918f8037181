/**
 * Decides which cluster a command may use if the user has named none. An address does not identify a cluster, because any program can listen
 * there.
 */
import { isLoopback, parseAddress, Secret } from '../base/index.ts';
import { nearestProject, projectFileOf, runningProjects, type Variables } from './finding.ts';
import type { ProjectRecord, ProjectService } from './record.ts';
import { PROJECT_VARIABLE, readStoredClients, signInOfUser, type ClientSettings } from '../client-settings/index.ts';
import { dirname } from 'node:path';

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

/** The settings for the clients of a project's broker. Throws ProjectError if its folder has lost them. */
export function projectClients(service: ProjectService): ClientSettings {
  const { bootstrapServers, registryUrl, proxyUrl, controlUrl, controlToken, secureFolder } = service;
  const settings = {
    bootstrapServers,
    registryUrl,
    proxyUrl,
    controlUrl,
    controlToken: controlToken === undefined ? undefined : new Secret(controlToken),
  };
  if (secureFolder === undefined) return settings;
  const stored = readStoredClients(secureFolder);
  if (stored === undefined)
    throw new ProjectError(`${secureFolder} lacks the settings for clients: run \`ottla restart\``);
  return { ...settings, signIn: signInOfUser(secureFolder, stored) };
}

/** The value of `PROJECT_VARIABLE`. */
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
  /** Set if variables have the addresses, to the working directory. They count unless that belongs to another project. */
  readonly variablesIn?: string | undefined;
  /** Asks the broker at the addresses. Undefined if it does not tell. */
  readonly clusterId: () => Promise<string | undefined>;
}

/** For addresses that no flag names. If another project's broker has the address, it refuses a change with ProjectError, and gives a note for a read. */
export async function checkDefaultCluster(use: DefaultUse, variables: Variables): Promise<string | undefined> {
  const { addresses, flag, variablesIn } = use;
  const own = variablesIn === undefined ? undefined : await projectFolderOf(variablesIn, variables);
  if (variablesIn !== undefined && own === undefined) return undefined;
  const ports = addresses
    .split(',')
    .flatMap((text) => parseAddress(text) ?? [])
    .flatMap(({ host, port }) => (isLoopback(host) ? port : []));
  const hasPort = ({ service, folder }: ProjectRecord): boolean =>
    folder !== own && service?.listeners.some(({ port }) => ports.includes(port)) === true;
  const candidates = (await runningProjects(variables, hasPort)).map(({ record }) => record);
  // The record can be that of a container with another network.
  const id = candidates.length === 0 ? undefined : await use.clusterId();
  const owner = candidates.find(({ service }) => id === undefined || (service?.clusterId ?? id) === id);
  if (owner === undefined) return undefined;
  const advice =
    own === undefined
      ? `To go on, add`
      : `The variables of this shell point to that broker; for this project, run eval "$(ottla status --env)". To go on with the other, add`;
  if (!use.isChange) return `Using the broker of the project in ${owner.folder}: ${addresses}.`;
  throw new ProjectError(
    `nothing was changed, because ${addresses} is the broker of the project in ${owner.folder}, and this folder is not part of it. ` +
      `${advice} ${flag} ${addresses}`,
  );
}

/** Also for a project whose broker has never run. */
async function projectFolderOf(start: string, variables: Variables): Promise<string | undefined> {
  const file = projectFileOf(start);
  return (await nearestProject(start, variables))?.read()?.folder ?? (file && dirname(file));
}
