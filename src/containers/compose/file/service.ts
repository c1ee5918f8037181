/** A service after all files are merged: what its container gets. */
import { MAX_PORT } from '../../../base/index.ts';
import { UnusableConfigError } from '../../../broker/index.ts';
import type { ContainerSpec, Mount, PublishedPort } from '../../container/index.ts';
import { refuse, type Variables } from '../../image/index.ts';
import { isAccessible } from '../../../settings/index.ts';
import { commandWords, type Definition } from './definition.ts';
import { readEnvFile, readRawEnvFile, type Scope } from './interpolation.ts';

export interface Service extends ContainerSpec {
  /** The names of the variables that it has only from an `env_file` of several services. */
  readonly sharedVariables: readonly string[];
  /** The commands of `post_start`. */
  readonly hooks: readonly (readonly string[])[];
  /** The services that must start before it, with their conditions. */
  readonly dependencies: ReadonlyMap<string, string | undefined>;
  readonly replicas: string | undefined;
  readonly profiles: readonly string[];
  /** Why parts of it could not be read. */
  readonly problems: readonly string[];
  /** With their values as JSON. */
  readonly unknownKeys: Readonly<Record<string, string>>;
}

export interface Model {
  readonly services: Readonly<Record<string, Definition>>;
  /** @param unset collects the variables that have no value */
  readonly configs: Readonly<Record<string, (unset: Set<string>) => Mount | undefined>>;
  readonly secrets: Model['configs'];
}

/** Returns the fallback if a part of a service cannot be read, and keeps the problem. */
export function attempt<T>(problems: string[], read: () => T, fallback: T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UnusableConfigError)) throw error;
    problems.push(error.message);
    return fallback;
  }
}

/** Throws UnusableConfigError. */
export function servicesOf(
  model: Model,
  variables: Variables,
  readText: (path: string) => string,
  file: string,
): Service[] {
  let portCount = 0;
  const links = Object.values(model.services).flatMap((each) => each.links.map((link) => link.split(':')));
  const envFiles = Map.groupBy(
    Object.values(model.services).flatMap((each) => each.env_file),
    ({ path }) => path,
  );
  return Object.entries(model.services).map(([name, service]) => {
    const problems = [...service.problems];
    const scope = { variables, unset: new Set(service.unset) };
    const ranges = service.ports.flatMap((each) =>
      attempt(problems, () => [portRange(each) ?? refuse(file, `has the invalid port ${JSON.stringify(each)}`)], []),
    );
    const distinct = [...new Map(ranges.map((each) => [JSON.stringify(each), each])).values()];
    for (const { length } of distinct) portCount += length;
    if (portCount > MAX_PORT)
      refuse(file, `publishes more than ${MAX_PORT} ports, which is more than a machine has: see the ports of ${name}`);
    const lenders = service.volumes_from.map((each) => each.replace(/:.*/, ''));
    const mounts = [
      ...lenders.flatMap((each) => model.services[each]?.volumes ?? []),
      ...service.volumes,
      ...(['secrets', 'configs'] as const).flatMap((kind) =>
        Object.entries(service[kind]).map(
          ([target, source]) =>
            [target, attempt(problems, () => model[kind][source]?.(scope.unset), undefined)] as const,
        ),
      ),
    ];
    const implied = [
      ...lenders,
      ...service.links.map((each) => each.replace(/:.*/, '')),
      /^service:(.*)/.exec(service.network_mode ?? '')?.[1] ?? [],
    ];
    const environment = environmentOf(service, scope, readText, problems);
    const ownFiles = service.env_file.filter(({ path }) => envFiles.get(path)?.length === 1);
    const own = environmentOf({ ...service, env_file: ownFiles }, { variables, unset: new Set() }, readText, []);
    return {
      name,
      image: service.image ?? '',
      isBuilt: Boolean(service.build),
      hostname: service.hostname ?? undefined,
      aliases: [
        name,
        service.container_name ?? [],
        ...Object.values(service.networks).map((each) => each?.aliases ?? []),
        ...links.map(([linked, alias]) => (linked === name && alias) || []),
      ].flat(),
      environment,
      sharedVariables: Object.keys(environment).filter((each) => !Object.hasOwn(own, each)),
      ports: distinct.flatMap(({ length, target, port, host }) =>
        Array.from({ length }, (_, at) => ({ target: target + at, port: port && port + at, host })),
      ),
      mounts: new Map([...new Map(mounts)].filter((entry): entry is [string, Mount] => entry[1] !== undefined)),
      program: [service.entrypoint, service.command].flatMap((each) => commandWords(each) ?? []),
      hasEntryPoint: commandWords(service.entrypoint) !== undefined,
      workingFolder: service.working_dir ?? undefined,
      hooks: service.post_start.map(({ command }) => commandWords(command) ?? []),
      healthCheck: healthCheckOf(service),
      dependencies: new Map([
        ...implied.flat().map((each) => [each, undefined] as const),
        ...Object.entries(service.depends_on).map(([each, how]) => [each, how?.condition ?? undefined] as const),
      ]),
      networkMode: service.network_mode ?? undefined,
      replicas: service.deploy?.replicas ?? service.scale ?? undefined,
      profiles: [...new Set(service.profiles)],
      unset: [...scope.unset],
      problems,
      unknownKeys: service.unknownKeys,
    };
  });
}

function healthCheckOf({ healthcheck }: Definition): readonly string[] | undefined {
  const { test, disable } = healthcheck ?? {};
  const [kind = 'NONE', ...words] = typeof test === 'string' ? ['CMD-SHELL', test] : (test ?? []);
  if (kind === 'NONE' || disable === 'true') return undefined;
  return kind === 'CMD' ? words : ['/bin/sh', '-c', ...words];
}

/** A name without a value stands for the variable of the host. It hides that of an `env_file`, even if the host has none. */
function environmentOf(
  service: Definition,
  scope: Scope,
  readText: (path: string) => string,
  problems: string[],
): Variables {
  const defined = (entries: (readonly [string, string | undefined])[]): Variables =>
    Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  const own = Object.entries(service.environment).map(
    ([name, value]) => [name, value ?? scope.variables[name]] as const,
  );
  const inFiles = { ...scope, variables: { ...defined(own), ...scope.variables } };
  let ofFiles: Variables = {};
  for (const { path, required, format } of new Map(service.env_file.map((each) => [each.asWritten, each])).values()) {
    if (required === 'false' && !isAccessible(path)) continue;
    const earlier = ofFiles;
    const read = (): Variables =>
      format === 'raw'
        ? { ...earlier, ...readRawEnvFile(readText(path), inFiles) }
        : readEnvFile(readText(path), inFiles, path, earlier);
    ofFiles = attempt(problems, read, earlier);
  }
  return defined([...new Map([...Object.entries(ofFiles), ...own])]);
}

/** Reads `[[host:]published:]target[/protocol]`, with ports or ranges of them, or the long form. Undefined if it is malformed. */
function portRange(given: Definition['ports'][number]): (PublishedPort & { readonly length: number }) | undefined {
  const short =
    typeof given === 'string'
      ? given
      : `${given.host_ip ?? ''}:${given.published ?? ''}:${given.target}/${given.protocol ?? 'tcp'}`;
  const match = /^(?:(?:\[?(.*?)\]?:)?(\d*)(?:-\d+)?:)?(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(short.trim());
  const [, host, published, first, last = first, protocol = 'tcp'] = match ?? [];
  const length = Number(last) - Number(first) + 1;
  if (!(length > 0 && Number(last) <= MAX_PORT && Number(published ?? 0) + length - 1 <= MAX_PORT)) return undefined;
  return {
    length: protocol.toLowerCase() === 'tcp' ? length : 0,
    target: Number(first),
    port: Number(published ?? 0),
    host: host || undefined,
  };
}
