/** Whether a project's broker can take a record, and whether each of its services answers. */
import { join } from 'node:path';
import { diskFileSystem, holdProcess, isFileError, sleep, systemClock, systemRandom } from '../base/index.ts';
import { answersHttp, formatAddress } from '../adapters/http/index.ts';
import { NodeClient, type NodeUnavailableError } from '../adapters/network/index.ts';
import { connectOf } from '../client/index.ts';
import { ApiVersions } from '../wire/messages/index.ts';
import type { Project } from './project.ts';
import type { ProjectRecord, ProjectService } from './record.ts';

const ANSWER_MS = 5_000;
const WAIT_MS = 20;

interface Health {
  readonly silentBrokers: readonly string[];
  /** The URLs of HTTP interfaces. */
  readonly silentServices: readonly string[];
  /** Files of the nodes or their clients that were deleted. */
  readonly missingFiles: readonly string[];
  /** Data folders on a disk without space. */
  readonly fullFolders: readonly string[];
}

const isMissing = (path: string): boolean => diskFileSystem.info(path) === undefined;

export const servicesOf = (service: ProjectService): string[] =>
  [service.registryUrl, service.proxyUrl, service.consoleUrl, service.controlUrl, service.metricsUrls].flatMap(
    (url) => url ?? [],
  );

export async function healthOf(service: ProjectService, dataFolders: readonly string[]): Promise<Health> {
  const { brokers, nodeFiles = [], secureFolder } = service;
  const failing = async <T>(all: readonly T[], answers: (each: T) => Promise<boolean>): Promise<T[]> => {
    const results = await Promise.all(all.map(answers));
    return all.filter((_, at) => !results[at]);
  };
  const [silentBrokers, silentServices] = await Promise.all([
    failing(brokers, brokerAnswers),
    failing(servicesOf(service), (url) => answersHttp(url, ANSWER_MS)),
  ]);
  return {
    silentBrokers: silentBrokers.map(formatAddress),
    silentServices,
    missingFiles: [...nodeFiles, ...(secureFolder ? [join(secureFolder, 'client.properties')] : [])].filter(isMissing),
    fullFolders: dataFolders.filter(isFull),
  };
}

/** One sentence for each problem. */
export const problemsIn = ({ silentBrokers, silentServices, missingFiles, fullFolders }: Health): string[] => [
  ...[...silentBrokers, ...silentServices].map((address) => `${address} does not answer`),
  ...missingFiles.map((path) => `${path} was deleted`),
  ...fullFolders.map((path) => `the disk of ${path} is full`),
];

/** Waits until the project's broker is ready or has ended. One whose data is gone cannot go on, so it is stopped. */
export async function settled(project: Project): Promise<ProjectRecord | undefined> {
  for (let record; (record = await project.running()) !== undefined; await holdProcess(sleep(systemClock, WAIT_MS))) {
    if (!record.isReady || project.isStopRequested(record)) continue;
    const { nodeFiles = [] } = record.service ?? {};
    if (nodeFiles.length === 0 || !nodeFiles.every(isMissing)) return record;
    project.requestStop(record);
  }
  return undefined;
}

function isFull(folder: string): boolean {
  try {
    return diskFileSystem.space(folder)?.freeBytes === 0;
  } catch (error) {
    if (isFileError(error)) return false;
    throw error;
  }
}

/** ApiVersions needs no password. */
async function brokerAnswers({ hasTls, ...address }: ProjectService['brokers'][number]): Promise<boolean> {
  const tls = Object.entries({ 'security.protocol': 'SSL', 'enable.ssl.certificate.verification': 'false' });
  const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
  const connect = await connectOf(new Map(hasTls ? tls : []), environment);
  const node = new NodeClient({ ...address, role: 'client', clientId: 'ottla-status', connect, clock: systemClock });
  try {
    await node.versionOf(ApiVersions, { timeoutMs: ANSWER_MS });
    return true;
  } catch (error) {
    // To demand a certificate of the client is an answer too.
    return (
      hasTls && ((error as NodeUnavailableError).reason === 'closed' || /certificate/.test((error as Error).message))
    );
  } finally {
    node.close();
  }
}
