/** The lines of the ready message about everything that can be used without signing in. */
import { isLoopback } from '../../base/index.ts';
import {
  httpRequiresSignIn,
  requiresSignIn,
  takesUnsignedTokens,
  type ListenerPlan,
  type NodeSettings,
} from '../../broker/index.ts';
import { listenerProtocol, NODE_LISTENER } from '../../config/index.ts';
import type { HttpEndpoint } from '../../adapters/http/index.ts';
import type { ControlEndpoint, StartOptions } from '../../settings/index.ts';

/** The line about the control API of a node with security. */
export function openControlApi(control: ControlEndpoint | undefined, settings: NodeSettings): string[] {
  if (control === undefined || !hasSecurity(settings)) return [];
  const who = control.token === undefined ? 'on this machine' : 'with its token';
  return [`The control API needs no password: every program ${who} can read and change all data through it`];
}

/** Whether the node has TLS, SASL or an authorizer for its clients, so that users expect no open way in. */
export const hasSecurity = ({ config, listeners }: NodeSettings): boolean =>
  Boolean(config.get('authorizer.class.name')) ||
  listeners.some(({ name }) => name !== NODE_LISTENER && listenerProtocol(config, name) !== 'PLAINTEXT');

/** Names what other machines can use without signing in, and on a node with security also what this machine can. */
export function openAccess(settings: NodeSettings): string[] {
  const { config, listeners, controllerListeners, metrics, schemaRegistry } = settings;
  const isWorthALine = ({ host }: { readonly host: string }): boolean => !isLoopback(host) || hasSecurity(settings);
  const who = (host: string): string => (isLoopback(host) ? 'Programs on this machine' : 'Other machines');
  const open = [...listeners, ...controllerListeners].filter(
    (each) => isWorthALine(each) && !requiresSignIn(config, each.name),
  );
  const ofListener = ({ name, host }: ListenerPlan): string => {
    if (takesUnsignedTokens(config, name))
      return `${who(host)} can sign in to listener ${name} as any user, because it accepts tokens without a signature`;
    // --host moves only the first listener.
    return open.length === 1 && name === listeners[0]?.name && !isLoopback(host)
      ? 'Other machines can connect without signing in; --host localhost keeps them out'
      : `${who(host)} can connect to listener ${name} without signing in`;
  };
  const ofHttp = (endpoint: HttpEndpoint | undefined, action: string): string[] =>
    endpoint !== undefined && isWorthALine(endpoint) && !httpRequiresSignIn(config, endpoint)
      ? [`${who(endpoint.host)} can ${action} without signing in`]
      : [];
  return [
    ...open.map(ofListener),
    ...ofHttp(metrics.listener, 'read the metrics'),
    ...ofHttp(schemaRegistry, 'use the schema registry'),
  ];
}

/** Says how to let others in, if the listeners are on loopback by default. */
export const loopbackOnly = ({ host, compose, config }: StartOptions, { listeners }: NodeSettings): string[] =>
  (host ?? compose ?? config?.get('listeners')) === undefined && listeners.every((each) => isLoopback(each.host))
    ? [
        'Only this machine can connect; for containers and other machines, add --host with an address that they can reach',
      ]
    : [];
