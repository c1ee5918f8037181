/** The files that a container has from its image, and the command that it runs by default. */
import { fileURLToPath } from 'node:url';
import { diskFileSystem } from '../../base/index.ts';
import { mainCommand, type ContainerSpec, type Mount } from '../../containers/container/index.ts';
import { imageOf, type Role } from '../../containers/image/index.ts';

const CONFLUENT = '/etc/confluent/docker';
const CONFIG_FOLDERS = ['/opt/kafka/config', '/etc/kafka'].flatMap((folder) => [folder, `${folder}/kraft`]);

/** The build copies these from the folder `docker`. */
const ofImage = (path: string): Mount => ({
  content: diskFileSystem.readFile(fileURLToPath(new URL(`../image/${path}`, import.meta.url))),
});

export const imageFiles = (role: Role): [string, Mount][] =>
  role === 'redpanda'
    ? [
        ['/entrypoint.sh', { content: '#!/bin/bash\nexec rpk $@\n' }],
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

/** As Docker joins the command of a container with that of its image. */
export function commandOf(service: ContainerSpec): readonly string[] {
  const words = mainCommand(
    service,
    service.program.length > 0 ? service.program : (imageOf(service.image).command ?? []),
  );
  return words.length > 0 ? words : ['ottla', 'start'];
}
