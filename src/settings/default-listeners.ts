/** The listeners of a node for which no config names any. */
import { isLoopback } from '../base/index.ts';
import { endpointText, listenersForAdvertised, parseEndpoint, splitList, type Properties } from '../config/index.ts';
import { DEFAULT_PORT, type StartOptions } from './start-options.ts';

/**
 * Returns a value for `listeners`. Nobody signs in by default, so a listener is on loopback unless the user has named an address
 * for other machines: an advertised one, or that of a controller.
 */
export function defaultListeners(given: Properties, { image }: StartOptions): string {
  const advertised = given.get('advertised.listeners') ?? '';
  const controllers = ['voters', 'bootstrap.servers']
    .flatMap((end) => splitList(given.get(`controller.quorum.${end}`) ?? ''))
    .flatMap((address) => parseEndpoint(`CONTROLLER://${address.replace(/^\d+@/, '')}`) ?? []);
  const isOpen = image !== undefined || controllers.some(({ host }) => !isLoopback(host));
  const hostOf = (listener: string): string => {
    const endpoint = splitList(advertised)
      .map((text) => parseEndpoint(text))
      .find((each) => each?.name === listener);
    const { host = 'localhost' } = endpoint ?? {};
    if (isOpen || !isLoopback(host)) return '';
    // `localhost` stands for 127.0.0.1 and ::1, but not for the other addresses of 127.0.0.0/8.
    return host.startsWith('127.') && host !== '127.0.0.1' ? host : 'localhost';
  };
  return splitList(listenersForAdvertised(advertised) ?? `PLAINTEXT://:${DEFAULT_PORT}`)
    .flatMap((text) => parseEndpoint(text) ?? [])
    .map((listener) => endpointText({ ...listener, host: hostOf(listener.name) }))
    .join(',');
}

/** For a further port without `--host`: `localhost` if the first listener for clients is on loopback, and otherwise all addresses. */
export function defaultHost(given: Properties, options: StartOptions): string {
  const first = splitList(given.get('listeners') ?? defaultListeners(given, options))
    .map((text) => parseEndpoint(text))
    .find((each) => each?.name !== 'CONTROLLER');
  return isLoopback(first?.host ?? '') ? 'localhost' : '';
}
