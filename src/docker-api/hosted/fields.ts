/** What each field of `POST /containers/create` means here. The compat suite `containers` holds the table against the definition of the API. */
import { dockerAdvice } from '../../containers/image/index.ts';
import type { Creation } from './creation.ts';
import { DockerError } from './docker-error.ts';

const names = (text: string): string[] => text.trim().split(/\s+/);

/** Those of the container and of its `HostConfig`. As Docker does, Ottla ignores a field that the definition lacks. */
export const FIELDS = {
  honoured: names(`
    Hostname ExposedPorts Tty Env Cmd Healthcheck Image WorkingDir Entrypoint Labels StopSignal StopTimeout Shell
    HostConfig NetworkingConfig Binds NetworkMode PortBindings RestartPolicy AutoRemove Mounts ExtraHosts Links PublishAllPorts`),
  /** A broker here is no process of its own, and has all its files in memory. */
  withoutMeaning: names(`
    Domainname User AttachStdin AttachStdout AttachStderr OpenStdin StdinOnce ArgsEscaped Volumes MacAddress OnBuild
    CpuShares Memory CgroupParent BlkioWeight BlkioWeightDevice CpuPeriod CpuQuota CpuRealtimePeriod CpuRealtimeRuntime CpusetCpus
    CpusetMems Devices DeviceCgroupRules DeviceRequests KernelMemoryTCP MemoryReservation MemorySwap MemorySwappiness NanoCpus
    OomKillDisable Init PidsLimit Ulimits CpuCount CpuPercent ContainerIDFile LogConfig VolumeDriver ConsoleSize Annotations CapAdd
    CapDrop CgroupnsMode Dns DnsOptions DnsSearch GroupAdd IpcMode Cgroup OomScoreAdj PidMode Privileged ReadonlyRootfs SecurityOpt
    StorageOpt Tmpfs UTSMode UsernsMode ShmSize Sysctls Runtime Isolation MaskedPaths ReadonlyPaths`),
  /** A test sets these to cut a broker off, to slow its disk, or to share files. */
  refused: names(`
    NetworkDisabled VolumesFrom BlkioDeviceReadBps BlkioDeviceWriteBps BlkioDeviceReadIOps BlkioDeviceWriteIOps IOMaximumIOps
    IOMaximumBandwidth`),
};

/** Clients send the empty value of each field. Throws DockerError. */
export function refuseFields(creation: Creation): void {
  const { Image, HostConfig } = creation;
  const given: Readonly<Record<string, unknown>> = { ...creation, ...HostConfig };
  const refused = [
    ...FIELDS.refused.filter((name) => [given[name]].flat().some(Boolean)),
    ...(HostConfig.NetworkMode.match(/^(container:|none$)/g) ?? []).map((mode) => `the NetworkMode ${mode}`),
    ...HostConfig.Mounts.filter(({ Type }) => !/^(bind|volume|tmpfs)$/.test(Type)).map(
      ({ Type }) => `a mount of the type '${Type}'`,
    ),
  ];
  if (refused.length > 0)
    throw new DockerError(501, `Ottla cannot give ${Image} ${refused.join(', ')}. ${dockerAdvice(Image)}`);
}
