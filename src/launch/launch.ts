import {
  DETACHED_VARIABLE,
  filesOfContents,
  joinProject,
  registerDetached,
  registerForeground,
  releaseCaller,
  withOccupant,
} from '../project/index.ts';
import { bootId, bootTimeMs, openFileLimit, systemClock, systemRandom } from '../base/index.ts';
import { useLightHttpClasses } from '../adapters/http/index.ts';
import { askedInputs, readComposePlan } from './plan/compose-plan.ts';
import { openImage, refuse } from '../containers/image/index.ts';
import { finishStart } from './ending/finish-start.ts';
import type { ReadyEvent } from './ending/ready-event.ts';
import { readyMessage, readyOutput } from './ending/ready-message.ts';
import type { Start } from './plan/read-start.ts';
import { prepareStart, readStartPlan, type StartPlan } from './plan/start-plan.ts';
import { exitWith, isUserError, openLog, printError, Stopping } from '../process/index.ts';
import { runComposed } from './runners/composed.ts';
import { runControlled } from './runners/controlled.ts';
import { runInChildren } from './runners/in-children.ts';
import { runInProcess } from './runners/in-process.ts';
import { removeSecretsFile } from './runners/secrets-file.ts';
import { findSupervisor } from './runners/supervisor.ts';
import type { Host, Running, RunningBrokers, TestKit } from './runners/running.ts';
import { refuseShorterRetention, storeRetention } from './plan/retention.ts';
import { withKeptPorts } from './plan/kept-ports.ts';
import { dataFoldersOf, projectServiceOf } from './ending/project-service.ts';
import { serveDiagnosis } from './runners/serve-diagnosis.ts';
import { startContainersServer } from './containers-server.ts';
import { checkRestart } from './plan/restart-check.ts';

/**
 * Runs a broker, a controller or a local cluster until the process is stopped.
 * @param onReady starts a command of the user instead of printing the ready message
 */
export async function launch(
  { options, contents, warnings }: Start,
  testKit: TestKit,
  onReady?: (plan: StartPlan, running: RunningBrokers, stopping: Stopping, ready: ReadyEvent) => void,
): Promise<void> {
  const supervisor = findSupervisor();
  // Also for the brokers of a detached cluster.
  const isDetached = DETACHED_VARIABLE in process.env;
  const { logger, forBroker } = openLog(
    { ...options, marksDetails: isDetached },
    supervisor && { broker: supervisor.nodeId },
  );
  const stopping = new Stopping(logger, onReady !== undefined);
  supervisor?.onEnded(() => {
    if (options.secrets !== undefined) removeSecretsFile(options.secrets);
    stopping.supervisorEnded();
  });
  if (options.stopWithStdin === true) stopping.followInput(process.stdin);
  if (supervisor === undefined) for (const warning of warnings) logger.warn(warning);
  try {
    if (supervisor !== undefined) await joinProject(supervisor.nodeId);
    const files = filesOfContents(contents);
    const registers = options.check !== true;
    let registration =
      registers && options.detach === true
        ? await registerDetached(options, stopping, () => askedInputs(options, files))
        : undefined;
    // `ottla run --compose` waits for this start. Other starts register after their ready message, which then comes earlier.
    const servesContainers = options.containers === true && onReady === undefined && supervisor === undefined;
    if (registers && (options.compose !== undefined || servesContainers))
      registration ??= await registerForeground(options, stopping);
    const container = options.image === undefined ? undefined : openImage(options, process.env, logger);
    if (options.writeProperties !== undefined) return container?.writeProperties(options.writeProperties);
    const input = { logger, variables: process.env, contents, container };
    const planned = await (options.mode === 'compose'
      ? readComposePlan(options, input)
      : readStartPlan(options, input));
    if (supervisor === undefined) await refuseShorterRetention(planned);
    if (options.check === true) return options.restarted === true ? await checkRestart(planned) : undefined;
    const containers = servesContainers
      ? await startContainersServer(
          options,
          process.env,
          registration?.socketPath ?? refuse('--containers', 'needs the broker of a project: add --detach'),
        )
      : undefined;
    const plan = await withKeptPorts(planned, logger);
    registration?.planned(dataFoldersOf(plan));
    prepareStart(plan, logger);
    const environment = {
      fs: plan.fs,
      clock: systemClock,
      random: systemRandom,
      isInMemory: plan.isInMemory,
      isPreloaded: plan.isPreloaded,
      ...(!plan.isInMemory && { bootTimeMs, bootId }),
      openFileLimit,
      ...forBroker,
    };
    const host = {
      environment,
      logger,
      stopping,
      testKit,
      startedMs: 0,
      collectsFindings: isDetached,
    };
    const running = await run(plan, host);
    if (supervisor === undefined) storeRetention(plan);
    let ready: ReadyEvent | undefined;
    await finishStart(plan, running, host, supervisor, (event) => {
      if (onReady !== undefined && 'brokers' in running) return onReady(plan, running, stopping, event);
      const advice = containers && [...event.advice, `For Testcontainers, set DOCKER_HOST=${containers.dockerHost}`];
      ready = advice ? { ...event, advice } : event;
      if (options.detach !== true) process.stdout.write(readyOutput(ready, options));
    });
    if (ready === undefined || stopping.isRequested) return;
    if ('brokers' in running) registration ??= await registerForeground(options, stopping);
    const diagnosis = 'brokers' in running && running.diagnosis ? await serveDiagnosis(running.diagnosis) : undefined;
    registration?.ready(
      {
        ...projectServiceOf(options, { plan, running, ready, diagnosis, files }),
        containerVariables: containers?.variables,
      },
      dataFoldersOf(plan),
    );
    if (options.detach !== true) return;
    const { contentsProblem } = ready;
    if (contentsProblem !== undefined)
      printError(
        new Error(
          `${contentsProblem}\nThe broker runs with its data, but without these changes of the contents. Correct the cause, and run \`ottla restart\``,
        ),
      );
    releaseCaller(readyMessage(ready), contentsProblem === undefined ? 0 : 1);
  } catch (error) {
    if (!isUserError(error)) throw error;
    exitWith(await withOccupant(error, options));
  }
}

async function run(plan: StartPlan, host: Host): Promise<Running> {
  if (plan.compose !== undefined) return runComposed(plan, plan.compose, host);
  if (plan.options.mode === 'test') return runControlled(plan, host);
  useLightHttpClasses();
  // It serves as long as the process runs.
  await plan.secure?.signIn?.tokens?.open(plan);
  return plan.cluster === undefined ? runInProcess(plan, host) : runInChildren(plan, plan.cluster, host);
}
