/** One run in this process: a start whose ending runs the command of the user. */
import type { Listeners } from '../client-settings/index.ts';
import { PrivateFolder, silentLogger } from '../base/index.ts';
import { openEvidence, saveEvidence } from './evidence.ts';
import {
  readyMessage,
  type Start,
  startContainersServer,
  readTestBrokerNotes,
  launch,
  type TestKit,
  readTestBrokerReports,
  RUN_VARIABLE,
  type SurroundingRun,
  clientSettingsOf,
  listenersOf,
} from '../launch/index.ts';
import { printClosingReport } from './closing-report.ts';
import type { StartOptions } from '../settings/index.ts';
import { isVerbose, Stopping, UserCommand } from '../process/index.ts';
import { endFaults, needsFreePorts, runningCompose } from './running-compose.ts';
import { projectClients } from '../project/index.ts';
import { clientVariables, withOwnVariables, type ClientSettings } from '../client-settings/index.ts';
import { withoutGoTestCache } from './go-test-cache.ts';

/** Variables of the command, which the broker would read as its own configs. */
const OF_APPLICATION = /^(KAFKA_|SCHEMA_REGISTRY_|CLUSTER_ID$)/;

/** These describe the run's own broker, and not its containers. */
const OWN_BROKER_FLAG =
  /^--(brokers|compose|config|contents|data-dir|faults|from|port|properties|secure|sign-in|topics)$/;

/**
 * Starts the brokers, runs the command, stops the brokers, and exits with the code of the command.
 * @param onFindings gets the kinds of the findings
 */
export async function runOnce(
  start: Start,
  words: readonly string[],
  testKit: TestKit,
  onFindings?: (kinds: readonly string[]) => void,
): Promise<void> {
  const given = withContainers(start.options);
  if (given.projectPath !== undefined) process.stderr.write(`ottla: Using ${given.projectPath}\n`);
  const inherited = { ...process.env };
  // A compose file may refer to these variables, and its brokers do not read them.
  if (given.compose === undefined)
    for (const name of Object.keys(inherited)) if (OF_APPLICATION.test(name)) Reflect.deleteProperty(process.env, name);
  // A run inside another one makes its own report.
  Reflect.deleteProperty(process.env, RUN_VARIABLE);
  const isOfFile = given.fromFile?.includes('compose') === true;
  const service = isOfFile || given.port === 0 || given.cell !== undefined ? undefined : await runningCompose(start);
  const surrounding = surroundingOf(given);
  const outer = { ...withoutGoTestCache(inherited), [RUN_VARIABLE]: JSON.stringify(surrounding) };
  const containers = given.containers && (await startContainersServer(given, outer));
  const env = { ...outer, ...containers?.variables };
  if (service !== undefined)
    return new Stopping(silentLogger, true).follow(
      startCommand(words, given, env, {
        listeners: service.listeners,
        registries: service.registries,
        ...projectClients(service),
      }),
      async (code) => {
        await containers?.stop();
        return endFaults(service).then(() => code);
      },
    );
  const { evidence } = given;
  const options = {
    ...given,
    ...(isOfFile && (await needsFreePorts(given)) && { port: 0 as const }),
    ...(evidence !== undefined && { copyLog: openEvidence(evidence, containers !== undefined) }),
  };
  await launch({ ...start, options }, testKit, (plan, running, stopping, ready) => {
    // Standard output belongs to the command.
    if (isVerbose(options)) process.stderr.write(readyMessage(ready));
    else for (const line of ready.compose?.lines ?? []) process.stderr.write(`ottla: ${line}\n`);
    const report = running.watchFindings?.(options, running.further);
    const command = startCommand(words, options, env, {
      ...clientSettingsOf(plan, running),
      ...listenersOf(running),
    });
    stopping.follow(command, async (code) => {
      await containers?.stop();
      const ofTests = await readTestBrokerReports(surrounding.folder);
      if (evidence !== undefined) await saveEvidence(evidence, running);
      for (const note of readTestBrokerNotes(surrounding.folder)) options.cell?.addNote(note);
      const findings = await report?.(code, ofTests);
      onFindings?.(findings?.kinds ?? []);
      return printClosingReport(running, ofTests, findings?.code ?? code, options);
    });
  });
}

/**
 * The variables of the run's broker could override the addresses that a suite gets from its containers, so they are set only if a flag asks
 * for that broker.
 */
function withContainers(options: StartOptions): StartOptions {
  if (options.containers !== true || options.mode === 'server') return options;
  const flags = [...(options.givenFlags?.keys() ?? [])].filter((flag) => OWN_BROKER_FLAG.test(flag));
  if (flags.length > 0)
    process.stderr.write(
      `ottla: only the run's own broker gets ${flags.join(', ')}; a container has its own settings\n`,
    );
  return flags.length > 0 || (options.compose ?? options.contents) ? options : { ...options, clientVariables: false };
}

/** Its folder gets the reports of the brokers which the command starts. */
function surroundingOf({ as, strict, turbulence, cell, countsFolder }: StartOptions): SurroundingRun {
  const folder = PrivateFolder.temporary().create().path;
  return { folder, as, strict, turbulence, cell: cell?.values, countsFolder };
}

function startCommand(
  words: readonly string[],
  { compose, port, clientVariables: setsVariables = true }: StartOptions,
  inherited: NodeJS.ProcessEnv,
  addresses: ClientSettings & Listeners,
): UserCommand {
  const ours = clientVariables(inherited, addresses);
  const { variables, warnings } =
    compose === undefined || port === 0
      ? { variables: ours, warnings: [] }
      : withOwnVariables(ours, inherited, addresses);
  for (const warning of warnings) process.stderr.write(`ottla: ${warning}\n`);
  return new UserCommand(words, setsVariables ? variables : inherited);
}
