/**
 * Control records, the content of control batches. A key is an int16 with its version and a ControlRecordTypeSchema.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, int16, int32, int64, message, string, struct, uint16, uuid, type Infer } from '../../schema.ts';

/** The key: 0 abort, 1 commit, 2 leader change, 3 and 4 snapshot, 5 and 6 KRaft. */
export const ControlRecordTypeSchema = message('ControlRecordTypeSchema', { versions: [0, 0] }, () => ({
  type: int16(),
}));
export type ControlRecordTypeSchema = Infer<typeof ControlRecordTypeSchema>;

/** The value of a transaction marker, commit or abort. */
export const EndTxnMarker = message('EndTxnMarker', { versions: [0, 0] }, () => ({
  coordinatorEpoch: int32(),
}));
export type EndTxnMarker = Infer<typeof EndTxnMarker>;

const voter = {
  voterId: int32(),
  voterDirectoryId: uuid().since(1),
};

/**
 * The first record of each epoch of the metadata log, with the leader, the voters, and those that voted for the leader.
 */
export const LeaderChangeMessage = message('LeaderChangeMessage', { versions: [0, 1], flexibleSince: 0 }, () => ({
  version: int16(),
  leaderId: int32(),
  voters: array(voter),
  grantingVoters: array(voter),
}));
export type LeaderChangeMessage = Infer<typeof LeaderChangeMessage>;

/** The first record of a metadata snapshot. */
export const SnapshotHeaderRecord = message('SnapshotHeaderRecord', { versions: [0, 0], flexibleSince: 0 }, () => ({
  version: int16(),
  lastContainedLogTimestamp: int64(),
}));
export type SnapshotHeaderRecord = Infer<typeof SnapshotHeaderRecord>;

/** The last record of a metadata snapshot. */
export const SnapshotFooterRecord = message('SnapshotFooterRecord', { versions: [0, 0], flexibleSince: 0 }, () => ({
  version: int16(),
}));
export type SnapshotFooterRecord = Infer<typeof SnapshotFooterRecord>;

/** Sets the level of kraft.version. */
export const KRaftVersionRecord = message('KRaftVersionRecord', { versions: [0, 0], flexibleSince: 0 }, () => ({
  version: int16(),
  kRaftVersion: int16(),
}));
export type KRaftVersionRecord = Infer<typeof KRaftVersionRecord>;

/** Sets the voters of the metadata quorum, with their endpoints. */
export const VotersRecord = message('VotersRecord', { versions: [0, 0], flexibleSince: 0 }, () => ({
  version: int16(),
  voters: array({
    voterId: int32(),
    voterDirectoryId: uuid(),
    endpoints: array({
      name: string(),
      host: string(),
      port: uint16(),
    }),
    kRaftVersionFeature: struct({
      minSupportedVersion: int16(),
      maxSupportedVersion: int16(),
    }),
  }),
}));
export type VotersRecord = Infer<typeof VotersRecord>;
