/** Tells the project what a start does, and answers a second `ottla start --detach`. */
import { dirname } from 'node:path';
import { DETACHED_VARIABLE, Project } from './project.ts';
import { holdProcess, realPath, sleep, systemClock, type ReadySignal } from '../base/index.ts';
import type { StartOptions } from '../settings/index.ts';
import { printError, Stopping } from '../process/index.ts';
import { register, Registration, unlessFileError } from './registration.ts';
import { callOf, dataFlagsOf } from './inputs.ts';
import { projectAt } from './finding.ts';
import { differences, type Inputs } from './differences.ts';
import { UnusableConfigError } from '../broker/index.ts';
import { healthOf, problemsIn, settled } from './health.ts';
import type { ProjectRecord } from './record.ts';

const WAIT_MS = 20;
const NOTE_AFTER_MS = 3_000;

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

/** Whether the broker is that of its project. Those of tests run side by side in one folder. */
export function isOfProject(options: StartOptions): boolean {
  const { control, image, startedBy, stopWithStdin, port, memory, dataDir, from, config, properties } = options;
  if (options.detach === true) return true;
  if ((control ?? startedBy ?? stopWithStdin ?? image) !== undefined) return false;
  const hasOwnData = (memory ?? dataDir ?? from ?? properties ?? config?.get('log.dirs')) !== undefined;
  return port !== 0 || options.fromFile?.includes('port') === true || !hasOwnData;
}

/** Gives the caller of a detached start its ready message, and then writes that to the log. */
export function releaseCaller(message: string, exitCode: number): void {
  process.once('disconnect', () => process.stderr.write(message));
  process.send?.({ text: message, exitCode } satisfies ReadySignal, () => {});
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
  askedInputs: () => Promise<Inputs>,
): Promise<Registration> {
  const project = detachedProject();
  if (project === undefined)
    throw new UnusableConfigError([{ name: '--detach', message: '--detach must come first among joined short flags' }]);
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
      await answerSecondCall(other, await askedInputs());
    }
    await holdProcess(sleep(systemClock, WAIT_MS));
  }
  note.cancel();
  project.continueLog(process.env[DETACHED_VARIABLE] ?? '');
  return registration;
}

async function answerSecondCall({ service, pid, dataFolders }: ProjectRecord, asked: Inputs): Promise<never> {
  const refuseWith = (state: string, lines: readonly string[]): void => {
    if (lines.length === 0) return;
    const advice =
      '`ottla restart` applies changed files. For other flags, run `ottla stop`, and then this command again. `ottla stop --wipe` also deletes the data.';
    printError(new Error([`the broker of this project runs already, but ${state}:`, ...lines, advice].join('\n')));
    process.exit(1);
  };
  refuseWith('with other settings', differences(service?.inputs ?? {}, asked));
  const problems = service === undefined ? [] : problemsIn(await holdProcess(healthOf(service, dataFolders)));
  refuseWith(
    'it does not work',
    problems.map((line) => `  ${line}`),
  );
  const text = `Ottla runs already, in process ${pid}\n${service?.readyMessage ?? `Ottla is ready on ${service?.bootstrapServers}\n`}`;
  return new Promise(() => signalReady(text, () => process.exit(0)));
}
