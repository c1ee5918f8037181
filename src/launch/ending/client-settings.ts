import type { RunningBrokers } from '../runners/running.ts';
import type { Listeners, ClientSettings } from '../../client-settings/index.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { clientAddresses } from './ready-event.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { Secret } from '../../base/index.ts';

/** The settings for the clients of a start. */
export function clientSettingsOf(plan: StartPlan, running: RunningBrokers): ClientSettings {
  const { control, signIn: way } = plan.options;
  const { isSecured, ...addresses } = clientAddresses(plan, running);
  const host = control === undefined || ['', '0.0.0.0', '::'].includes(control.host) ? 'localhost' : control.host;
  return {
    ...addresses,
    controlUrl: control && `http://${formatAddress({ host, port: running.controlPort ?? 0 })}`,
    proxyUrl: running.proxyUrl,
    controlToken: control?.token === undefined ? undefined : new Secret(control.token),
    signIn: way === 'none' ? way : isSecured ? plan.secure?.clientSignIn() : undefined,
  };
}

export function listenersOf(running: RunningBrokers): Listeners {
  const clusters = [running, ...(running.further ?? [])];
  return {
    listeners: clusters.flatMap((each) => each.brokers.flatMap(({ addresses }) => addresses)),
    registries: clusters.flatMap(({ registryPort: port }) => (port === undefined ? [] : { host: 'localhost', port })),
  };
}
