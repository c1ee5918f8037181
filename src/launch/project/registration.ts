/** Makes a start the broker of its project, which `ottla status`, `logs`, `stop` and the client commands find. */
import { dirname, isAbsolute, join } from 'node:path';
import {
  diskFileSystem,
  every,
  folderId,
  holdProcess,
  isFileError,
  isInside,
  keepBounded,
  olderPartOf,
  realPath,
  sleep,
  systemClock,
  type ReadySignal,
} from '../../base/index.ts';
import { formatUrl } from '../../adapters/http/index.ts';
import {
  DETACHED_VARIABLE,
  healthOf,
  movedTo,
  problemsIn,
  Project,
  projectAt,
  settled,
  WATCH_MS,
  type ProjectRecord,
  type ProjectService,
} from '../../project/index.ts';
import { listenerProtocol } from '../../config/index.ts';
import { refuse } from '../container/variables.ts';
import { clientVariables, listenersOf, runAddresses } from '../ending/client-variables.ts';
import { isAccessible } from '../plan/folders.ts';
import type { LaunchOptions } from '../plan/start-options.ts';
import { printError } from '../process/print-error.ts';
import type { Stopping } from '../process/stopping.ts';
import type { Running, TestKit } from '../running.ts';
import { nodeFoldersOf, type StartPlan } from '../start-plan.ts';
import { dataFlagsOf, differences, filesOfContents, inputsOf, type Inputs } from './inputs.ts';

const WAIT_MS = 20;
const NOTE_AFTER_MS = 3_000;

/** The result of a completed start. */
export interface Started {
  readonly plan: StartPlan;
  readonly running: Running;
  readonly readyMessage: string;
  readonly consoleUrl: string | undefined;
  readonly proxyUrl: string | undefined;
  /** From `filesOfContents`. */
  readonly files: readonly string[];
}

const detachedProject = (): Project | undefined => {
  const path = process.env[DETACHED_VARIABLE];
  return path ? new Project(dirname(path), realPath('.')) : undefined;
};

/** For a broker of a detached cluster. */
export const joinProject = async (nodeId: number): Promise<void> => detachedProject()?.join(nodeId);

/** Holds the lock of the project until the process ends. */
class Registration {
  readonly #project: Project;
  /** Those of the start before. */
  readonly #earlierFolders: readonly string[];
  #record: ProjectRecord;
  #isClaiming = false;

  constructor(project: Project, record: ProjectRecord, earlierFolders: readonly string[], stopping: Stopping) {
    this.#project = project;
    this.#record = record;
    this.#earlierFolders = earlierFolders;
    this.#change({});
    every(systemClock, WATCH_MS, () => {
      if (project.isStopRequested(record)) stopping.request('Stopping: ottla stop was called');
      else void this.#keepFindable().catch(unlessFileError);
    });
    process.once('exit', (exitCode) => {
      if (exitCode === 0) unlessUnwritable(() => project.removeStopRequest(record));
      if (this.#isRecorded()) unlessUnwritable(() => this.#change({ exitCode }));
    });
  }

  /** If the start fails from now on, `ottla stop --wipe` can delete the folders that it uses, unless they are new to the project and exist. */
  planned(plan: StartPlan): void {
    const isOwn = (path: string): boolean => !isAccessible(path) || this.#earlierFolders.includes(path);
    this.#change({ dataFolders: dataFoldersOf(plan).filter(isOwn), folderIds: {} });
  }

  ready(options: LaunchOptions, started: Started): void {
    const dataFolders = dataFoldersOf(started.plan);
    const record = (): void =>
      this.#change({ isReady: true, service: serviceOf(options, started), dataFolders, folderIds: {} });
    if (!this.#record.isDetached) return unlessUnwritable(record);
    record();
    process.once('disconnect', () => process.stderr.write(started.readyMessage));
    signalReady(started.readyMessage);
  }

  get isReady(): boolean {
    return this.#record.isReady;
  }

  /** Follows a rename of the project, and writes the record again if the state folder was deleted. */
  async #keepFindable(): Promise<void> {
    if (this.#isClaiming) return;
    const folder = realPath('.');
    const isMoved = folder !== this.#record.folder && isAbsolute(folder);
    if (isMoved) this.#record = movedTo(this.#record, folder);
    if (this.#isRecorded()) return isMoved ? this.#change({}) : undefined;
    this.#isClaiming = true;
    this.#project.release();
    await this.#project.claim(() => this.#change({})).finally(() => (this.#isClaiming = false));
  }

  #isRecorded(): boolean {
    return this.#project.read()?.pid === process.pid;
  }

  #change(changes: Partial<ProjectRecord>): void {
    const record = { ...this.#record, ...changes };
    const ofData = record.dataFolders.map((path) => [path, record.folderIds?.[path] ?? folderId(path)] as const);
    // OverlayFS gives a folder another id at its first change.
    const folderIds = { ...Object.fromEntries(ofData), [record.folder]: folderId('.') };
    this.#project.write((this.#record = { ...record, folderIds }));
  }
}

/** With a callback, `process.send` gives it the error of a closed channel instead of emitting that error. */
const signalReady = (text: string, then = (): void => {}): void =>
  void process.send?.({ text } satisfies ReadySignal, then);

function unlessFileError(error: unknown): undefined {
  if (!isFileError(error)) throw error;
}

function unlessUnwritable(step: () => void): void {
  try {
    step();
  } catch (error) {
    unlessFileError(error);
  }
}

/** The data folders that `ottla stop --wipe` may delete. A start in the foreground may only have looked at a folder elsewhere. */
export const ownFoldersOf = (record: ProjectRecord | undefined): string[] =>
  record?.dataFolders.filter((path) => record.isDetached || isInside(path, record.folder)) ?? [];

function claim(project: Project, options: LaunchOptions, stopping: Stopping): Promise<Registration | undefined> {
  const own = { folder: realPath('.'), pid: process.pid, isDetached: options.detach === true, isReady: false };
  const [startedMs, dataFlags] = [Math.round(systemClock.now() - systemClock.elapsed()), dataFlagsOf(options)];
  return project.claim((before) => {
    const earlier = ownFoldersOf(before);
    // Until the plan names the folders.
    const dataFolders = differences(before?.dataFlags ?? {}, dataFlags).length === 0 ? earlier : [];
    const record = { ...before, ...own, startedMs, dataFlags, dataFolders, exitCode: undefined };
    return new Registration(project, record, earlier, stopping);
  });
}

/** For a start in the foreground. It goes on without a record if the project has a broker, or the user no home. */
export async function registerForeground(
  options: LaunchOptions,
  stopping: Stopping,
): Promise<Registration | undefined> {
  const { control, image, startedBy, stopWithStdin } = options;
  // The brokers of tests run side by side in one folder.
  const isTestBroker = (control ?? startedBy ?? stopWithStdin) !== undefined || options.port === 0;
  if (isTestBroker || image !== undefined) return undefined;
  return projectAt('.', process.env)
    .then((project) => project && claim(project, options, stopping))
    .catch(unlessFileError);
}

/** For a detached start, before all else. Ends the process if the project has a broker already. */
export async function registerDetached(
  options: LaunchOptions,
  stopping: Stopping,
  testKit: TestKit,
): Promise<Registration> {
  const project = detachedProject() ?? refuse('--detach', 'must come first among joined short flags');
  const { properties = [], contents = [], compose = [], faults = [] } = options;
  const stream = [properties, contents, compose, faults].flat().find((path) => /^\/dev\/(stdin$|fd\/)/.test(path));
  if (stream !== undefined) refuse('--detach', `cannot read ${stream}: name a file`);
  if (options.compose === undefined) forgetClientVariables(project.read()?.service);
  let registration: Registration | undefined;
  // Ctrl-C or a closed terminal ends a start that is not complete.
  const onCallerEnded = (): void =>
    registration?.isReady === true ? undefined : stopping.request('Stopping: the start was interrupted');
  if (process.connected) process.once('disconnect', onCallerEnded);
  else onCallerEnded();
  const note = systemClock.after(NOTE_AFTER_MS, () =>
    printError(new Error(`waiting for an earlier start or stop of this project, process ${project.read()?.pid}`)),
  );
  while ((registration = await claim(project, options, stopping)) === undefined) {
    const other = await settled(project);
    if (other !== undefined) {
      note.cancel();
      await answerSecondCall(other, await askedInputs(options, testKit));
    }
    await holdProcess(sleep(systemClock, WAIT_MS));
  }
  note.cancel();
  const { logPath } = project;
  if (isAccessible(logPath)) diskFileSystem.rename(logPath, olderPartOf(logPath));
  diskFileSystem.rename(process.env[DETACHED_VARIABLE] ?? '', logPath);
  keepBounded(logPath);
  return registration;
}

/** After `eval "$(ottla status --env)"`, the broker would take the settings of its clients for its own configs. */
function forgetClientVariables(service: ProjectService | undefined): void {
  if (service === undefined) return;
  unlessUnwritable(() => {
    for (const [name, value] of Object.entries(clientVariables({}, service)))
      if (/^(KAFKA|SCHEMA_REGISTRY)_/.test(name) && process.env[name] === value)
        Reflect.deleteProperty(process.env, name);
  });
}

/** Reads the files of a start without planning it. Rejects as the planner does. */
export async function askedInputs(options: LaunchOptions, testKit: TestKit): Promise<Inputs> {
  const files = filesOfContents(await testKit.readContents(options));
  if (options.compose === undefined) return inputsOf(options, files);
  const { readCompose } = await import('../compose/read-compose.ts');
  return inputsOf(options, files, await readCompose(options.compose, options, process.env));
}

async function answerSecondCall({ service, pid, dataFolders }: ProjectRecord, asked: Inputs): Promise<never> {
  const refuseWith = (state: string, lines: readonly string[]): void => {
    if (lines.length === 0) return;
    const advice =
      'To restart it, run `ottla stop`, and then this command again. `ottla stop --wipe` also deletes the data.';
    printError(new Error([`the broker of this project runs already, but ${state}:`, ...lines, advice].join('\n')));
    process.exit(1);
  };
  refuseWith('differs', differences(service?.inputs ?? {}, asked));
  const problems = service === undefined ? [] : problemsIn(await holdProcess(healthOf(service, dataFolders)));
  refuseWith(
    'does not work',
    problems.map((line) => `  ${line}`),
  );
  const text = `Ottla runs already, in process ${pid}\n${service?.readyMessage.replace(/ \(\d+ ms\)$/m, '')}`;
  return new Promise(() => signalReady(text, () => process.exit(0)));
}

/** Those of a compose file are the folders of its nodes, because the folder around them may be the user's. */
const dataFoldersOf = (plan: StartPlan): string[] =>
  plan.isInMemory ? [] : (plan.cluster === undefined ? nodeFoldersOf(plan) : plan.folders).map(realPath);

function serviceOf(options: LaunchOptions, started: Started): ProjectService {
  const { plan, running, readyMessage, consoleUrl, proxyUrl, files } = started;
  const inputs = inputsOf(options, files, plan.compose?.composition);
  if (!('brokers' in running))
    return { readyMessage, inputs, bootstrapServers: '', brokers: [], listeners: [], registries: [] };
  const clusters = [running, ...(running.further ?? [])];
  const plans = [plan, ...(plan.compose?.others ?? [])];
  const brokers = clusters.flatMap((cluster, at) =>
    cluster.brokers.flatMap(({ addresses }, index) => {
      const { config } = plans[at]?.brokers[index] ?? plan.settings;
      const all = addresses.map(({ listener, host, port }) => {
        return { host, port, hasTls: listenerProtocol(config, listener)?.endsWith('SSL') === true };
      });
      return all.find(({ hasTls }) => !hasTls) ?? all.slice(0, 1);
    }),
  );
  const { listener } = plan.settings.metrics;
  return {
    readyMessage,
    inputs,
    clusterId: running.clusterId,
    nodeFiles: nodeFoldersOf(plan).map((folder) => join(realPath(folder), 'meta.properties')),
    metricsUrls: running.brokers.flatMap(({ metricsPort: port }) =>
      listener === undefined || port === undefined ? [] : formatUrl({ ...listener, port }),
    ),
    ...runAddresses(plan, running),
    ...listenersOf(running),
    proxyUrl,
    consoleUrl,
    brokers,
  };
}
