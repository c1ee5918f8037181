/** What `ottla start` leaves in the user's state folder for the other commands. */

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
  readonly readyMessage: string;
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
  /** The topic configs by which the brokers delete records. */
  readonly retention?: Readonly<Record<string, string>>;
  readonly diagnosis?: DiagnosisEndpoint | undefined;
  readonly secureFolder?: string | undefined;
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
  /** ms since the epoch. It also tells one start from the next. */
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

/** Changes each path in the project's former folder. */
export function movedTo(record: ProjectRecord, folder: string): ProjectRecord {
  if (folder === record.folder) return record;
  const inJson = (path: string): string => JSON.stringify(path).slice(1, -1);
  const former = new RegExp(`(?<=[" '])${RegExp.escape(inJson(record.folder))}(?=["/\\\\])`, 'g');
  return JSON.parse(JSON.stringify(record).replace(former, () => inJson(folder))) as ProjectRecord;
}
