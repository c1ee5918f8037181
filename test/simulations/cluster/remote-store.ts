import { failure, type ObjectStore, type Outcome } from '../../../src/adapters/object-store/index.ts';
import type { PartitionLog } from '../../../src/storage/index.ts';
import { TOPIC } from './client.ts';
import type { Machine } from './cluster.ts';
import type { Process } from './process.ts';

/** With a location other than `memory`, the brokers claim the simulated store and save snapshots there. */
export const TIERED_BROKER = {
  'ottla.remote.storage': '/bucket',
  'remote.log.manager.task.interval.ms': '1000',
  'log.retention.check.interval.ms': '700',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
};

export function logOf({ running }: Machine, partition = 0): PartitionLog | undefined {
  const replica =
    running !== undefined && 'replicas' in running.node ? running.node.replicas.replica(TOPIC, partition) : -1;
  return typeof replica === 'number' ? undefined : replica.log;
}

/** The shared store as one process reaches it: a paused process sends nothing until it resumes, and a killed one never again. */
export function storeFor(process: Process, store: ObjectStore): ObjectStore {
  const send = async <T>(call: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    await new Promise<void>((done) => process.clock.after(1, done));
    return process.hasEnded ? failure('unreachable', 'the process has ended') : call();
  };
  return {
    name: store.name,
    put: (...given) => send(() => store.put(...given)),
    upload: (...given) => send(() => store.upload(...given)),
    get: (key) => send(() => store.get(key)),
    read: (...given) => send(() => store.read(...given)),
    head: (key) => send(() => store.head(key)),
    list: (...given) => store.list(...given),
    delete: (key) => send(() => store.delete(key)),
    abortUploads: (key) => send(() => store.abortUploads(key)),
    close: () => undefined,
  };
}
