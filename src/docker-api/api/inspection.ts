/** Containers, images and networks as the Docker Engine API describes them. */
import { hash } from 'node:crypto';
import { isoTime } from '../../base/index.ts';
import type { Image } from '../../containers/image/index.ts';
import { hasLabel, type HostedContainer } from '../hosted/container.ts';
import { exposedPortsOf, wordsOf } from '../hosted/creation.ts';
import { commandOf } from '../hosted/image-files.ts';

/** A library that runs in a container itself connects to the gateway. */
export const GATEWAY = '127.0.0.1';
const NEVER = '0001-01-01T00:00:00Z';
const timeOf = (ms: number | undefined): string => (ms === undefined ? NEVER : isoTime(ms));
const imageId = (image: string): string => `sha256:${hash('sha256', image)}`;

const CONFIG = {
  Hostname: '',
  Domainname: '',
  User: '',
  AttachStdin: false,
  AttachStdout: false,
  AttachStderr: false,
  Tty: false,
  OpenStdin: false,
  StdinOnce: false,
  Env: [],
  Cmd: null,
  Image: '',
  Volumes: null,
  WorkingDir: '',
  Entrypoint: null,
  OnBuild: null,
  Labels: {},
};
const HOST_CONFIG = {
  LogConfig: { Type: 'json-file', Config: {} },
  Privileged: false,
  ReadonlyRootfs: false,
  Memory: 0,
  NanoCpus: 0,
  ShmSize: 0,
  ExtraHosts: null,
};
const ADDRESSES = {
  EndpointID: '',
  Gateway: GATEWAY,
  IPPrefixLen: 24,
  MacAddress: '',
  IPv6Gateway: '',
  GlobalIPv6Address: '',
  GlobalIPv6PrefixLen: 0,
};

const emptyByName = (names: readonly string[]): object => Object.fromEntries(names.map((name) => [name, {}]));

export const imageInspectionOf = (image: string, { ports, entryPoint, command }: Image): object => ({
  Id: imageId(image),
  RepoTags: [image],
  RepoDigests: [],
  Parent: '',
  Comment: 'Ottla',
  Author: '',
  Created: timeOf(0),
  DockerVersion: '',
  Os: 'linux',
  Size: 0,
  VirtualSize: 0,
  Config: {
    ...CONFIG,
    ExposedPorts: emptyByName(ports.map((port) => `${port}/tcp`)),
    Entrypoint: entryPoint ? [entryPoint] : null,
    Cmd: command ?? null,
  },
  Architecture: process.arch === 'x64' ? 'amd64' : process.arch,
  Metadata: { LastTagTime: NEVER },
  GraphDriver: { Name: 'ottla', Data: {} },
  RootFS: { Type: 'layers', Layers: [] },
});

const networksOf = ({ networks, address }: HostedContainer): object =>
  Object.fromEntries(
    [...networks].map(([name, { id, aliases }]) => [
      name,
      {
        IPAMConfig: null,
        Links: null,
        DriverOpts: null,
        Aliases: aliases,
        NetworkID: id,
        ...ADDRESSES,
        IPAddress: address,
      },
    ]),
  );

const mountsOf = ({ service }: HostedContainer): object[] =>
  [...service.mounts].map(([Destination, mount]) => ({
    ...('volume' in mount ? { Type: 'volume', Name: mount.volume } : { Type: 'bind' }),
    Source: 'path' in mount ? mount.path : '',
    Destination,
    Mode: '',
    RW: false,
    Propagation: '',
  }));

const portsOf = ({ isRunning, service }: HostedContainer): HostedContainer['service']['ports'] =>
  isRunning ? service.ports : [];

export function inspectionOf(container: HostedContainer): object {
  const { id, creation, service, status, isRunning } = container;
  const { HostConfig, NetworkingConfig: _, ...config } = creation;
  const [Path, ...Args] = commandOf(service);
  const exposed = exposedPortsOf(creation, service.image);
  const published = Object.entries(Object.groupBy(portsOf(container), ({ target }) => `${target}/tcp`));
  const Ports = Object.fromEntries<object | null>([
    ...(isRunning && service.networkMode !== 'host' ? exposed : []).map((name) => [name, null] as const),
    ...published.map(
      ([name, all = []]) => [name, all.map(({ port }) => ({ HostIp: '127.0.0.1', HostPort: `${port}` }))] as const,
    ),
  ]);
  const words = (given: typeof config.Cmd): string[] | null => (given ? wordsOf(given) : null);
  return {
    Id: id,
    Created: timeOf(container.createdMs),
    Path,
    Args,
    Image: imageId(creation.Image),
    Name: `/${service.name}`,
    State: {
      Status: status,
      Running: isRunning,
      Paused: status === 'paused',
      Restarting: false,
      OOMKilled: false,
      Dead: false,
      Pid: 0,
      ExitCode: container.exitCode,
      Error: '',
      StartedAt: timeOf(container.startedMs),
      FinishedAt: timeOf(container.finishedMs),
      ...(service.healthCheck && status !== 'created' && { Health: container.health }),
    },
    ResolvConfPath: '',
    HostnamePath: '',
    HostsPath: '',
    LogPath: '',
    RestartCount: container.restartCount,
    Driver: 'ottla',
    Platform: 'linux',
    MountLabel: '',
    ProcessLabel: '',
    AppArmorProfile: '',
    ExecIDs: null,
    HostConfig: { ...HOST_CONFIG, ...HostConfig, NetworkMode: HostConfig.NetworkMode || 'bridge' },
    GraphDriver: { Name: 'ottla', Data: {} },
    Mounts: mountsOf(container),
    Config: {
      ...CONFIG,
      ...config,
      Hostname: service.hostname,
      Labels: container.labels,
      Cmd: words(config.Cmd),
      Entrypoint: words(config.Entrypoint),
      ExposedPorts: emptyByName(exposed),
    },
    NetworkSettings: {
      Bridge: '',
      SandboxID: '',
      SandboxKey: '',
      HairpinMode: false,
      SecondaryIPAddresses: null,
      SecondaryIPv6Addresses: null,
      LinkLocalIPv6Address: '',
      LinkLocalIPv6PrefixLen: 0,
      ...ADDRESSES,
      IPAddress: container.address,
      Ports,
      Networks: networksOf(container),
    },
  };
}

/** An entry of `GET /containers/json`. */
export function listEntryOf(container: HostedContainer): object {
  const { id, service, status, exitCode, creation } = container;
  return {
    Id: id,
    Names: [`/${service.name}`],
    Image: creation.Image,
    ImageID: imageId(creation.Image),
    Command: commandOf(service).join(' '),
    Created: Math.floor(container.createdMs / 1_000),
    Ports: portsOf(container).map(({ target, port }) => ({
      IP: '127.0.0.1',
      PrivatePort: target,
      PublicPort: port,
      Type: 'tcp',
    })),
    Labels: container.labels,
    State: status,
    HostConfig: { NetworkMode: creation.HostConfig.NetworkMode || 'bridge' },
    Status: { created: 'Created', running: 'Up', paused: 'Up (Paused)', exited: `Exited (${exitCode})` }[status],
    NetworkSettings: { Networks: networksOf(container) },
    Mounts: mountsOf(container),
  };
}

/** A name is a regular expression in Docker. Libraries use only its anchors. */
export const matchesName = (name: string, wanted: string): boolean =>
  [`^${name}$`, `^/${name}$`].some((each) => each.includes(wanted.replaceAll('\\', '')));

export const filtersOf = (container: HostedContainer): Record<string, (wanted: string) => boolean> => ({
  id: (wanted) => container.id.startsWith(wanted),
  name: (wanted) => matchesName(container.service.name, wanted),
  label: (wanted) => hasLabel(container.labels, wanted),
  status: (wanted) => container.status === wanted,
  ancestor: (wanted) => [wanted, `${wanted}:latest`].includes(container.creation.Image),
  network: (wanted) => [...container.networks].some(([name, { id }]) => wanted === name || wanted === id),
});
