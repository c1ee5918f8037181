import { assert, silentLogger, type Clock, type FileSystem, type Random } from '../../base/index.ts';
import { LogDirectory, type PartitionLog } from '../../storage/index.ts';
import { buildBatch, type RecordInput } from '../../wire/records/index.ts';
import { BROKER_EPOCH } from './metadata-records.ts';

export interface FolderServices {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
}

export interface NodeFolder {
  readonly nodeId: number;
  readonly folder: string;
}

/** In a single node, the controller is the broker. */
export interface NewFolders {
  readonly brokers: readonly NodeFolder[];
  readonly controller: NodeFolder;
}

/** The locked log directory of a broker that does not run. */
export class NewBroker {
  readonly directory: LogDirectory;
  #failure: Error | undefined;

  /** Throws LogDirectoryError. */
  constructor({ fs, clock, random }: FolderServices, { nodeId, folder: path }: NodeFolder, clusterId: string) {
    const services = { fs, clock, random, logger: silentLogger, producerIdExpirationMs: () => Number.MAX_SAFE_INTEGER };
    this.directory = LogDirectory.open({ ...services, path, nodeId, clusterId });
    this.directory.onFailed((error) => (this.#failure = error));
  }

  /** Throws the FileError of a failed write, because the methods of a log only take the directory offline. */
  checkDisk(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Leaves the directory as a clean shutdown does. */
  close(): void {
    // With the ids, a further log directory does not count as the replacement of a lost one.
    this.directory.close({ brokerEpoch: BROKER_EPOCH, directoryIds: [this.directory.directoryId] });
  }
}

const BATCH_BYTES = 16 * 1024;

/** Appends records of an internal topic as one batch. */
export function appendRecord(log: PartitionLog, leaderEpoch: number, ...records: RecordInput[]): void {
  const outcome = log.append(buildBatch({ records, baseOffset: 0 }), { leaderEpoch, origin: 'coordinator' });
  assert(outcome.kind === 'appended' || log.isOffline, `${log.topic}-${log.partition} accepts its records`);
}

/** Writes the records of a new internal topic. @param logs the replicas of each partition */
export function appendInBatches(
  logs: readonly (readonly PartitionLog[])[],
  records: Iterable<readonly [partition: number, record: RecordInput]>,
): void {
  let [partition, bytes] = [0, 0];
  const batch: RecordInput[] = [];
  const write = (): void => {
    for (const log of batch.length === 0 ? [] : (logs[partition] ?? [])) {
      appendRecord(log, 0, ...batch);
      log.writeQueued();
    }
    batch.length = bytes = 0;
  };
  for (const [next, record] of records) {
    const size = (record.key?.length ?? 0) + (record.value?.length ?? 0);
    if (next !== partition || bytes + size > BATCH_BYTES) write();
    [partition, bytes] = [next, bytes + size];
    batch.push(record);
  }
  write();
}
