/** `--dependency`: the addresses of a service's databases and other servers. */
import { isLoopback, MAX_PORT, parseAddress } from '../../base/index.ts';

export interface Dependency {
  /** The variable, or the fixed port of the relay. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** 0 for any free port. */
  readonly relayPort: number;
  /** The text of the variable before and after the address. */
  readonly around?: readonly [string, string];
}

const DEFAULT_PORTS: readonly (readonly [RegExp, number])[] = [
  [/postgres/, 5432],
  [/mysql|mariadb/, 3306],
  [/redis|valkey/, 6379],
  [/^mongodb:/, 27017],
  [/^amqp:/, 5672],
  [/^http:/, 80],
  [/^https:/, 443],
];
/** A URL can have several schemes, as in JDBC, and a password. */
const ADDRESS = /^(?:([\w+.:-]+:)\/\/(?:[^/?#]*@)?)?([\w.:[\]-]+)(?=$|[/?#;])/d;

/** Throws for a text that names no address. The message does not have the value of a variable, which may hold a password. */
export function dependencyOf(text: string, variables: NodeJS.ProcessEnv): Dependency {
  const [, fixed, target] = /^(\d+)=(.*)$/s.exec(text) ?? [];
  if (fixed === undefined && !/^[a-z_]\w*$/i.test(text))
    throw new Error(
      'it takes the name of a variable, such as DATABASE_URL, or a port and an address: 5433=localhost:5432',
    );
  const name = fixed ?? text;
  const value = (target ?? variables[text])?.trim();
  if (!value) throw new Error(fixed === undefined ? `the variable ${name} is not set` : `${name}= needs an address`);
  const match = ADDRESS.exec(value);
  const [address = '', scheme = '', hostAndPort = ''] = match ?? [];
  const defaultPort = DEFAULT_PORTS.find(([pattern]) => pattern.test(scheme.toLowerCase()))?.[1];
  const { host = '', port = 0 } = parseAddress(hostAndPort, defaultPort ?? 0) ?? {};
  const isPort = (number: number): boolean => number >= 1 && number <= MAX_PORT;
  if (host === '' || !isPort(port) || !isPort(Number(fixed ?? 1)))
    throw new Error(`${name} needs one host with its port, as host:port or in a URL. Ports are from 1 to ${MAX_PORT}`);
  if (Number(fixed) === port && isLoopback(host))
    throw new Error(`the relay needs another port than ${port}, such as ${port + 1}=${address}`);
  const around = [value.slice(0, match?.indices?.[2]?.[0]), value.slice(address.length)] as const;
  return { name, host, port, relayPort: Number(fixed ?? 0), ...(fixed === undefined && { around }) };
}

/** The variable that gives the service the address of the relay. `localhost` stays, because a certificate may name it. */
export const variableOf = ({ name, host, around }: Dependency, relayPort: number): NodeJS.ProcessEnv =>
  around === undefined
    ? {}
    : { [name]: `${around[0]}${host === 'localhost' ? host : '127.0.0.1'}:${relayPort}${around[1]}` };
