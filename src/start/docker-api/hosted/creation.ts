/** The body of `POST /containers/create`, and the container that it describes. */
import * as v from 'valibot';
import { MAX_PORT } from '../../../base/index.ts';
import type { ContainerSpec, Mount, PublishedPort } from '../../container/index.ts';
import { DockerError } from './docker-error.ts';

const text = v.nullish(v.string(), '');
const texts = v.nullish(v.array(v.string()), []);
const flag = v.nullish(v.boolean(), false);
const nanoseconds = v.nullish(v.number(), 0);
const mapOf = <Value extends v.GenericSchema>(value: Value) => v.nullish(v.record(v.string(), value), {});
const words = v.nullish(v.union([v.array(v.string()), v.string()]));

export const ENDPOINT = v.nullish(v.object({ Aliases: texts }), {});
export const CREATION = v.looseObject({
  ...{ Image: text, Hostname: text, WorkingDir: text, Env: texts, Cmd: words, Entrypoint: words, Tty: flag },
  ...{ Labels: mapOf(v.string()), ExposedPorts: mapOf(v.unknown()) },
  Healthcheck: v.nullish(
    v.object({
      Test: texts,
      Interval: nanoseconds,
      Timeout: nanoseconds,
      StartPeriod: nanoseconds,
      Retries: nanoseconds,
    }),
  ),
  HostConfig: v.nullish(
    v.looseObject({
      ...{ NetworkMode: text, Binds: texts, Links: texts, VolumesFrom: texts, AutoRemove: flag, PublishAllPorts: flag },
      PortBindings: mapOf(v.nullish(v.array(v.object({ HostIp: text, HostPort: text })), [])),
      Mounts: v.nullish(v.array(v.looseObject({ Type: text, Source: text, Target: text })), []),
    }),
    {},
  ),
  NetworkingConfig: v.nullish(v.object({ EndpointsConfig: mapOf(ENDPOINT) }), {}),
});
export type Creation = v.InferOutput<typeof CREATION>;

export const variablesOf = (entries: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    entries.filter((each) => each.includes('=')).map((each) => each.split(/=(.*)/s, 2) as [string, string]),
  );

export const wordsOf = (given: Creation['Cmd']): string[] => [given ?? []].flat();

function portsOf({ ExposedPorts, HostConfig: { PortBindings, PublishAllPorts } }: Creation): PublishedPort[] {
  const names = new Set(Object.keys({ ...(PublishAllPorts && ExposedPorts), ...PortBindings }));
  return [...names].flatMap((name) => {
    const bindings = PortBindings[name] ?? [];
    const target = Number(name.replace(/\/tcp$/, ''));
    // A client may name one port for IPv4 and for IPv6.
    const ports = [...new Set(bindings.length === 0 ? [0] : bindings.map(({ HostPort }) => Number(HostPort)))];
    if (![target, ...ports].every((each) => Number.isInteger(each) && each >= 0 && each <= MAX_PORT))
      throw new DockerError(501, `Ottla publishes only single ports for TCP, not ${name}`);
    return ports.map((port) => ({ target, port, host: undefined }));
  });
}

function mountsOf({ HostConfig: { Binds, Mounts } }: Creation): Map<string, Mount> {
  const bound = Binds.map((each) => {
    const [, Source = '', Target = each] = /^(.+?):(\/[^:]*)/.exec(each) ?? [];
    return { Type: /[/\\]/.test(Source) ? 'bind' : 'volume', Source, Target };
  });
  const named = [...bound, ...Mounts].filter(({ Source }) => Source !== '');
  return new Map(
    named.map(({ Type, Source, Target }) => [
      Target.replace(/\/+$/, ''),
      Type === 'bind' ? { path: Source } : { volume: Source },
    ]),
  );
}

/** Throws DockerError. */
export function specOf(creation: Creation, id: string, name: string): ContainerSpec {
  const { Image: image, Hostname, Env, Entrypoint, Cmd, WorkingDir, Healthcheck, HostConfig } = creation;
  if (HostConfig.VolumesFrom.length > 0 || /^(container:|none$)/.test(HostConfig.NetworkMode))
    throw new DockerError(501, `Ottla cannot give ${image} VolumesFrom, or the NetworkMode none or container`);
  const [kind = 'NONE', ...check] = Healthcheck?.Test ?? [];
  return {
    ...{ name, image, hostname: Hostname || id.slice(0, 12), environment: variablesOf(Env) },
    ...{ ports: portsOf(creation), mounts: mountsOf(creation), workingFolder: WorkingDir || undefined },
    program: [...wordsOf(Entrypoint).filter(Boolean), ...wordsOf(Cmd)],
    hasEntryPoint: wordsOf(Entrypoint).length > 0,
    healthCheck: kind === 'NONE' ? undefined : kind === 'CMD' ? check : ['/bin/sh', '-c', ...check],
    networkMode: HostConfig.NetworkMode === 'host' ? 'host' : undefined,
    aliases: [],
  };
}
