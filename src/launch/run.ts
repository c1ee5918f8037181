/** `ottla run`: a start whose ending runs a command of the user. */
import { resolve } from 'node:path';
import { diskFileSystem } from '../base/index.ts';
import { formatAddress } from '../adapters/http/index.ts';
import { metricsConfigs } from '../services/metrics/index.ts';
import { registryConfigs } from '../services/registry/index.ts';
import { clientVariables, withOwnVariables } from './ending/client-variables.ts';
import { clientAddresses } from './ending/ready-message.ts';
import { reportTurbulence } from './ending/report-turbulence.ts';
import { launch } from './launch.ts';
import { LOCAL_CONTROL, type ControlEndpoint, type LaunchOptions } from './plan/start-options.ts';
import { temporaryFolder } from './process/temporary-folder.ts';
import { UserCommand } from './process/user-command.ts';
import type { TestKit } from './running.ts';
import { readTestBrokerReports, RUN_VARIABLE, type SurroundingRun } from './test-brokers.ts';

/** Variables of the command, which the broker would read as its own configs. */
const OF_APPLICATION = /^(KAFKA_|SCHEMA_REGISTRY_|CLUSTER_ID$)/;

/** Starts the brokers, runs the command, stops the brokers, and exits with the code of the command. */
export async function runWithBrokers(given: LaunchOptions, words: readonly string[], testKit: TestKit): Promise<void> {
  const inherited = { ...process.env };
  // A compose file may refer to them, and its brokers do not read them.
  if (given.compose === undefined)
    for (const name of Object.keys(inherited)) if (OF_APPLICATION.test(name)) Reflect.deleteProperty(process.env, name);
  // A run inside another one makes its own report.
  Reflect.deleteProperty(process.env, RUN_VARIABLE);
  const options = withDefaults(given);
  await launch(options, testKit, [], (plan, running, stopping, readyMessage) => {
    // Standard output belongs to the command.
    if (isVerbose(options)) process.stderr.write(readyMessage);
    else for (const line of running.composeLines ?? []) process.stderr.write(`ottla: ${line}\n`);
    const { host, token } = options.control;
    const { isSecured, ...addresses } = clientAddresses(plan, running);
    const ours = clientVariables(inherited, {
      ...addresses,
      controlUrl: `http://${formatAddress({ host: isWildcard(host) ? 'localhost' : host, port: running.controlPort ?? 0 })}`,
      proxyUrl: running.proxyUrl,
      controlToken: token,
      secureFolder: isSecured && typeof options.secure === 'string' ? resolve(options.secure) : undefined,
    });
    const { variables, warnings } =
      options.compose === undefined ? { variables: ours, warnings: [] } : withOwnVariables(ours, inherited, running);
    for (const warning of warnings) process.stderr.write(`ottla: ${warning}\n`);
    const report = running.watchFindings?.(options, running.further);
    const { as, strict, turbulence } = options;
    const run: SurroundingRun = { folder: temporaryFolder(), as, strict, turbulence };
    diskFileSystem.makeDirectory(run.folder);
    stopping.follow(
      new UserCommand(words, {
        ...(options.clientVariables === false ? inherited : variables),
        [RUN_VARIABLE]: JSON.stringify(run),
      }),
      async (code) => {
        const ofTests = await readTestBrokerReports(run.folder);
        return reportTurbulence(running, ofTests, (await report?.(code, ofTests)) ?? code);
      },
    );
  });
}

const isVerbose = ({ logLevel }: LaunchOptions): boolean => logLevel === 'info' || logLevel === 'debug';

const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

/** Free ports, for this machine only, and no files that stay. A flag or config of the user takes precedence. */
function withDefaults(options: LaunchOptions): LaunchOptions & { readonly control: ControlEndpoint } {
  const { compose, config = new Map(), dataDir, metricsPort, schemaRegistry, secure } = options;
  const hasFolder = dataDir !== undefined || config.has('log.dirs') || config.has('log.dir');
  return {
    ...(!hasFolder && { memory: true }),
    ...(compose === undefined && !config.has('listeners') && { host: 'localhost', port: 0 }),
    ...(compose === undefined && schemaRegistry && !config.has(registryConfigs.listener) && { schemaRegistryPort: 0 }),
    control: LOCAL_CONTROL,
    ...options,
    isTest: true,
    removesServices: !hasFolder,
    auditLog: options.auditLog !== false && isVerbose(options),
    metrics: options.metrics && (metricsPort !== undefined || config.has(metricsConfigs.listener)),
    console: options.console !== false && (options.consolePort ?? options.consoleHost) !== undefined,
    ...(secure === true && { secure: temporaryFolder() }),
  };
}
