import { readAuthorizerSettings } from '../security/authorization/index.ts';
import { holdProcess } from '../base/index.ts';
import { agreedVoters, emptyImage, hasCandidateFolder, hasQuorumState, metadataEndOffset } from '../metadata/index.ts';
import { etcdRoutes } from '../server/index.ts';
import type { Environment } from './broker.ts';
import { etcdFolderOf } from './controller-store.ts';
import { openSecurity } from './security.ts';
import { SECURITY_PROTOCOL_ID } from './settings.ts';
import { openVoterListener } from './voter-agreement.ts';
import type { VoterSettings } from './voter-settings.ts';

/** With fewer voters, etcd would stop at the loss of any of them. */
const MIN_MANAGED_VOTERS = 3;

/** Such voters may sign in as ordinary users, whom a new voter keeps out of its etcd. They would wait for ever. */
function mayLackRights({ config, controllerListeners }: VoterSettings): boolean {
  const { settings } = readAuthorizerSettings(new Map(config.layers.flatMap(({ properties }) => [...properties])));
  return (
    settings?.allowsWithoutAcl === true &&
    controllerListeners.some(({ securityProtocol }) => securityProtocol !== SECURITY_PROTOCOL_ID.PLAINTEXT)
  );
}

/**
 * Whether a voter without `ottla.controller.store` runs etcd, where that is the default. An existing folder starts as it did before;
 * a new one does what the other voters do. Rejects as `joinVoters` does.
 */
export async function managesEtcdByDefault(settings: VoterSettings, environment: Environment): Promise<boolean> {
  const { config, voters, controllerListeners } = settings;
  const { fs } = environment;
  if (voters.length < MIN_MANAGED_VOTERS) return false;
  const folder = config.get('metadata.log.dir');
  if (fs.info(etcdFolderOf(config)) !== undefined) return true;
  const wasVoter = agreedVoters(fs, folder).length > 0 || hasCandidateFolder(fs, folder) || hasQuorumState(fs, folder);
  if (wasVoter || metadataEndOffset(fs, folder) > 0) return false;
  if (mayLackRights(settings)) return false;
  const { undecidedServices, votersRunEtcd } = await import('../adapters/managed-etcd/index.ts');
  const security = await openSecurity(config, controllerListeners, { ...environment, image: () => emptyImage('') });
  const self = { nodeId: config.get('node.id'), voters };
  const listening = await openVoterListener(settings, security, etcdRoutes(undecidedServices(self)), environment);
  try {
    return await holdProcess(votersRunEtcd({ ...environment, ...self, connect: security.connect.controllers }));
  } finally {
    await listening.close();
  }
}
