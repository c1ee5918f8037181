/** Describes a completed start for the record of its project. */
import { inputsOf, type KeptPorts } from '../../project/index.ts';
import { nodeFoldersOf, type StartPlan } from '../plan/start-plan.ts';
import type { Running, RunningBrokers } from '../runners/running.ts';
import type { ReadyEvent } from './ready-event.ts';
import type { DiagnosisEndpoint, ProjectService } from '../../project/index.ts';
import { realPath } from '../../base/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import { readyMessage } from './ready-message.ts';
import { clientSettingsOf, listenersOf } from './client-settings.ts';
import { listenerProtocol } from '../../config/index.ts';
import { join } from 'node:path';

interface Started {
  readonly plan: StartPlan;
  readonly running: Running;
  readonly ready: ReadyEvent;
  readonly diagnosis: DiagnosisEndpoint | undefined;
  /** From `filesOfContents`. */
  readonly files: readonly string[];
}

const portOf = (url: string | undefined): number | undefined => (url ? Number(new URL(url).port) : undefined);

const portsOf = ({ brokers, registryPort }: RunningBrokers, ready: ReadyEvent): KeptPorts => ({
  brokers: brokers.map(({ metricsPort }, at) => ({
    listeners: Object.fromEntries(ready.nodes[at]?.map(({ name, port }) => [name, port]) ?? []),
    metricsPort,
  })),
  registryPort,
  consolePort: portOf(ready.consoleUrl),
  proxyPort: portOf(ready.proxyUrl),
});

/** Those of a compose file are the folders of its nodes, because the folder around them may be the user's. */
export const dataFoldersOf = (plan: StartPlan): string[] =>
  plan.isInMemory ? [] : (plan.cluster === undefined ? nodeFoldersOf(plan) : plan.folders).map(realPath);

export function projectServiceOf(options: StartOptions, started: Started): ProjectService {
  const { plan, running, ready, diagnosis, files } = started;
  const { consoleUrl, proxyUrl, metricsUrls = [] } = ready;
  const message = readyMessage({ ...ready, elapsedMs: undefined });
  const inputs = inputsOf(options, files, plan.compose?.composition.sources);
  if (!('brokers' in running))
    return { readyMessage: message, inputs, bootstrapServers: '', brokers: [], listeners: [], registries: [] };
  const { controlToken, signIn, ...addresses } = clientSettingsOf(plan, running);
  const clusters = [running, ...(running.further ?? [])];
  const plans = [plan, ...(plan.compose?.others ?? [])];
  const brokers = clusters.flatMap((cluster, at) =>
    cluster.brokers.flatMap((broker, index) => {
      const { config } = plans[at]?.brokers[index] ?? plan.settings;
      const all = broker.addresses.map(({ listener, host, port }) => {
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

    ports: portsOf(running, ready),
    ...addresses,
    controlToken: controlToken?.reveal(),
    secureFolder: typeof signIn === 'object' ? signIn.folder : undefined,
    ...listenersOf(running),
    proxyUrl,
    consoleUrl,
    brokers,
  };
}
