/** The body of `POST /containers/create`, and the container that it describes. */
import * as v from 'valibot';
import { MAX_PORT } from '../../base/index.ts';
import type { ContainerSpec, Mount, PublishedPort } from '../../containers/container/index.ts';
import { imageOf } from '../../containers/image/index.ts';
import { DockerError } from './docker-error.ts';

const text = v.nullish(v.string(), '');
const texts = v.nullish(v.array(v.string()), []);
const flag = v.nullish(v.boolean(), false);
const nanoseconds = v.nullish(v.number(), 0);
const mapOf = <Value extends v.GenericSchema>(value: Value) => v.nullish(v.record(v.string(), value), {});
const words = v.nullish(v.union([v.array(v.string()), v.string()]));

export const ENDPOINT = v.nullish(v.object({ Aliases: texts }), {});
export const CREATION = v.looseObject({
  Image: text,
  Hostname: text,
  WorkingDir: text,
  Env: texts,
  Cmd: words,
  Entrypoint: words,
  Tty: flag,
  Labels: mapOf(v.string()),
  ExposedPorts: mapOf(v.unknown()),
  StopSignal: text,
  StopTimeout: v.nullish(v.number()),
  Shell: texts,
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
      NetworkMode: text,
      Binds: texts,
      Links: texts,
      ExtraHosts: texts,
      AutoRemove: flag,
      PublishAllPorts: flag,
      RestartPolicy: v.nullish(v.object({ Name: text, MaximumRetryCount: v.nullish(v.number(), 0) }), {}),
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

/** Such as `9092/tcp`, which a client may write without its protocol. */
const portName = (name: string): string => name.toLowerCase().replace(/^\d+$/, '$&/tcp');

/** With those of the image. */
export const exposedPortsOf = ({ ExposedPorts }: Creation, image: string): string[] => [
  ...new Set([...Object.keys(ExposedPorts), ...imageOf(image).ports.map(String)].map(portName)),
];

function portsOf(creation: Creation, image: string): PublishedPort[] {
  const { PortBindings, PublishAllPorts, NetworkMode } = creation.HostConfig;
  const bound = Map.groupBy(Object.entries(PortBindings), ([name]) => portName(name));
  const names = new Set([...bound.keys(), ...(PublishAllPorts ? exposedPortsOf(creation, image) : [])]);
  return [...(NetworkMode === 'host' ? [] : names)].flatMap((name) => {
    const texts = (bound.get(name) ?? []).flatMap(([, bindings]) => bindings.map(({ HostPort }) => HostPort));
    // A client may name one port for IPv4 and for IPv6.
    const numbers = [name, ...new Set(texts.length === 0 ? [''] : texts)].map((each) =>
      Number(each.replace(/\/tcp$/, '')),
    );
    const [target = 0, ...ports] = numbers;
    if (/\/(udp|sctp)$/.test(name) || texts.some((each) => /^\d+-\d+$/.test(each)))
      throw new DockerError(501, `Ottla publishes only single ports for TCP, not ${[name, ...texts].join(' on ')}`);
    if (!numbers.every((each) => Number.isInteger(each) && each >= 0 && each <= MAX_PORT))
      throw new DockerError(400, `invalid port specification: ${[name, ...texts].join(' on ')}`);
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

/** Throws DockerError. @param image the known image that it counts as */
export function specOf(creation: Creation, id: string, name: string, image: string): ContainerSpec {
  const { Hostname, Env, Entrypoint, Cmd, WorkingDir, Healthcheck, Shell, HostConfig } = creation;
  const [kind = 'NONE', ...check] = Healthcheck?.Test ?? [];
  return {
    name,
    image,
    hostname: Hostname || id.slice(0, 12),
    environment: variablesOf(Env),
    ports: portsOf(creation, image),
    mounts: mountsOf(creation),
    workingFolder: WorkingDir || undefined,
    program: [...wordsOf(Entrypoint).filter(Boolean), ...wordsOf(Cmd)],
    hasEntryPoint: wordsOf(Entrypoint).length > 0,
    healthCheck:
      kind === 'NONE'
        ? undefined
        : kind === 'CMD'
          ? check
          : [...(Shell.length > 0 ? Shell : ['/bin/sh', '-c']), ...check],
    networkMode: HostConfig.NetworkMode === 'host' ? 'host' : undefined,
    aliases: [],
  };
}
