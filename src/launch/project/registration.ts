/** Makes a start the broker of its project, which `ottla status`, `logs`, `stop` and the client commands find. */
import { dirname, resolve } from 'node:path';
import {
  DETACHED_VARIABLE,
  diskFileSystem,
  every,
  holdProcess,
  isFileError,
  isInside,
  keepBounded,
  olderPartOf,
  Project,
  realPath,
  sleep,
  systemClock,
  type ProjectRecord,
  type ProjectService,
  type ReadySignal,
} from '../../base/index.ts';
import { listenerProtocol } from '../../config/index.ts';
import { refuse } from '../container/variables.ts';
import { clientVariables, listenersOf, runAddresses } from '../ending/client-variables.ts';
import { isAccessible } from '../plan/folders.ts';
import type { LaunchOptions } from '../plan/start-options.ts';
import { printError } from '../process/print-error.ts';
import type { Stopping } from '../process/stopping.ts';
import type { Running, TestKit } from '../running.ts';
import type { StartPlan } from '../start-plan.ts';
import { differences, filesOfContents, inputsOf, type Inputs } from './inputs.ts';

const STOP_CHECK_MS = 200;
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
  return path ? new Project(dirname(path)) : undefined;
};

/** For a broker of a detached cluster. */
export const joinProject = async (nodeId: number): Promise<void> => detachedProject()?.join(nodeId);

/** Holds the lock of the project until the process ends. */
class Registration {
  readonly #project: Project;
  #record: ProjectRecord;

  constructor(project: Project, record: ProjectRecord, stopping: Stopping) {
    this.#project = project;
    this.#record = record;
    const stopPath = project.stopPath(record);
    const stopLooking = every(systemClock, STOP_CHECK_MS, () => {
      if (!isAccessible(stopPath)) return;
      stopLooking();
      stopping.request('Stopping: ottla stop was called');
    });
    process.once('exit', (exitCode) => unlessUnwritable(() => this.#change({ exitCode })));
  }

  /** If the start fails from now on, `ottla stop --wipe` can delete what it has created. */
  planned(plan: StartPlan): void {
    const created = dataFoldersOf(plan).filter((path) => !isAccessible(path));
    if (created.length > 0) this.#change({ dataFolders: [...new Set([...this.#record.dataFolders, ...created])] });
  }

  ready(options: LaunchOptions, started: Started): void {
    const dataFolders = dataFoldersOf(started.plan).map(realPath);
    this.#change({ isReady: true, service: serviceOf(options, started), dataFolders });
    if (!this.#record.isDetached) return;
    process.once('disconnect', () => process.stderr.write(started.readyMessage));
    signalReady(started.readyMessage);
  }

  get isReady(): boolean {
    return this.#record.isReady;
  }

  #change(changes: Partial<ProjectRecord>): void {
    this.#project.write((this.#record = { ...this.#record, ...changes }));
  }
}

/** With a callback, `process.send` gives it the error of a closed channel instead of emitting that error. */
const signalReady = (text: string, then = (): void => {}): void =>
  void process.send?.({ text } satisfies ReadySignal, then);

function unlessUnwritable(step: () => void): void {
  try {
    step();
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}

/** The data folders that `ottla stop --wipe` may delete. A start in the foreground may only have looked at a folder elsewhere. */
export const ownFoldersOf = (record: ProjectRecord | undefined): string[] =>
  record?.dataFolders.filter((path) => record.isDetached || isInside(path, record.folder)) ?? [];

async function claim(project: Project, isDetached: boolean, stopping: Stopping): Promise<Registration | undefined> {
  const own = { folder: realPath('.'), pid: process.pid, isDetached, isReady: false, exitCode: undefined };
  const startedMs = Math.round(systemClock.now() - systemClock.elapsed());
  const record = await project.claim((before) => ({ ...before, ...own, startedMs, dataFolders: ownFoldersOf(before) }));
  return record && new Registration(project, record, stopping);
}

/** For a start in the foreground, after its ready message. It goes on without a record if the project has a broker, or the user no home. */
export async function registerForeground(options: LaunchOptions, started: Started, stopping: Stopping): Promise<void> {
  const { control, image, startedBy, stopWithStdin } = options;
  // The brokers of tests run side by side in one folder.
  const isTestBroker = (control ?? startedBy ?? stopWithStdin) !== undefined || options.port === 0;
  if (isTestBroker || image !== undefined || !('brokers' in started.running)) return;
  try {
    const project = Project.at('.', process.env);
    (project && (await claim(project, false, stopping)))?.ready(options, started);
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}

/** For a detached start, before all else. Ends the process if the project has a broker already. */
export async function registerDetached(
  options: LaunchOptions,
  stopping: Stopping,
  testKit: TestKit,
): Promise<Registration> {
  const project = detachedProject() ?? refuse('--detach', 'must be written in full, or as -d by itself');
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
  while ((registration = await claim(project, true, stopping)) === undefined) {
    const other = await project.running();
    if (other?.isReady === true && other.exitCode === undefined && !isAccessible(project.stopPath(other))) {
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

function answerSecondCall({ service, pid }: ProjectRecord, asked: Inputs): Promise<never> {
  const lines = differences(service?.inputs ?? {}, asked);
  if (lines.length > 0) {
    const advice =
      'To restart it, run `ottla stop`, and then this command again. `ottla stop --wipe` also deletes the data.';
    printError(new Error(['the broker of this project runs already, but differs:', ...lines, advice].join('\n')));
    process.exit(1);
  }
  const text = `Ottla runs already, in process ${pid}\n${service?.readyMessage.replace(/ \(\d+ ms\)$/m, '')}`;
  return new Promise(() => signalReady(text, () => process.exit(0)));
}

/** Those of a compose file are the folders of its nodes, because the folder around them may be the user's. */
function dataFoldersOf(plan: StartPlan): string[] {
  if (plan.isInMemory) return [];
  const nodes = [plan, ...(plan.compose?.others ?? [])].flatMap((each) =>
    [...each.brokers, each.controller ?? []].flat(),
  );
  const ofNodes = nodes.flatMap(({ config }) =>
    [...config.get('log.dirs'), config.get('metadata.log.dir') || []].flat(),
  );
  return [...new Set(plan.cluster === undefined ? ofNodes.map((path) => resolve(path)) : plan.folders)];
}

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
  return {
    readyMessage,
    inputs,
    ...runAddresses(plan, running),
    ...listenersOf(running),
    proxyUrl,
    consoleUrl,
    brokers,
  };
}
