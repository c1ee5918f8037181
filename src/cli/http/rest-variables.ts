/** The variables of Confluent's image for its REST Proxy, `KAFKA_REST_…`, for `ottla proxy`. */
import { parseAddress } from '../../base/index.ts';
import { isServiceVariable, type Properties } from '../../config/index.ts';
import { parsePort } from '../start/console-options.ts';
import { parseAdvertisedUrl, parseOrigins } from '../start/proxy-options.ts';

const PREFIX = 'KAFKA_REST_';
const OF_CLIENTS = /^(client|producer|consumer)\./;
/** Despite their prefixes, these belong to Confluent's proxy itself. */
const NOT_OF_CLIENTS = /^(consumer\.(instance|request|iterator)\.|(consumer|producer)\.threads$|client\.(init|zk)\.)/;
/** These would keep callers out, so the proxy must not start without them. */
const GUARDS = /^(authentication\.method|kafka\.rest\.resource\.extension\.class|api\.endpoints\.(allow|block)list)$/;

export interface RestVariables {
  readonly port: number | undefined;
  readonly host: string | undefined;
  readonly origins: readonly string[] | undefined;
  /** The advertised URL, for the port that the proxy has. */
  advertisedUrl(port: number): string | undefined;
  /** The `ssl.*` configs of the listener; undefined without HTTPS. */
  readonly tls: Properties | undefined;
  readonly client: Properties;
  /** Variables that limit who may use Confluent's proxy, and have no effect here. */
  readonly guards: readonly string[];
  readonly unused: readonly string[];
}

/** Throws an error that names the variable. */
export function readRestVariables(environment: Readonly<Record<string, string | undefined>>): RestVariables {
  const variableOf = (name: string): string => PREFIX + name.toUpperCase().replaceAll('.', '_');
  const given = new Map(
    Object.entries(environment)
      .filter(([name, value]) => name.startsWith(PREFIX) && value?.trim() && !isServiceVariable(name, value))
      .map(([name, value = '']) => [name.slice(PREFIX.length).toLowerCase().replaceAll('_', '.'), value.trim()]),
  );
  const take = <T>(name: string, parse: (text: string) => T): T | undefined => {
    const text = given.get(name);
    given.delete(name);
    try {
      return text === undefined ? undefined : parse(text);
    } catch (cause) {
      throw new Error(`${variableOf(name)} is ${text}: ${(cause as Error).message}`, { cause });
    }
  };
  const takeAll = (isWanted: (name: string) => boolean): [string, string][] =>
    [...given].filter(([name]) => isWanted(name) && given.delete(name));
  const listener = take('listeners', parseListener);
  const port = take('port', parsePort);
  const hostName = take('host.name', String);
  const advertised = take('advertised.listeners', parseAdvertisedUrl);
  const scheme = listener?.hasTls === true ? 'https' : 'http';
  const client = takeAll(
    (name) =>
      (OF_CLIENTS.test(name) && !NOT_OF_CLIENTS.test(name)) || /^(bootstrap\.servers$|schema\.registry\.)/.test(name),
  );
  // The old name takes true and false.
  const clientAuth = take('ssl.client.auth', (text) => (/^true$/i.test(text) ? 'required' : 'none'));
  const authentication = take('ssl.client.authentication', (text) => text.toLowerCase()) ?? clientAuth ?? 'none';
  return {
    port: listener?.port ?? port,
    host: listener?.host,
    origins: take('access.control.allow.origin', parseOrigins),
    advertisedUrl: (own) => advertised ?? (hostName && `${scheme}://${hostName}:${own}`),
    tls:
      scheme === 'https'
        ? new Map([...takeAll((name) => name.startsWith('ssl.')), ['ssl.client.auth', authentication]])
        : undefined,
    client: new Map(client.map(([name, value]) => [name === 'client.id' ? name : name.replace(OF_CLIENTS, ''), value])),
    guards: [...given]
      .filter(([name, value]) => GUARDS.test(name) && !/^none$/i.test(value))
      .map(([name]) => variableOf(name)),
    unused: [...given.keys()].map(variableOf),
  };
}

function parseListener(text: string): { readonly host: string; readonly port: number; readonly hasTls: boolean } {
  const [, scheme, rest = ''] = /^(https?):\/\/(.*?)\/?$/i.exec(text) ?? [];
  const address = parseAddress(rest);
  if (address === undefined) throw new Error('write one URL such as http://0.0.0.0:8082.');
  return { host: address.host || '0.0.0.0', port: address.port, hasTls: scheme?.toLowerCase() === 'https' };
}
