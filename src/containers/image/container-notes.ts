/** Warnings of configs with which a node looks healthy in a container, but cannot be reached or loses its data. */
import { resolve } from 'node:path';
import { isLoopback } from '../../base/index.ts';
import type { StartSettings } from '../../settings/index.ts';
import { DATA, isIn } from './default-folder.ts';
import type { Container } from './variables.ts';

/** Where users mount volumes for data. */
const FOR_DATA =
  /^\/(data|tmp|(tmp|kafka)\/(kafka|kraft-combined)-logs[^/]*|bitnami|(var\/lib\/|bitnami\/)?kafka(\/data)?|opt\/kafka\/data)$/;

/** @param isChosen whether a flag or a variable of the user names the data folder */
export const containerNotes = (
  settings: StartSettings,
  container: Container,
  isInMemory: boolean,
  isChosen: boolean,
): string[] => [
  ...loopbackNotes(settings),
  ...voterPortNotes(settings),
  ...(isInMemory ? [] : nodeFolderNotes(settings, container, isChosen)),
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

function nodeFolderNotes({ config }: StartSettings, container: Container, isChosen: boolean): string[] {
  const ofLogs = config.get('process.roles').includes('broker') ? config.get('log.dirs') : [];
  const folders = [...new Set([...ofLogs, config.get('metadata.log.dir')].map((folder) => resolve(folder)))];
  return folderNotes(folders, container, isChosen, config.get('log.dirs'));
}

/**
 * @param folders the absolute paths of the data of a node, or of a cluster
 * @param named folders that the configs name, even if the node does not use them
 */
export function folderNotes(
  folders: readonly string[],
  container: Container,
  isChosen: boolean,
  named: readonly string[] = [],
): string[] {
  const mounts = container.mounts();
  const isUsed = (mount: string): boolean => folders.some((folder) => isIn(folder, mount));
  const where = `the data is in ${folders.join(',')}`;
  const besideData = mounts.includes(DATA) && !isUsed(DATA) ? `, so the volume ${DATA} is not used` : '';
  const lost = folders.filter((folder) => !mounts.some((mount) => isIn(folder, mount)));
  const volumes = mounts.filter((mount) => FOR_DATA.test(mount));
  const hidden = [...new Set(volumes.flatMap((volume) => foldersWithData(volume, container)))].filter(
    (folder) => !folders.includes(folder) && !named.includes(folder),
  );
  // A container cannot tell whether /data is an anonymous volume.
  const unused = !isChosen && folders.includes(DATA) ? volumes.filter((volume) => !isUsed(volume)) : [];
  return [
    ...lost.map(
      (folder) =>
        `no volume holds ${folder}${besideData}, and the data is deleted with the container: ` +
        'mount a volume there, or choose a folder on one',
    ),
    ...hidden.map(
      (folder) =>
        `${where}, so ${folder} is not used, although it has the data of a broker: set KAFKA_LOG_DIRS=${folder} to use that`,
    ),
    ...unused.map(
      (volume) =>
        `${where}, so the volume ${volume} is not used: set KAFKA_LOG_DIRS to a folder there, or to ${DATA} if you keep that volume`,
    ),
  ];
}

function foldersWithData(folder: string, container: Container, depth = 2): string[] {
  // The folder of `--brokers` counts as one.
  if (['controller', 'broker1'].every((node) => container.list(`${folder}/${node}`).length > 0)) return [folder];
  const own = container.hasFile(`${folder}/meta.properties`) ? [folder] : [];
  // A data folder can have thousands of partitions.
  const isPartition = (name: string): boolean => own.length > 0 && /(?<!^kafka-logs.*)-\d+$/.test(name);
  const names = depth === 0 ? [] : container.list(folder).filter((name) => !isPartition(name));
  return [...own, ...names.flatMap((name) => foldersWithData(`${folder}/${name}`, container, depth - 1))];
}

/** Reading such a file could move the data folder of an existing container, so it is only named. */
export const unreadFileNotes = (container: Container, read: readonly unknown[]): string[] =>
  ['/etc/kafka/docker/server.properties', '/opt/bitnami/kafka/config/kraft/server.properties']
    .filter((path) => container.hasFile(path) && !read.includes(path))
    .map((path) => `${path} is not read: mount it as /mnt/shared/config/server.properties`);
