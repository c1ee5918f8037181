/** Where `ottla start` keeps the data that Docker would keep in containers and volumes. */
import { basename, join } from 'node:path';
import { diskFileSystem } from '../../base/index.ts';
import { identityOf } from '../../storage/index.ts';
import type { PlannedCluster } from '../container/index.ts';
import { thisContainer } from '../image/index.ts';
import { CONTROLLER_ID, isAccessible, serviceFolder, serviceFoldersIn } from '../../settings/index.ts';
import type { Project } from './file/compose-file.ts';

type StoredBroker = Omit<PlannedCluster['brokers'][number], 'configs'>;

/** In the folder of the compose file. */
const VOLUMES_FOLDER = 'ottla-volumes';

/**
 * The folder of a cluster is named after its volume. Without a volume, it is named after its brokers, so that other brokers begin with empty
 * data, as their containers would. A mounted folder of the host is not used, because it may have Apache Kafka's data.
 */
export function volumeFolderOf(brokers: readonly StoredBroker[], { name, isNamed, folder }: Project): string {
  const root = join(folder, VOLUMES_FOLDER);
  const existing = thisContainer({}).list(root);
  const prefix = isNamed ? `${name}.` : '';
  const volumes = brokers.flatMap(({ service, mount }) =>
    mount === undefined || 'content' in mount ? [] : basename(('volume' in mount && mount.volume) || service),
  );
  const ids = brokers.map(({ service, nodeId }) => `${service}.${nodeId}`).sort();
  const names = (volumes.length === 0 ? [`containers.${ids.join('.')}`] : volumes.map((each) => `volume.${each}`)).map(
    (each) => prefix + each,
  );
  // Release 0.6 wrote PROJECT_VOLUME, where the project may have had another name.
  const earlier = volumes.flatMap((volume) => {
    const found = existing.filter((each) => each.endsWith(`_${volume}`) && !/(^|\.)(volume|containers)\./.test(each));
    return [`${name}_${volume}`, ...(found.length === 1 && !isNamed ? found : [])];
  });
  return join(root, [...names, ...earlier].find((each) => existing.includes(each)) ?? names[0] ?? '');
}

/**
 * The folders of the brokers, and then that of the controller.
 * @param isShared whether other clusters have their data there too. If not, a renamed service finds its data by its id
 */
export function nodeFolders(folder: string, brokers: readonly StoredBroker[], isShared: boolean): string[] {
  const nodes = [...brokers, { service: `${brokers[0]?.service}.controller`, nodeId: CONTROLLER_ID }];
  const stored = isShared ? [] : serviceFoldersIn(diskFileSystem, folder).map((name) => join(folder, name));
  return nodes.map(({ service, nodeId }) => {
    const own = join(folder, serviceFolder(service));
    const found = stored.find((each) => identityOf(diskFileSystem, each)?.nodeId === nodeId);
    return found ?? (stored.length === 1 && brokers.length === 1 && !isAccessible(own) ? (stored[0] ?? own) : own);
  });
}
