import type { StartPlan } from './start-plan.ts';
import { portsOfService, projectAt } from '../../project/index.ts';
import { isAccessible } from '../../settings/index.ts';
import { checkGuards } from '../../broker/index.ts';
import { diskFileSystem } from '../../base/index.ts';
import { refuseBusyPorts } from './refusals.ts';

/** Before a restart stops the broker, finds the problems that otherwise only the new nodes would find. Rejects with the same errors. */
export async function checkRestart(plan: StartPlan): Promise<void> {
  const service = (await projectAt('.', process.env))?.read()?.service;
  const ownPorts = new Set([0, ...(service === undefined ? [] : portsOfService(service))]);
  for (const { brokers, schemaRegistry, options, isInMemory } of [plan, ...(plan.compose?.others ?? [])]) {
    for (const broker of isInMemory ? [] : brokers)
      for (const folder of broker.config.get('log.dirs').filter(isAccessible))
        checkGuards(diskFileSystem, folder, broker);
    const addresses = [
      ...brokers.flatMap(({ listeners }) => listeners),
      ...(schemaRegistry === undefined || schemaRegistry.isOptional === true
        ? []
        : [{ ...schemaRegistry, name: 'schema registry' }]),
      { name: 'console', host: options.consoleHost || 'localhost', port: options.consolePort ?? 0 },
      { name: 'proxy', host: options.proxyHost || 'localhost', port: options.proxyPort ?? 0 },
    ];
    await refuseBusyPorts(
      addresses.filter(({ port }) => !ownPorts.has(port)),
      1,
    );
  }
}
