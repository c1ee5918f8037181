/** `--dependency`: the addresses of a service's databases and other servers. */
import { isLoopback, MAX_PORT } from '../../base/index.ts';

export interface Dependency {
  /** The variables, or the fixed port of the relay. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** 0 for any free port. */
  readonly relayPort: number;
  /** The variables that give the service another address in place of this one. */
  readonly variablesFor?: (host: string, port: number) => NodeJS.ProcessEnv;
}

const DEFAULT_PORTS: readonly (readonly [RegExp, number])[] = [
  [/postgres/, 5432],
  [/mysql|mariadb/, 3306],
  [/redis|valkey/, 6379],
  [/sqlserver/, 1433],
  [/^mongodb:/, 27017],
  [/^amqp:/, 5672],
  [/^http:/, 80],
  [/^https:/, 443],
];
const HOST = String.raw`(?<host>\[[\da-f:.]+\]|(?<![\w.-])[\w.-]+)`;
/** The ways to write an address, each as the patterns of its parts. */
const SPELLINGS: readonly (readonly RegExp[])[] = [
  // `host:port` anywhere, and SQL Server's `host,port`.
  [new RegExp(String.raw`${HOST}[:,](?<port>\d+)(?![\w.-])`, 'dgi')],
  // The properties of libpq, ADO.NET, ODBC and Oracle.
  [
    new RegExp(String.raw`\b(?:host|server|hostname|serverName)\s*=\s*['"]?${HOST}(?!,)\b`, 'dgi'),
    /\bport(?:Number)?\s*=\s*['"]?(?<port>\d+)/dgi,
  ],
  // A URL without a port. It can have several schemes, as in JDBC.
  [new RegExp(String.raw`^(?<scheme>[\w+.:-]+:)// *${HOST}(?=$|[/?#;])`, 'dgi')],
];
const LOGIN_PROPERTY =
  /(?<=(?:^|[;&?\s])(?:password|pwd|user(?:name| id)?|uid)\s*=)(?:'[^']*'|"[^"]*"|\{[^}]*\}|[^;&]*?(?=$|[;&]|\s\w+=))/gi;
/** From the start or the scheme up to the last @ before the path. */
const LOGIN_BEFORE_HOST = /(?<=^[\w+.:-]+:\/\/)[^/?#]*@|^(?![\w+.:-]+:\/\/)[^=]*@|^[^:=]+:.*@(?=tcp\()/;

interface Found {
  readonly host: string;
  readonly port: number;
  readonly replaced: (host: string, port: number) => string;
}

const blank = (text: string): string => ' '.repeat(text.length);

/** Finds the one host and port of a text, whatever surrounds them. */
function addressIn(text: string): Found | undefined {
  // A password or a parameter can look like an address.
  const masked = text.replace(LOGIN_PROPERTY, blank).replace(LOGIN_BEFORE_HOST, blank);
  // In a URL, only what follows the scheme counts, unless that has no host.
  for (const searched of [/^[\w+.:-]+:\/\/[^/?#;]*/.exec(masked)?.[0] ?? '', masked])
    for (const patterns of SPELLINGS) {
      const matches = patterns.map((pattern) => [...searched.matchAll(pattern)]);
      if (matches.some(({ length }) => length === 0)) continue;
      if (matches.some(({ length }) => length > 1)) return undefined;
      const {
        host = '',
        port,
        scheme = '',
      } = Object.assign({}, ...matches.flat().map(({ groups }) => groups)) as Record<string, string>;
      const spans = Object.assign({}, ...matches.flat().map(({ indices }) => indices?.groups)) as {
        host: Span;
        port?: Span;
      };
      return {
        host: host.replace(/^\[|\]$/g, ''),
        port: Number(port ?? DEFAULT_PORTS.find(([pattern]) => pattern.test(scheme.toLowerCase()))?.[1]),
        replaced: (newHost, newPort) =>
          spans.port === undefined
            ? spliced(text, [spans.host, `${newHost}:${newPort}`])
            : spliced(text, [spans.host, newHost], [spans.port, String(newPort)]),
      };
    }
  return undefined;
}

type Span = readonly [from: number, to: number];

const spliced = (text: string, ...edits: (readonly [Span, string])[]): string =>
  edits
    .sort(([[one]], [[other]]) => other - one)
    .reduce((edited, [[from, to], part]) => edited.slice(0, from) + part + edited.slice(to), text);

const isPort = (number: number): boolean => Number.isInteger(number) && number >= 1 && number <= MAX_PORT;

function needsAddress(name: string): never {
  throw new Error(
    `${name} needs one host with its port, as in host:port, a URL or host=… port=…. Ports are from 1 to ${MAX_PORT}. For a host and a port in two variables, write PGHOST:PGPORT`,
  );
}

function valueOf(name: string, variables: NodeJS.ProcessEnv): string {
  const value = variables[name]?.trim();
  if (!value) throw new Error(`the variable ${name} is not set`);
  return value;
}

function inTwoVariables(hostName: string, portName: string, variables: NodeJS.ProcessEnv): Dependency {
  const name = `${hostName}:${portName}`;
  const host = valueOf(hostName, variables);
  const port = Number(valueOf(portName, variables));
  if (!isPort(port) || !/^[\w.:-]+$/.test(host)) needsAddress(name);
  const variablesFor: Dependency['variablesFor'] = (newHost, newPort) => ({
    [hostName]: newHost,
    [portName]: String(newPort),
  });
  return { name, host, port, relayPort: 0, variablesFor };
}

function atFixedPort(name: string, text: string): Dependency {
  const { host, port } = addressIn(text) ?? needsAddress(name);
  const relayPort = Number(name);
  if (!isPort(port) || !isPort(relayPort)) needsAddress(name);
  if (relayPort === port && isLoopback(host))
    throw new Error(`the relay needs another port than ${port}, such as ${port + 1}=${host}:${port}`);
  return { name, host, port, relayPort };
}

/** Throws for a text that names no address. The message does not have the value of a variable, which may hold a password. */
export function dependencyOf(text: string, variables: NodeJS.ProcessEnv): Dependency {
  const [, fixed, target = ''] = /^(\d+)=(.*)$/s.exec(text) ?? [];
  if (fixed !== undefined) return atFixedPort(fixed, target.trim());
  const [, name, portName] = /^([a-z_]\w*)(?::([a-z_]\w*))?$/i.exec(text) ?? [];
  if (name === undefined)
    throw new Error(
      'it takes the name of a variable, such as DATABASE_URL, two names, as in PGHOST:PGPORT, or a port and an address: 5433=localhost:5432',
    );
  if (portName !== undefined) return inTwoVariables(name, portName, variables);
  const found = addressIn(valueOf(name, variables));
  const pair = [name.replace('PORT', 'HOST'), name.replace('HOST', 'PORT')] as const;
  if (found === undefined && pair[0] !== pair[1] && pair.every((each) => variables[each]))
    return inTwoVariables(...pair, variables);
  if (found === undefined || !isPort(found.port)) needsAddress(name);
  const { host, port, replaced } = found;
  return { name, host, port, relayPort: 0, variablesFor: (...relay) => ({ [name]: replaced(...relay) }) };
}

/** The variables that give the service the address of the relay. `localhost` stays, because a certificate may name it. */
export const variablesOf = ({ host, variablesFor }: Dependency, relayPort: number): NodeJS.ProcessEnv =>
  variablesFor?.(host === 'localhost' ? host : '127.0.0.1', relayPort) ?? {};
