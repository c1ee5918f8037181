/** Reads the services of compose files (Compose Specification). */
import { homedir } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import * as v from 'valibot';
import { decodeTextFile, diskFileSystem, isError, isFileError, MAX_PORT, messageOf } from '../../base/index.ts';
import { refuse, type Variables } from '../container/variables.ts';
import { isAccessible } from '../plan/folders.ts';
import { adviceOn } from '../process/print-error.ts';
import { interpolate, readEnvFile, type Scope } from './interpolation.ts';
import { parseYaml, type YamlDocument } from '../../adapters/yaml/index.ts';

export interface PublishedPort {
  /** In the container. */
  readonly target: number;
  /** On the host; 0 for any free one. */
  readonly port: number;
  readonly host: string | undefined;
}

export interface Service {
  readonly name: string;
  /** Empty for a service that is only built. */
  readonly image: string;
  readonly hostname: string | undefined;
  /** The names under which other containers reach it. */
  readonly aliases: readonly string[];
  readonly environment: Variables;
  readonly ports: readonly PublishedPort[];
  /** Paths on this machine by paths in the container. */
  readonly mounts: ReadonlyMap<string, string>;
  readonly entrypoint: string | undefined;
  readonly command: string | undefined;
  /** The commands of `post_start` and `healthcheck`. */
  readonly hooks: readonly string[];
  readonly networkMode: string | undefined;
  readonly replicas: string | undefined;
  readonly profiles: readonly string[];
  /** The variables that it uses, but that have no value. */
  readonly unset: readonly string[];
  /** Why parts of it could not be read. */
  readonly problems: readonly string[];
}

const text = v.nullish(v.string());
const listOf = <S extends v.GenericSchema>(item: S) => v.nullish(v.array(item), []);
const words = v.nullish(v.union([v.string(), v.array(v.string())]));
const mounted = listOf(v.union([v.string(), v.object({ source: text, target: text })]));
const envFile = v.union([v.string(), v.object({ path: v.string(), required: text })]);

/** Numbers and booleans arrive as text. */
const SERVICE = v.object({
  image: text,
  hostname: text,
  container_name: text,
  networks: v.nullish(
    v.union([v.array(v.string()), v.record(v.string(), v.nullable(v.object({ aliases: listOf(v.string()) })))]),
    [],
  ),
  network_mode: text,
  environment: v.nullish(v.union([v.array(v.string()), v.record(v.string(), v.nullable(v.string()))]), []),
  env_file: v.nullish(v.union([v.string(), v.array(envFile)]), []),
  ports: listOf(
    v.union([v.string(), v.object({ target: v.string(), published: text, host_ip: text, protocol: text })]),
  ),
  volumes: mounted,
  secrets: mounted,
  configs: mounted,
  entrypoint: words,
  command: words,
  post_start: listOf(v.object({ command: words })),
  healthcheck: v.nullish(v.object({ test: words })),
  profiles: listOf(v.string()),
  scale: text,
  deploy: v.nullish(v.object({ replicas: text })),
  extends: v.nullish(v.union([v.string(), v.object({ service: v.string(), file: text })])),
});
type Written = v.InferOutput<typeof SERVICE>;

const sources = v.nullish(v.record(v.string(), v.nullable(v.object({ file: text }))), {});
const FILE = v.looseObject({
  services: v.optional(v.record(v.string(), v.unknown())),
  include: listOf(v.union([v.string(), v.strictObject({ path: v.union([v.string(), v.array(v.string())]) })])),
  secrets: sources,
  configs: sources,
});
type Document = v.InferOutput<typeof FILE> & { readonly services: Record<string, unknown> };

const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Later files change the services of earlier ones, and their paths start at the folder of the first. Throws UnusableConfigError.
 * @param environment takes precedence over `.env`
 * @param including the files that have led to these by `include`
 */
export function readServices(
  files: readonly string[],
  environment: Variables,
  including: readonly string[] = [],
): { services: Service[]; variables: Variables } {
  const folder = dirname(files[0] ?? '');
  const dotEnv = join(folder, '.env');
  // A folder of that name is a virtual environment of Python.
  const hasDotEnv = isAccessible(dotEnv) && diskFileSystem.info(dotEnv)?.isDirectory === false;
  const defaults = hasDotEnv ? readEnvFile(readText(dotEnv), { variables: environment, unset: new Set() }, dotEnv) : {};
  const variables = { ...defaults, ...environment };
  const services = new Map<string, Service>();
  for (const file of files) {
    const source = { file, folder, document: readDocument(file), variables };
    if (including.includes(resolve(file))) refuse(file, 'includes itself');
    for (const each of source.document.include) {
      const paths = [typeof each === 'string' ? each : each.path]
        .flat()
        .map((path) => resolve(folder, interpolate(path, { variables, unset: new Set() }, file)));
      for (const service of readServices(paths, variables, [...including, resolve(file)]).services)
        services.set(service.name, service);
    }
    for (const name of Object.keys(source.document.services))
      services.set(name, merged(services.get(name), readService(name, source, [])));
  }
  return { services: [...services.values()], variables };
}

function readText(path: string): string {
  try {
    if ((diskFileSystem.info(path)?.size ?? 0) > MAX_FILE_BYTES) refuse(path, 'is larger than 1 MiB');
    return decodeTextFile(diskFileSystem.readFile(path), path).replace(/\r\n?/g, '\n');
  } catch (error) {
    if (!isFileError(error)) throw error;
    return refuse(path, `cannot be read: ${adviceOn(error) ?? error.code}`);
  }
}

function readDocument(file: string): Document {
  const text = readText(file);
  let documents: YamlDocument[];
  try {
    documents = parseYaml(file, text);
  } catch (error) {
    return refuse(file, messageOf(error).slice(file.length + 1));
  }
  if (documents.length > 1) refuse(file, 'has several YAML documents; Ottla reads only files with one');
  const content = documents[0]?.value(String);
  if (typeof content !== 'object' || content === null) refuse(file, 'is not a compose file: it has no services');
  const document = checked(FILE, content, file, 'the file');
  // Files of the first format have their services at the top.
  const atTop = Object.entries(document).filter(([, each]) => v.is(v.object({ image: v.string() }), each));
  return { ...document, services: document.services ?? Object.fromEntries(atTop) };
}

function checked<S extends v.GenericSchema>(schema: S, value: unknown, file: string, what: string): v.InferOutput<S> {
  const result = v.safeParse(schema, value);
  if (result.success) return result.output;
  const key = v.getDotPath(result.issues[0]);
  return refuse(
    file,
    `cannot be read as a compose file: ${key === null ? what : `${key} of ${what}`} has a form that Ottla does not know`,
  );
}

/** Returns the fallback if a part of a service cannot be read, and keeps the problem. */
type Attempt = <T>(read: () => T, fallback: T) => T;

interface Source {
  readonly file: string;
  /** Where relative paths start. */
  readonly folder: string;
  readonly document: Document;
  readonly variables: Variables;
}

/** @param extending the services that have led to this one by `extends` */
function readService(name: string, source: Source, extending: readonly string[]): Service {
  const { file, folder, document, variables } = source;
  const id = `${resolve(file)} ${name}`;
  if (extending.includes(id)) refuse(file, `has the service ${name}, which extends itself`);
  if (!Object.hasOwn(document.services, name)) refuse(file, `has no service ${name}`);
  const scope = { variables, unset: new Set<string>() };
  const problems: string[] = [];
  const attempt: Attempt = (read, fallback) => {
    try {
      return read();
    } catch (error) {
      if (!isError(error, 'UnusableConfigError')) throw error;
      problems.push(error.message);
      return fallback;
    }
  };
  const written = checked(SERVICE, document.services[name], file, `the service ${name}`);
  const service = JSON.parse(JSON.stringify(written), (_, value: unknown) =>
    typeof value === 'string' ? attempt(() => interpolate(value, scope, file), '') : value,
  ) as Written;
  const line = (given: Written['command']): string | undefined =>
    (Array.isArray(given) ? given.join(' ') : given) || undefined;
  const networks = Array.isArray(service.networks) ? [] : Object.values(service.networks);
  const own: Service = {
    name,
    image: service.image ?? '',
    hostname: service.hostname ?? undefined,
    aliases: [name, service.container_name ?? [], ...networks.map((each) => each?.aliases ?? [])].flat(),
    environment: environmentOf(service, folder, scope, attempt),
    ports: service.ports.flatMap((each) =>
      attempt(() => portsOf(each) ?? refuse(file, `has the invalid port ${JSON.stringify(each)}`), []),
    ),
    mounts: mountsOf(service, source, scope),
    entrypoint: line(service.entrypoint),
    command: line(service.command),
    hooks: [
      ...service.post_start.flatMap(({ command }) => line(command) ?? []),
      // Most health checks only read, but some files create their topics there.
      ...[line(service.healthcheck?.test) ?? ''].filter((test) => /--(create|alter|add)\b|\btopic create\b/.test(test)),
    ],
    networkMode: service.network_mode ?? undefined,
    replicas: service.deploy?.replicas ?? service.scale ?? undefined,
    profiles: service.profiles,
    unset: [...scope.unset],
    problems,
  };
  const base = typeof service.extends === 'string' ? { service: service.extends, file: undefined } : service.extends;
  if (base === undefined || base === null) return own;
  const path = base.file ? resolve(folder, base.file) : undefined;
  const ofBase =
    path === undefined ? source : { file: path, folder: dirname(path), document: readDocument(path), variables };
  return merged(readService(base.service, ofBase, [...extending, id]), own);
}

function merged(base: Service | undefined, own: Service): Service {
  if (base === undefined) return own;
  return {
    ...base,
    ...Object.fromEntries(Object.entries(own).filter(([, value]) => typeof value === 'string' && value !== '')),
    aliases: [...base.aliases, ...own.aliases],
    environment: { ...base.environment, ...own.environment },
    ports: [...own.ports, ...base.ports],
    mounts: new Map([...base.mounts, ...own.mounts]),
    hooks: [...base.hooks, ...own.hooks],
    profiles: [...base.profiles, ...own.profiles],
    unset: [...base.unset, ...own.unset],
    problems: [...base.problems, ...own.problems],
  };
}

function environmentOf(
  { env_file: files, environment }: Written,
  folder: string,
  scope: Scope,
  attempt: Attempt,
): Variables {
  const ofFiles = [files].flat().flatMap((each) => {
    const { path, required } = typeof each === 'string' ? { path: each, required: 'true' } : each;
    const file = resolve(folder, path);
    return required === 'false' && !isAccessible(file)
      ? []
      : attempt(() => Object.entries(readEnvFile(readText(file), scope, file)), []);
  });
  const entries = Array.isArray(environment)
    ? environment.map((each) => each.split(/=(.*)/s))
    : Object.entries(environment);
  // A name without a value stands for the variable of the host.
  const own = entries.map(([name = '', value]) => [name, value ?? scope.variables[name]] as const);
  return Object.fromEntries([...ofFiles, ...own.filter(([, value]) => value !== undefined)]);
}

/** Reads `[[host:]published:]target[/protocol]`, with ports or ranges of them, or the long form. Undefined if it is malformed. */
function portsOf(given: Written['ports'][number]): PublishedPort[] | undefined {
  const short =
    typeof given === 'string'
      ? given
      : `${given.host_ip ?? ''}:${given.published ?? ''}:${given.target}/${given.protocol ?? 'tcp'}`;
  const match = /^(?:(?:\[?(.*?)\]?:)?(\d*)(?:-\d+)?:)?(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(short.trim());
  const [, host, published, first, last = first, protocol = 'tcp'] = match ?? [];
  const length = Number(last) - Number(first) + 1;
  if (!(length > 0 && Number(last) <= MAX_PORT && Number(published ?? 0) + length - 1 <= MAX_PORT)) return undefined;
  return Array.from({ length: protocol.toLowerCase() === 'tcp' ? length : 0 }, (_, at) => ({
    target: Number(first) + at,
    port: Number(published) ? Number(published) + at : 0,
    host: host || undefined,
  }));
}

/** The files and folders of this machine, without named volumes. */
function mountsOf(service: Written, { file, folder, document }: Source, scope: Scope): Map<string, string> {
  const mounts = new Map<string, string>();
  const add = (base: string, target: string, path: string): void =>
    void mounts.set(posix.resolve(base, target), resolve(folder, path.replace(/^~(?=\/|$)/, homedir())));
  for (const each of service.volumes) {
    const [, source, target] =
      typeof each === 'string' ? (/^(.+?):(\/[^:]*)/.exec(each) ?? []) : ['', each.source, each.target];
    if (source && target && /^[.~]|[/\\]/.test(source) && !source.endsWith('/docker.sock')) add('/', target, source);
  }
  for (const [kind, base] of [
    ['secrets', '/run/secrets'],
    ['configs', '/'],
  ] as const)
    for (const each of service[kind]) {
      const { source, target } = typeof each === 'string' ? { source: each, target: undefined } : each;
      const path = document[kind][source ?? '']?.file;
      if (source && path) add(base, target ?? source, interpolate(path, scope, file));
    }
  return mounts;
}
