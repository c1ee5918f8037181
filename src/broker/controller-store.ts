import { join } from 'node:path';
import { decodeLeniently, diskFileSystem, isFileError, type Clock, type Logger, type Random } from '../base/index.ts';
import {
  controllerStoreConfigs,
  type BrokerConfig,
  type ControllerStoreSettings,
  type EtcdSettings,
  type Voter,
} from '../config/index.ts';
import { lookUpName, type Connect } from '../adapters/network/index.ts';
import { openEtcd, type QuorumStore } from '../adapters/quorum-store/index.ts';
import { etcdRoutes, type Route } from '../server/index.ts';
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
  if (settings.kind === 'managed') return openManaged(services);
  const { tls: paths } = settings;
  const tls = paths && (() => readPemFiles(paths));
  tls?.();
  const addresses = settings.addresses.map((address) => ({ ...address, tls, lookup: lookUpName }));
  const store = await openEtcd({ ...settings, ...services, name: settings.url, addresses });
  return { store, routes: [], close: () => Promise.resolve(store.close()) };
}

/** The folder of a voter's own etcd. */
export const etcdFolderOf = (config: BrokerConfig): string => join(config.get('metadata.log.dir'), 'ottla-etcd');

async function openManaged(services: ControllerStoreServices): Promise<ControllerStore> {
  const { config } = services;
  const { ManagedEtcd, ManagedEtcdError } = await import('../adapters/managed-etcd/index.ts');
  try {
    const etcd = await ManagedEtcd.open({ ...services, nodeId: config.get('node.id'), folder: etcdFolderOf(config) });
    return { store: etcd.store, routes: etcdRoutes(etcd), close: () => etcd.close() };
  } catch (error) {
    if (!(error instanceof ManagedEtcdError)) throw error;
    const name = controllerStoreConfigs.store;
    throw new UnusableConfigError([{ name, message: `${name} is managed, but ${error.message}` }]);
  }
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
      text = decodeLeniently(diskFileSystem.readFile(path));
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
