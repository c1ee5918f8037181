/** What `ottla start` leaves in the user's state folder for the other commands. */
import { isInside } from '../base/index.ts';
import { relative, resolve } from 'node:path';

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface KeptPorts {
  readonly brokers: readonly {
    /** By the name of the listener. */
    readonly listeners: Readonly<Record<string, number>>;
    readonly metricsPort: number | undefined;
  }[];
  readonly registryPort: number | undefined;
  readonly consolePort: number | undefined;
  readonly proxyPort: number | undefined;
}

/** On 127.0.0.1. */
export interface DiagnosisEndpoint {
  readonly port: number;
  readonly token: string;
}

/** How the user has called `ottla start`. */
export interface StartCall {
  /** Undefined if one of them has a secret. */
  readonly words: readonly string[] | undefined;
  /** The names of the variables that have set configs. */
  readonly variables: readonly string[];
  /** The working directory, relative to the project. */
  readonly folder: string;
}

/** What a start has opened. */
export interface ProjectService {
  /** Has absolute paths, so it is dropped when the project moves. */
  readonly readyMessage?: string | undefined;
  /** Empty for a node without a broker. */
  readonly bootstrapServers: string;
  readonly clusterId?: string | undefined;
  readonly registryUrl?: string | undefined;
  readonly proxyUrl?: string | undefined;
  readonly consoleUrl?: string | undefined;
  readonly controlUrl?: string | undefined;
  readonly controlToken?: string | undefined;
  readonly metricsUrls?: readonly string[];
  readonly ports?: KeptPorts;
  /** Written up to release 0.8: the topic configs by which the brokers delete records. The data folders have them now. */
  readonly retention?: Readonly<Record<string, string>>;
  readonly diagnosis?: DiagnosisEndpoint | undefined;
  readonly secureFolder?: string | undefined;
  /** With `--containers`: those that lead Testcontainers to the Docker API of the project. */
  readonly containerVariables?: NodeJS.ProcessEnv | undefined;
  /** Whether the user has asked only for containers, so that `ottla status --env` leaves out the broker's addresses. */
  readonly isOnlyForContainers?: boolean;
  /** One listener of each broker. */
  readonly brokers: readonly (Address & { readonly hasTls: boolean })[];
  readonly listeners: readonly Address[];
  readonly registries: readonly Address[];
  /** The `meta.properties` of each node on the disk. */
  readonly nodeFiles?: readonly string[];
  /** The flags, variables and files of the start by name, with their values or digests. */
  readonly inputs: Readonly<Record<string, string>>;
}

export interface ProjectRecord {
  readonly folder: string;
  /** The `folderId` of the project and of its data folders, by path. */
  readonly folderIds?: Readonly<Record<string, string | undefined>>;
  /** Only for messages: no command sends a signal. */
  readonly pid: number;
  /** ms since the epoch. It also distinguishes one start from the next. */
  readonly startedMs: number;
  readonly isDetached: boolean;
  /** False during the start, when `service` is still that of the start before. */
  readonly isReady: boolean;
  readonly service?: ProjectService | undefined;
  /** The flags of this start that decide where its data is. */
  readonly dataFlags?: Readonly<Record<string, string>>;
  /** For `ottla restart`. */
  readonly call?: StartCall;
  readonly dataFolders: readonly string[];
  readonly exitCode?: number | undefined;
}

function withPaths(record: ProjectRecord, change: (path: string) => string): ProjectRecord {
  const { dataFolders, folderIds = {}, service } = record;
  const { nodeFiles = [], secureFolder } = service ?? {};
  return {
    ...record,
    dataFolders: dataFolders.map(change),
    folderIds: Object.fromEntries(Object.entries(folderIds).map(([path, id]) => [change(path), id])),
    service: service && {
      ...service,
      nodeFiles: nodeFiles.map(change),
      secureFolder: secureFolder && change(secureFolder),
    },
  };
}

/** Relative if it is in the project, so that it stays true when the project moves. */
export const pathInProject = (folder: string, path: string): string =>
  isInside(path, folder) ? relative(folder, path) || '.' : path;

/** The form in the file. */
export const withRelativePaths = (record: ProjectRecord): ProjectRecord =>
  withPaths(record, (path) => pathInProject(record.folder, resolve(record.folder, path)));

/** The record with absolute paths, for a project that is now in this folder. */
export function recordAt(record: ProjectRecord, folder: string): ProjectRecord {
  const moved = withPaths(withRelativePaths(record), (path) => resolve(folder, path));
  return folder === record.folder
    ? moved
    : { ...moved, folder, service: moved.service && { ...moved.service, readyMessage: undefined } };
}
