/** The share coordinator as a state machine: the stored state of share partitions (Kafka's ShareCoordinatorShard). */
import type { DeepReadonly, Machine, RecordSerializer } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  shareGroupStateLog,
  type ShareGroupStateRecord,
  type ShareSnapshotValue,
  type ShareUpdateValue,
} from '../../wire/messages/logs/index.ts';
import { failure, type Failure } from '../failure.ts';
import { keyText, type ShareKey } from '../share-key.ts';
import { combineBatches, isFinal, MAX_COUNT } from './state-batches.ts';
import {
  EMPTY_RESULT,
  failedResult,
  isReplaced,
  UNSET,
  type StateApi,
  type StateArguments,
  type StateResult,
} from './state-requests.ts';

/** Strings in the keys of records have an int16 length. */
const MAX_ID_BYTES = 32_767;

interface Stored {
  readonly key: ShareKey;
  /** The last snapshot with the updates after it. */
  value: ShareSnapshotValue;
  /** The highest epochs so far, which fence older writers. */
  leaderEpoch: number;
  readonly stateEpoch: number;
  /** The number of updates since the snapshot. */
  updates: number;
  readonly snapshotOffset: number;
}

export interface ShareStates {
  readonly partitions: Map<string, Stored>;
  /** The offset after the last replayed record. */
  endOffset: number;
}

export type PartitionRequest = {
  [A in StateApi]: { readonly api: A; readonly key: ShareKey; readonly arguments: StateArguments[A] };
}[StateApi];

export type StateRequest =
  | PartitionRequest
  /** Deletes the states of these topics, or without ids, of all topics that do not exist. */
  | { readonly api: 'forgetTopics'; readonly topicIds?: ReadonlySet<string> }
  /** Repeats old snapshots, so that they do not prevent the deletion of the records after them. */
  | { readonly api: 'snapshotCold'; readonly olderThanMs: number }
  /** Returns the first needed offset of the log as `startOffset`. */
  | { readonly api: 'firstNeededOffset' };

export interface StateMachineOptions {
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
  /** 0 for an unknown topic. */
  readonly partitionCount: (topicId: string) => number;
}

interface Step {
  readonly result: StateResult;
  readonly records?: readonly ShareGroupStateRecord[];
}

export const stateSerializer: RecordSerializer<ShareGroupStateRecord> = {
  toRecord: (record) => shareGroupStateLog.encode(record),
  fromRecord(key, value, { isControl }) {
    const record = isControl ? undefined : shareGroupStateLog.decode(key, value);
    return record?.type === 'Unknown' ? undefined : record;
  },
};

export function stateMachine(
  options: StateMachineOptions,
): Machine<ShareStates, null, StateRequest, StateResult, ShareGroupStateRecord> {
  return {
    hard: () => ({ partitions: new Map(), endOffset: 0 }),
    soft: () => null,
    handle(states, _, input, { now }) {
      if (input.kind === 'tick') return {};
      const { result, records = [] } = step(states, input.request, options, now);
      return { records, replies: [[input.requestId, result]] };
    },
    replay(states, record, { offset }) {
      states.endOffset = offset + 1;
      replay(states.partitions, record, offset);
    },
  };
}

function replay(partitions: Map<string, Stored>, record: ShareGroupStateRecord, offset: number): void {
  const id = keyText(record.key);
  const stored = partitions.get(id);
  if (record.type === 'ShareUpdate') {
    // Without a snapshot before it, a later snapshot or tombstone replaces the update.
    if (stored === undefined || record.value === null) return;
    stored.value = updated(stored.value, record.value);
    stored.leaderEpoch = Math.max(stored.leaderEpoch, record.value.leaderEpoch);
    stored.updates++;
  } else if (record.value === null) partitions.delete(id);
  else {
    const { key, value } = record;
    partitions.set(id, {
      key,
      value,
      leaderEpoch: Math.max(stored?.leaderEpoch ?? UNSET, value.leaderEpoch),
      stateEpoch: Math.max(stored?.stateEpoch ?? UNSET, value.stateEpoch),
      updates: 0,
      snapshotOffset: offset,
    });
  }
}

function updated(value: DeepReadonly<ShareSnapshotValue>, update: ShareUpdateValue): ShareSnapshotValue {
  const startOffset = update.startOffset === UNSET ? value.startOffset : update.startOffset;
  return {
    ...value,
    startOffset,
    leaderEpoch: update.leaderEpoch === UNSET ? value.leaderEpoch : update.leaderEpoch,
    // A late write must not lower the epoch. A leader that sends none may have acknowledged records of any epoch.
    dataEpoch: update.dataEpoch === UNSET ? UNSET : Math.max(value.dataEpoch, update.dataEpoch),
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combineBatches([...value.stateBatches, ...update.stateBatches], startOffset),
  };
}

function step(
  states: DeepReadonly<ShareStates>,
  request: StateRequest,
  options: StateMachineOptions,
  now: number,
): Step {
  if ('key' in request) {
    const stored = states.partitions.get(keyText(request.key));
    const error = refusal(request, stored, options);
    if (error !== undefined) return { result: failedResult(error) };
    if (request.api !== 'initialize') return partitionStep(request, stored, options, now);
    return initialize(request.key, { ...request.arguments, stateId: states.endOffset + 1 }, stored?.value, now);
  }
  const all = [...states.partitions.values()];
  switch (request.api) {
    case 'forgetTopics': {
      const isGone = (topicId: string): boolean =>
        request.topicIds?.has(topicId) ?? options.partitionCount(topicId) === 0;
      return done(all.filter(({ key }) => isGone(key.topicId)).map(({ key }) => snapshot(key, null)));
    }
    case 'snapshotCold': {
      // An idle log does not grow: nothing is written if every snapshot is a repeated one without updates.
      if (all.every(({ value, updates }) => updates === 0 && value.writeTimestamp !== value.createTimestamp))
        return done([]);
      const cold = all.filter(({ value }) => now - value.writeTimestamp >= request.olderThanMs);
      return done(
        cold.map(({ key, value }) =>
          snapshot(key, { ...value, snapshotEpoch: value.snapshotEpoch + 1, writeTimestamp: now }),
        ),
      );
    }
    case 'firstNeededOffset': {
      const startOffset = all.reduce((first, each) => Math.min(first, each.snapshotOffset), states.endOffset);
      return { result: { ...EMPTY_RESULT, startOffset } };
    }
  }
}

function refusal(
  request: PartitionRequest,
  stored: DeepReadonly<Stored> | undefined,
  { partitionCount }: StateMachineOptions,
): Failure | undefined {
  const { topicId, partition } = request.key;
  const negative = (what: string): Failure =>
    failure(ErrorCode.INVALID_REQUEST, `The ${what} cannot be a negative number.`);
  const leaderEpoch = request.api === 'read' || request.api === 'write' ? request.arguments.leaderEpoch : Infinity;
  const stateEpoch = request.api === 'write' || request.api === 'initialize' ? request.arguments.stateEpoch : Infinity;
  if (request.api === 'initialize' && Buffer.byteLength(request.key.groupId) > MAX_ID_BYTES)
    return failure(ErrorCode.INVALID_GROUP_ID);
  if (partition < 0) return negative('partition id');
  if (leaderEpoch < 0) return negative('leader epoch');
  if (stateEpoch < 0) return negative('state epoch');
  if (stored === undefined && (request.api === 'read' || request.api === 'write')) {
    const operation = request.api === 'read' ? 'Read' : 'Write';
    return failure(ErrorCode.INVALID_REQUEST, `${operation} operation on uninitialized share partition not allowed.`);
  }
  if (leaderEpoch < (stored?.leaderEpoch ?? 0)) return failure(ErrorCode.FENCED_LEADER_EPOCH);
  const isOfFormerState = request.api === 'write' && isReplaced(request.arguments.stateId, stored?.value.stateId ?? 0);
  if (stateEpoch < (stored?.stateEpoch ?? 0) || isOfFormerState) return failure(ErrorCode.FENCED_STATE_EPOCH);
  return partition < partitionCount(topicId) ? undefined : failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

function partitionStep(
  request: Exclude<PartitionRequest, { api: 'initialize' }>,
  stored: DeepReadonly<Stored> | undefined,
  { updatesPerSnapshot }: StateMachineOptions,
  now: number,
): Step {
  const { key } = request;
  if (stored === undefined) return { result: { ...EMPTY_RESULT, startOffset: UNSET } };
  const { value } = stored;
  const change = (changes: Partial<ShareUpdateValue>): ShareGroupStateRecord => {
    const { snapshotEpoch, leaderEpoch, dataEpoch, startOffset, deliveryCompleteCount } = value;
    const update = {
      snapshotEpoch,
      leaderEpoch,
      dataEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: [],
      ...changes,
    };
    if (stored.updates < updatesPerSnapshot) return { type: 'ShareUpdate', key, version: 0, value: update };
    const times = { createTimestamp: now, writeTimestamp: now };
    return snapshot(key, { ...updated(value, update), snapshotEpoch: snapshotEpoch + 1, ...times });
  };
  switch (request.api) {
    case 'delete':
      return done([snapshot(key, null)]);
    case 'summary':
      return { result: { ...EMPTY_RESULT, ...value, deliveryCompleteCount: completeCountOf(value) } };
    case 'read': {
      // The epoch of a new leader is stored, so that the earlier leader can write no more.
      const { leaderEpoch } = request.arguments;
      const isKnown = leaderEpoch === stored.leaderEpoch;
      return { result: { ...EMPTY_RESULT, ...value }, records: isKnown ? [] : [change({ leaderEpoch })] };
    }
    case 'write': {
      const { dataEpoch, startOffset, deliveryCompleteCount } = request.arguments;
      // The states below the stored start offset are gone: a late write that lowered it would have those records delivered again.
      const isLate = startOffset !== UNSET && startOffset < value.startOffset;
      const stateBatches = combineBatches(request.arguments.stateBatches, startOffset);
      const records = [
        change(isLate ? { dataEpoch, stateBatches } : { dataEpoch, startOffset, deliveryCompleteCount, stateBatches }),
      ];
      return value.startOffset === UNSET ? { result: { ...EMPTY_RESULT, isFirstWrite: true }, records } : done(records);
    }
  }
}

/**
 * A leader does not count an acknowledgement whose write it has taken for failed, and its successor may have nothing left to write.
 * The count of a writer other than Ottla is returned unchanged, as in Apache Kafka.
 */
function completeCountOf({ stateBatches, deliveryCompleteCount, dataEpoch }: DeepReadonly<ShareSnapshotValue>): number {
  if (dataEpoch === UNSET || deliveryCompleteCount === UNSET) return deliveryCompleteCount;
  const complete = stateBatches.filter(({ deliveryState }) => isFinal(deliveryState));
  const stored = complete.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0);
  return Math.max(deliveryCompleteCount, Math.min(stored, MAX_COUNT));
}

function initialize(
  key: ShareKey,
  { stateEpoch, stateId, dataEpoch, startOffset }: StateArguments['initialize'] & Pick<StateResult, 'stateId'>,
  before: DeepReadonly<ShareSnapshotValue> | undefined,
  now: number,
): Step {
  return done([
    snapshot(key, {
      snapshotEpoch: before === undefined ? 0 : before.snapshotEpoch + 1,
      stateEpoch,
      stateId,
      leaderEpoch: 0,
      dataEpoch,
      startOffset,
      deliveryCompleteCount: startOffset === UNSET ? UNSET : 0,
      createTimestamp: now,
      writeTimestamp: now,
      stateBatches: [],
    }),
  ]);
}

const done = (records: readonly ShareGroupStateRecord[]): Step => ({ result: EMPTY_RESULT, records });

const snapshot = (key: ShareKey, value: DeepReadonly<ShareSnapshotValue> | null): ShareGroupStateRecord => ({
  type: 'ShareSnapshot',
  key,
  version: 0,
  value: value && { ...value, stateBatches: [...value.stateBatches] },
});
