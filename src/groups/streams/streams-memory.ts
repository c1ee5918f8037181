/** What the coordinator knows about a streams group beside its records. A new coordinator starts without it. */
import { softStateOf } from '../modern/timers.ts';
import type { Step } from '../step.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import type { TaskOffsets } from './sticky-assignor.ts';

/** How far a member's local state is, and where the changelogs end. */
export interface ReportedOffsets {
  readonly current: TaskOffsets | undefined;
  readonly end: TaskOffsets | undefined;
}

export interface StreamsMemory {
  /** The topology as of the last heartbeat, and the hash of the topics for which it is valid. */
  configured: (ConfiguredTopology & { readonly metadataHash: bigint }) | undefined;
  /** By member id. */
  readonly offsets: Map<string, ReportedOffsets>;
  /** The first member that asked all members to stop; undefined again when the group is empty. */
  shutdownBy: string | undefined;
  /** Increases when the endpoints or their tasks change. */
  endpointEpoch: number;
}

export const newMemory = (): StreamsMemory => ({
  configured: undefined,
  offsets: new Map(),
  shutdownBy: undefined,
  endpointEpoch: 0,
});

/** For a group that exists. */
export const memoryOf = (step: Step, groupId: string): StreamsMemory =>
  (softStateOf(step, groupId).own ??= newMemory()) as StreamsMemory;
