import { isLoopback, systemClock } from '../../base/index.ts';
import { httpRequiresSignIn, type NodeSettings } from '../../broker/index.ts';
import { needsTls } from '../../front-ends/console/index.ts';
import { openProxy, type OpenProxy, type ProxyOptions } from '../../front-ends/proxy/index.ts';
import { ListenError } from '../../server/index.ts';
import type { ProxyEndpoint } from '../../settings/index.ts';
import type { RunningBrokers } from '../runners/running.ts';
import { hasSecurity } from './open-access.ts';

/** The port of Confluent's REST Proxy. */
export const DEFAULT_PROXY_PORT = 8082;

/** Rejects with ListenError. */
export const listenForCallers = (options: Omit<ProxyOptions, 'clock'>): Promise<OpenProxy> =>
  openProxy({ ...options, clock: systemClock }).catch((cause: NodeJS.ErrnoException) => {
    throw new ListenError({ name: 'proxy', host: options.host, port: options.port }, cause);
  });

/** Opens the proxy of own brokers, with the TLS and the users of their listener. Rejects with ListenError. */
export async function startProxy(
  endpoint: ProxyEndpoint,
  settings: NodeSettings,
  { security, consoleTarget: target }: Pick<RunningBrokers, 'security' | 'consoleTarget'>,
  logger: ProxyOptions['logger'],
): Promise<OpenProxy> {
  const hasTls = needsTls(settings, false);
  const secure = hasTls
    ? (await security({ ...endpoint, allowedOrigins: [], hasTls, hasUsers: false }))?.secure
    : undefined;
  return listenForCallers({ ...endpoint, secure, target, logger });
}

export function proxyWarnings(
  { host, port }: ProxyEndpoint,
  settings: NodeSettings,
  running: RunningBrokers,
  url: string,
): string[] {
  const hasUsers = running.consoleTarget().mechanisms !== undefined;
  const isOpen =
    (!isLoopback(host) || hasSecurity(settings)) &&
    !httpRequiresSignIn(settings.config, { host, port, hasTls: url.startsWith('https:'), hasUsers });
  const who = isLoopback(host) ? 'Programs on this machine' : 'Other machines';
  return isOpen ? [`${who} can use the HTTP proxy without signing in`] : [];
}
