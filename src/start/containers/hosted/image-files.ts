/** The files that a container has from its image, and the command that it runs by default. */
import { fileURLToPath } from 'node:url';
import { diskFileSystem } from '../../../base/index.ts';
import { mainCommand, type Mount, type Service } from '../../compose/index.ts';

export type HostedRole = 'kafka' | 'redpanda' | 'registry' | 'zookeeper' | 'ryuk';

const CONFLUENT = '/etc/confluent/docker';
const CONFIG_FOLDERS = ['/opt/kafka/config', '/etc/kafka'].flatMap((folder) => [folder, `${folder}/kraft`]);

/** The build copies these from the folder `docker`. */
const ofImage = (path: string): Mount => ({
  content: diskFileSystem.readFile(fileURLToPath(new URL(`../image/${path}`, import.meta.url))),
});

export const imageFiles = (role: HostedRole): [string, Mount][] =>
  role === 'redpanda'
    ? [
        ['/entrypoint.sh', { content: '#!/bin/bash\nexec rpk "$@"\n' }],
        ['/etc/redpanda/redpanda.yaml', { content: '\n' }],
        ['/var/lib/redpanda/data', { volume: '' }],
      ]
    : [
        ...['bash-config', 'configure', 'ensure', 'launch', 'run'].map((name): [string, Mount] => [
          `${CONFLUENT}/${name}`,
          ofImage(`confluent/${name}`),
        ]),
        ...CONFIG_FOLDERS.map((folder): [string, Mount] => [
          `${folder}/server.properties`,
          ofImage('server.properties'),
        ]),
      ];

export function commandOf(service: Service, role: HostedRole): readonly string[] {
  const words = mainCommand(service);
  if (words.length > 0) return words;
  return role !== 'ryuk' && service.image.includes('confluentinc') ? [`${CONFLUENT}/run`] : ['ottla', 'start'];
}
