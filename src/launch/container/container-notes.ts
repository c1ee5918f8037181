/** Warnings of configs with which a node looks healthy in a container, but cannot be reached or loses its data. */
import { resolve } from 'node:path';
import type { StartSettings } from '../plan/start-settings.ts';
import type { Container } from './variables.ts';

/** The volume of the image. */
const DATA = '/data';

export const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|::1)$/i.test(host);

export const containerNotes = (settings: StartSettings, container: Container, isInMemory: boolean): string[] => [
  ...loopbackNotes(settings),
  ...voterPortNotes(settings),
  ...(isInMemory ? [] : folderNotes(settings, container)),
];

/** Brokers may use a listener on localhost among themselves, if clients have another one. */
function loopbackNotes({ config, listeners }: StartSettings): string[] {
  const isOpen = listeners.some(({ host }) => !isLoopback(host));
  const ofBrokers = config.get('inter.broker.listener.name')?.toUpperCase();
  return listeners
    .filter(({ name, host }) => isLoopback(host) && !(isOpen && name === ofBrokers))
    .map(
      ({ name, host, port }) =>
        `listener ${name} listens on ${host}, which published ports and other containers do not reach: ` +
        `write ${name}://:${port} in KAFKA_LISTENERS, unless this container uses the network of the host`,
    );
}

/** A quorum of Apache Kafka runs without a voter that has the wrong port, but Ottla's voters wait for it. */
function voterPortNotes({ config, voter }: StartSettings): string[] {
  const self = voter?.voters.find(({ id }) => id === config.get('node.id'));
  const [first] = voter?.controllerListeners ?? [];
  if (self === undefined || first === undefined) return [];
  if (voter?.controllerListeners.some(({ port }) => port === self.port)) return [];
  return [
    `the other voters look for this node on port ${self.port}, but listener ${first.name} has port ${first.port}: ` +
      `give it port ${self.port} in KAFKA_LISTENERS, unless it is published as that port`,
  ];
}

function folderNotes({ config }: StartSettings, container: Container): string[] {
  const mounts = container.mounts();
  const isIn = (folder: string, mount: string): boolean => `${resolve(folder)}/`.startsWith(`${mount}/`);
  const folders = config.get('log.dirs');
  if (!mounts.includes(DATA) || folders.some((folder) => isIn(folder, DATA))) return [];
  const unused = `log.dirs is ${folders.join(',')}, so the volume ${DATA} is not used`;
  if (container.hasFile(`${DATA}/meta.properties`))
    return [`${unused}, although it has the data of a broker: set KAFKA_LOG_DIRS=${DATA} to use that`];
  if (folders.every((folder) => mounts.some((mount) => isIn(folder, mount)))) return [];
  return [`${unused}, and the data is deleted with the container: set KAFKA_LOG_DIRS=${DATA}, or mount a volume there`];
}
