import { decodeTextFile, diskFileSystem, isFileError, type Clock, type Logger, type Random } from '../base/index.ts';
import {
  controllerStoreConfigs,
  type BrokerConfig,
  type ControllerStoreSettings,
  type EtcdSettings,
  type Voter,
} from '../config/index.ts';
import { lookUpName, type Connect } from '../network/index.ts';
import { openEtcd, type QuorumStore } from '../quorum-store/index.ts';
import type { Route } from '../server/index.ts';
import { UnusableConfigError } from './settings.ts';

export interface ControllerStore {
  readonly store: QuorumStore;
  /** The controller listener must serve these for the store to become available. */
  readonly routes: readonly Route[];
  close(): Promise<void>;
}

export interface ControllerStoreServices {
  readonly config: BrokerConfig;
  readonly voters: readonly Voter[];
  /** Opens signed-in connections to controller listeners. */
  readonly connect: Connect;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Resolves without waiting for the store. Rejects with UnusableConfigError or FileError. */
export async function openControllerStore(
  settings: ControllerStoreSettings,
  services: ControllerStoreServices,
): Promise<ControllerStore> {
  if (settings.kind === 'managed') throw new UnusableConfigError([{ name: 'managed', message: 'not supported' }]);
  const { tls: paths } = settings;
  const tls = paths && (() => readPemFiles(paths));
  tls?.();
  const addresses = settings.addresses.map((address) => ({ ...address, tls, lookup: lookUpName }));
  const store = await openEtcd({ ...settings, ...services, name: settings.url, addresses });
  return { store, routes: [], close: () => Promise.resolve(store.close()) };
}

/** Throws UnusableConfigError. */
function readPemFiles(paths: NonNullable<EtcdSettings['tls']>): Partial<Record<keyof typeof paths, string>> {
  const texts: Partial<Record<keyof typeof paths, string>> = {};
  for (const part of ['ca', 'cert', 'key'] as const) {
    const path = paths[part];
    if (path === undefined) continue;
    const name = controllerStoreConfigs[part];
    const refuse = (problem: string): never => {
      throw new UnusableConfigError([{ name, message: `${name} is ${path}, which ${problem}` }]);
    };
    let text: string;
    try {
      text = decodeTextFile(diskFileSystem.readFile(path));
    } catch (error) {
      if (!isFileError(error)) throw error;
      return refuse(`cannot be read: ${error.code}`);
    }
    const label = part === 'key' ? 'PRIVATE KEY' : 'CERTIFICATE';
    if (!text.includes(`${label}-----`)) refuse(`has no ${label.toLowerCase()} in PEM`);
    if (part === 'key' && text.includes('ENCRYPTED')) refuse('is encrypted: store the key without a password');
    texts[part] = text;
  }
  return texts;
}
