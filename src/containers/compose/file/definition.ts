/** A service as one file writes it, and how the Compose Specification merges two of them. */
import { homedir } from 'node:os';
import { posix, resolve } from 'node:path';
import * as v from 'valibot';
import { check, type Schema } from '../../../input/index.ts';
import type { Mount } from '../../container/index.ts';
import { refuse } from '../../image/index.ts';

export const TAGS = ['!reset', '!override'];
export type Path = readonly string[];

const text = v.nullish(v.string());
const listOf = <S extends v.GenericSchema>(item: S) => v.nullish(v.array(item), []);
const words = v.nullish(v.union([v.string(), v.array(v.string())]));
const mounted = listOf(v.union([v.string(), v.object({ type: text, source: text, target: text })]));
const envFile = v.union([v.string(), v.object({ path: v.string(), required: text, format: text })]);
const listOrMap = <S extends v.GenericSchema>(item: S) =>
  v.nullish(v.union([v.array(v.string()), v.record(v.string(), v.nullable(item))]), []);

/** Numbers and booleans arrive as text. */
export const SERVICE = v.object({
  image: text,
  build: v.optional(v.unknown()),
  hostname: text,
  container_name: text,
  working_dir: text,
  networks: listOrMap(v.object({ aliases: listOf(v.string()) })),
  network_mode: text,
  depends_on: listOrMap(v.object({ condition: text })),
  links: listOf(v.string()),
  environment: listOrMap(v.string()),
  env_file: v.nullish(v.union([v.string(), v.array(envFile)]), []),
  ports: listOf(
    v.union([v.string(), v.object({ target: v.string(), published: text, host_ip: text, protocol: text })]),
  ),
  volumes: mounted,
  volumes_from: listOf(v.string()),
  secrets: mounted,
  configs: mounted,
  entrypoint: words,
  command: words,
  post_start: listOf(v.object({ command: words })),
  healthcheck: v.nullish(v.object({ test: words, disable: text })),
  profiles: listOf(v.string()),
  scale: text,
  deploy: v.nullish(v.object({ replicas: text })),
  extends: v.nullish(v.union([v.string(), v.object({ service: v.string(), file: text })])),
});
type Written = v.InferOutput<typeof SERVICE>;

/** The other keys of a service in the Compose Specification. They concern only its container. */
const WITHOUT_EFFECT = new Set(
  `annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period
  cpu_rt_runtime cpu_shares cpus cpuset credential_spec develop device_cgroup_rules devices dns dns_opt dns_search domainname expose
  external_links extra_hosts gpus group_add init ipc isolation label_file labels logging mac_address mem_limit mem_reservation
  mem_swappiness memswap_limit oom_kill_disable oom_score_adj pid pids_limit platform pre_stop privileged pull_policy read_only restart
  runtime security_opt shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user
  userns_mode uts`.split(/\s+/),
);

/** The keys of a service that Ottla does not know, with their values as JSON. */
export const unknownKeysOf = (service: object): Record<string, string> =>
  Object.fromEntries(
    Object.entries(service)
      .filter(([key]) => !Object.hasOwn(SERVICE.entries, key) && !WITHOUT_EFFECT.has(key) && !key.startsWith('x-'))
      .map(([key, value]) => [key, JSON.stringify(value)]),
  );

const sources = v.nullish(
  v.record(v.string(), v.nullable(v.object({ file: text, content: text, environment: text }))),
  {},
);
const paths = v.union([v.string(), v.array(v.string())]);
export const FILE = v.looseObject({
  name: text,
  services: v.nullish(v.record(v.string(), v.unknown())),
  include: listOf(
    v.union([v.string(), v.object({ path: paths, env_file: v.nullish(paths), project_directory: text })]),
  ),
  secrets: sources,
  configs: sources,
});

/** @param at the path of the value in the file */
export const checked = <T>(schema: Schema<T>, value: unknown, file: string, at: Path = []): T =>
  check(schema, value, 'the file', { at, fail: (text) => refuse(file, `cannot be read as a compose file: ${text}`) });

/** A path on this machine, the name of a volume, or the text of a config or secret. */
export const pathIn = (folder: string, path: string): string => resolve(folder, path.replace(/^~(?=\/|$)/, homedir()));

/** Has absolute paths, and maps in place of the lists whose entries replace each other. */
export function definitionOf(service: Written, folder: string) {
  const byName = <T>(given: string[] | Record<string, T | null>): Record<string, T | null> =>
    Array.isArray(given) ? Object.fromEntries(given.map((name) => [name, null])) : given;
  const byTarget = (base: string, given: Written['secrets']): Record<string, string> =>
    Object.fromEntries(
      given
        .map((each) => (typeof each === 'string' ? { source: each, target: each } : each))
        .map(({ source, target }) => [posix.resolve(base, target ?? source ?? ''), source ?? '']),
    );
  const { environment } = service;
  const assignments = (list: readonly string[]) =>
    list.map((each) => each.split(/=(.*)/s)).map(([name = '', value]) => [name, value ?? null] as const);
  return {
    ...service,
    environment: Array.isArray(environment) ? Object.fromEntries(assignments(environment)) : environment,
    networks: byName(service.networks),
    depends_on: byName(service.depends_on),
    env_file: [service.env_file]
      .flat()
      .map((each) => (typeof each === 'string' ? { path: each, required: null, format: null } : each))
      .map((each) => ({ ...each, path: pathIn(folder, each.path), asWritten: `${folder} ${each.path}` })),
    volumes: service.volumes.map((each) => volumeOf(each, folder)),
    secrets: byTarget('/run/secrets', service.secrets),
    configs: byTarget('/', service.configs),
    unset: [] as string[],
    problems: [] as string[],
    unknownKeys: {} as Record<string, string>,
  };
}
export type Definition = ReturnType<typeof definitionOf>;

/** The path in the container, and what is there. A volume without a name has an empty one. */
function volumeOf(given: Written['volumes'][number], folder: string): readonly [string, Mount | undefined] {
  const [, first, second = given] = typeof given === 'string' ? (/^(.+?):(\/[^:]*)/.exec(given) ?? []) : [];
  const { type, source, target } = typeof second === 'string' ? { type: null, source: first, target: second } : second;
  const isBound = type ? type === 'bind' : /^[.~]|[/\\]/.test(source ?? '');
  const mount = isBound ? { path: pathIn(folder, source ?? '') } : { volume: source ?? '' };
  const isData = (isBound || (type ?? 'volume') === 'volume') && source?.endsWith('/docker.sock') !== true;
  return [posix.resolve('/', target ?? ''), isData ? mount : undefined];
}

const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Removes the tags. `cleared` gets their paths, at which the values of earlier files do not count. */
export function withoutTags(value: unknown, cleared: Path[], path: Path = []): unknown {
  if (Array.isArray(value))
    return value.map((each) => withoutTags(each, [], path)).filter((each) => each !== undefined);
  if (!isMap(value)) return value;
  if (TAGS.some((tag) => tag in value)) {
    cleared.push(path);
    return withoutTags(value['!override'], cleared, path);
  }
  const entries = Object.entries(value).map(([key, each]) => [key, withoutTags(each, cleared, [...path, key])]);
  return Object.fromEntries(entries.filter(([, each]) => each !== undefined));
}

export function without<T>(value: T, [key = '', ...rest]: Path): T {
  if (!isMap(value) || !Object.hasOwn(value, key)) return value;
  const { [key]: inner, ...others } = value;
  return (rest.length === 0 ? others : { ...value, [key]: without(inner, rest) }) as T;
}

/** Maps are merged, and lists get the entries that they lack. A command replaces the earlier one, and so does a variable without a value. */
export function merged<T>(base: T | undefined, own: T, [key = '', parent]: Path = []): T {
  const isReplaced = ['command', 'entrypoint', 'test'].includes(key) || parent === 'environment';
  // A file that several others include gives the same object each time.
  if (own === base) return own;
  if (own === undefined || (own === null && !isReplaced)) return base ?? own;
  if (Array.isArray(base) && Array.isArray(own) && !isReplaced) {
    const earlier = new Set(key === 'volumes' ? [] : base.map((each) => JSON.stringify(each)));
    return base.concat(own.filter((each) => !earlier.has(JSON.stringify(each)))) as T;
  }
  if (!isMap(base) || !isMap(own)) return own;
  const entries = Object.entries(own).map(([name, value]) => [name, merged(base[name], value, [name, key])] as const);
  return { ...base, ...Object.fromEntries(entries) };
}

/** Splits a command that is written as one text, as Compose does: no shell reads it, and it ends at a sign such as `;`. */
export function commandWords(command: Written['command']): readonly string[] | undefined {
  if (typeof command !== 'string') return command ?? undefined;
  const found: string[] = [];
  for (const [word] of command.matchAll(/(?:\\[^]|"(?:\\[^]|[^"\\])*"|'[^']*'|\$\([^)]*\)|[^\s;&|<>])+|\S/g)) {
    if (/^[;&|<>]/.test(word)) break;
    const unescaped = (part: string): string =>
      part.replace(/\\([^])/g, (_, sign: string) => (sign === 'n' ? '\n' : sign === 't' ? '\t' : sign));
    found.push(
      word.replace(
        /'([^']*)'|"((?:\\[^]|[^"\\])*)"|\\[^]/g,
        (part, literal?: string, quoted?: string) => literal ?? unescaped(quoted ?? part),
      ),
    );
  }
  return found;
}
