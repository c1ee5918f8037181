import { MemoryFileSystem, silentLogger, systemRandom } from '../../src/base/index.ts';
import { readNodeSettings, startBroker, type Broker, type Environment } from '../../src/broker/index.ts';
import type { ObjectStore } from '../../src/adapters/object-store/index.ts';

export interface RunningBroker {
  readonly broker: Broker;
  readonly port: number;
}

/** Starts a broker with these configs, with the clock, file system, logger or randomness of a test. */
export async function startBrokerIn(
  environment: Partial<Environment> & Pick<Environment, 'clock'>,
  configs: Readonly<Record<string, string>> = {},
  objectStore?: ObjectStore,
): Promise<RunningBroker> {
  const given = { listeners: 'PLAINTEXT://127.0.0.1:0', 'log.dirs': '/data', ...configs };
  const { config, listeners, controllerListeners, metrics, schemaRegistry, remoteStorage } = readNodeSettings(
    new Map(Object.entries(given)),
    {
      wildcardHost: 'localhost',
    },
  );
  const { fs = new MemoryFileSystem(), random = systemRandom, logger = silentLogger, ...rest } = environment;
  const broker = await startBroker(config, listeners, { ...rest, fs, random, logger }, metrics, {
    controllerListeners,
    schemaRegistry,
    remoteStorage,
    objectStore,
  });
  return { broker, port: broker.addresses[0]?.port ?? 0 };
}
