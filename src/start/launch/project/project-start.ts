/** Tells the project what a start does, and answers a second `ottla start --detach`. */
import { dirname, join } from 'node:path';
import {
  diskFileSystem,
  holdProcess,
  keepBounded,
  olderPartOf,
  realPath,
  sleep,
  systemClock,
  type ReadySignal,
} from '../../../base/index.ts';
import {
  DETACHED_VARIABLE,
  differences,
  healthOf,
  problemsIn,
  Project,
  projectAt,
  register,
  settled,
  unlessFileError,
  unlessUnwritable,
  type DiagnosisEndpoint,
  type Inputs,
  type ProjectRecord,
  type ProjectService,
  type Registration,
} from '../../project/index.ts';
import { listenerProtocol } from '../../../config/index.ts';
import { refuse } from '../../image/index.ts';
import { clientVariables, listenersOf, runAddresses } from '../ending/client-variables.ts';
import type { ReadyEvent } from '../ending/ready-event.ts';
import { readyMessage } from '../ending/ready-message.ts';
import { isAccessible, type StartOptions } from '../../settings/index.ts';
import { printError, type Stopping } from '../../process/index.ts';
import type { Running } from '../runners/running.ts';
import { nodeFoldersOf, type StartPlan } from '../plan/start-plan.ts';
import { retentionOf } from './retention.ts';
import { isOfProject, portsOf } from './kept-ports.ts';
import { callOf, dataFlagsOf, inputsOf } from './inputs.ts';

const WAIT_MS = 20;
const NOTE_AFTER_MS = 3_000;

/** The result of a completed start. */
export interface Started {
  readonly plan: StartPlan;
  readonly running: Running;
  readonly ready: ReadyEvent;
  readonly diagnosis: DiagnosisEndpoint | undefined;
  /** From `filesOfContents`. */
  readonly files: readonly string[];
}

const detachedProject = (): Project | undefined => {
  const path = process.env[DETACHED_VARIABLE];
  return path ? new Project(dirname(path), realPath('.')) : undefined;
};

/** For a broker of a detached cluster. */
export const joinProject = async (nodeId: number): Promise<void> => detachedProject()?.join(nodeId);

/** With a callback, `process.send` gives it the error of a closed channel instead of emitting that error. */
const signalReady = (text: string, then = (): void => {}): void =>
  void process.send?.({ text } satisfies ReadySignal, then);

const claim = (project: Project, options: StartOptions, stopping: Stopping): Promise<Registration | undefined> =>
  register(
    project,
    { isDetached: options.detach === true, dataFlags: dataFlagsOf(options), call: callOf(options) },
    () => stopping.request('Stopping: ottla stop was called'),
  );

export function recordReady(registration: Registration, options: StartOptions, started: Started): void {
  registration.ready(serviceOf(options, started), dataFoldersOf(started.plan));
  if (options.detach !== true) return;
  const message = readyMessage(started.ready);
  process.once('disconnect', () => process.stderr.write(message));
  signalReady(message);
}

/** For a start in the foreground. It goes on without a record if the project has a broker, or the user no home. */
export async function registerForeground(options: StartOptions, stopping: Stopping): Promise<Registration | undefined> {
  if (!isOfProject(options)) return undefined;
  return projectAt('.', process.env)
    .then((project) => project && claim(project, options, stopping))
    .catch(unlessFileError);
}

/** For a detached start, before all else. Ends the process if the project has a broker already. */
export async function registerDetached(
  options: StartOptions,
  stopping: Stopping,
  files: readonly string[],
): Promise<Registration> {
  const project = detachedProject() ?? refuse('--detach', 'must come first among joined short flags');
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
      await answerSecondCall(other, await askedInputs(options, files));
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

/** Rejects as the planner does. @param files from `filesOfContents` */
export async function askedInputs(options: StartOptions, files: readonly string[]): Promise<Inputs> {
  if (options.mode !== 'compose') return inputsOf(options, files);
  const { readCompose } = await import('../../compose/index.ts');
  return inputsOf(options, files, await readCompose(options, process.env));
}

async function answerSecondCall({ service, pid, dataFolders }: ProjectRecord, asked: Inputs): Promise<never> {
  const refuseWith = (state: string, lines: readonly string[]): void => {
    if (lines.length === 0) return;
    const advice =
      '`ottla restart` applies changed files. For other flags, run `ottla stop`, and then this command again. `ottla stop --wipe` also deletes the data.';
    printError(new Error([`the broker of this project runs already, but ${state}:`, ...lines, advice].join('\n')));
    process.exit(1);
  };
  refuseWith('differs', differences(service?.inputs ?? {}, asked));
  const problems = service === undefined ? [] : problemsIn(await holdProcess(healthOf(service, dataFolders)));
  refuseWith(
    'does not work',
    problems.map((line) => `  ${line}`),
  );
  const text = `Ottla runs already, in process ${pid}\n${service?.readyMessage}`;
  return new Promise(() => signalReady(text, () => process.exit(0)));
}

/** Those of a compose file are the folders of its nodes, because the folder around them may be the user's. */
export const dataFoldersOf = (plan: StartPlan): string[] =>
  plan.isInMemory ? [] : (plan.cluster === undefined ? nodeFoldersOf(plan) : plan.folders).map(realPath);

function serviceOf(options: StartOptions, started: Started): ProjectService {
  const { plan, running, ready, diagnosis, files } = started;
  const { consoleUrl, proxyUrl, metricsUrls = [] } = ready;
  const message = readyMessage({ ...ready, elapsedMs: undefined });
  const inputs = inputsOf(options, files, plan.compose?.composition);
  if (!('brokers' in running))
    return { readyMessage: message, inputs, bootstrapServers: '', brokers: [], listeners: [], registries: [] };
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
    readyMessage: message,
    inputs,
    clusterId: running.clusterId,
    nodeFiles: nodeFoldersOf(plan).map((folder) => join(realPath(folder), 'meta.properties')),
    metricsUrls,
    diagnosis,
    retention: retentionOf(plan),
    ports: portsOf(running, ready),
    ...runAddresses(plan, running),
    ...listenersOf(running),
    proxyUrl,
    consoleUrl,
    brokers,
  };
}
