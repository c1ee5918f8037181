/** `ottla run --compose` beside `ottla start --compose`: the tests have the addresses of the file, so they get that cluster. */
import { printError } from '../process/index.ts';
import type { StartOptions } from '../settings/index.ts';
import {
  differences,
  filesOfContents,
  flagInputs,
  healthOf,
  problemsIn,
  ProjectError,
  runningProjects,
  settled,
  type ProjectService,
} from '../project/index.ts';
import { type Start, askedInputs } from '../launch/index.ts';
import { UnusableConfigError } from '../broker/index.ts';
import { holdProcess } from '../base/index.ts';

/** These do not concern the brokers. */
const OF_COMMAND = /^--(no-client-variables|repeat)$/;

const say = (...lines: string[]): void => printError(new Error(lines.join('\n')));

const startsOf = (options: StartOptions): ReturnType<typeof runningProjects> =>
  runningProjects(
    process.env,
    ({ dataFlags, folder }) => dataFlags?.['--compose'] === flagInputs(options, folder)['--compose'],
  );

/** For a run that has its compose file from `cluster`. It shares the developer's cluster only with the flag `--compose`. */
export async function needsFreePorts(options: StartOptions): Promise<boolean> {
  if (options.port === 0 || (await startsOf(options)).length === 0) return false;
  say(
    "The project's broker runs already, so this run has its own on free ports, which are in the command's variables.",
  );
  return true;
}

/** Undefined if no start has these files as they are now. Rejects with UnusableConfigError for a flag that its cluster does not have. */
export async function runningCompose({ options, contents }: Start): Promise<ProjectService | undefined> {
  if (options.compose === undefined) return undefined;
  const [found] = await startsOf(options);
  if (found?.record.isReady === false) say(`Waiting for the start in ${found.record.folder}.`);
  const record = found && (await settled(found.project));
  if (record?.service === undefined) return undefined;
  const { service, folder } = record;
  const flags = flagInputs(options, folder);
  const cluster = `the cluster that \`ottla start\` runs in ${folder}`;
  const refused = Object.keys(flags).filter((name) => !OF_COMMAND.test(name) && flags[name] !== service.inputs[name]);
  // With that flag, the start has also read the override file.
  const asRunning =
    options.mode === 'compose' && '--with-services' in service.inputs ? { ...options, withServices: true } : options;
  const asked = await askedInputs(asRunning, filesOfContents(contents), folder);
  const names = Object.keys(asked).filter((name) => !(name in flags));
  // The names that only one side has follow from flags, unless the flags agree.
  const changed = differences(
    service.inputs,
    asked,
    names.filter((name) => refused.length === 0 || name in service.inputs),
  );
  if (changed.length > 0) {
    // With other variables, the file may publish other ports.
    say(`This run starts its own brokers, because ${cluster} has other settings:`, ...changed);
    return undefined;
  }
  if (refused.length > 0)
    throw new UnusableConfigError(
      refused.map((name) => ({
        name,
        message: `${name} cannot apply to ${cluster} with this compose file: leave it out, or run \`ottla stop\` there first`,
      })),
    );
  const problems = problemsIn(await holdProcess(healthOf(service, record.dataFolders)));
  if (problems.length > 0)
    throw new ProjectError(`${cluster} does not work: ${problems.join(', ')}. Run \`ottla stop\` there first`);
  say(
    `Using ${cluster}, on ${service.bootstrapServers}. It keeps running afterwards.`,
    'Its data is not fresh, and this run reports no findings. For a new cluster, run `ottla stop` there first.',
  );
  return service;
}

/** The faults of a test must not stay in the developer's cluster. An operation fails if it has nothing to end. */
export async function endFaults({ controlUrl, controlToken }: ProjectService): Promise<void> {
  const headers = {
    'content-type': 'application/json',
    ...(controlToken && { authorization: `Bearer ${controlToken}` }),
  };
  for (const operation of ['stopTurbulence', 'clearFaults', 'heal'])
    await fetch(`${controlUrl}/${operation}`, { method: 'POST', headers }).catch(() => undefined);
}
