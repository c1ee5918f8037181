import { decodeMessage, encodeMessage } from '../wire/index.ts';
import { KRaftVersionRecord, VotersRecord } from '../wire/messages/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';

/** The latest kraft.version of Apache Kafka 4.3. */
const MAX_KRAFT_VERSION = 1;

/**
 * The voters in the control records of the metadata log (KIP-853). Without such records, kraft.version is 0 and
 * `controller.quorum.voters` lists the voters. Ottla never changes the voters, but copies them to each snapshot for
 * Apache Kafka.
 */
export interface QuorumVoters {
  readonly kraftVersion: number;
  readonly voters: VotersRecord['voters'];
}

export const STATIC_VOTERS: QuorumVoters = { kraftVersion: 0, voters: [] };

/** The types of control records that change the voters. */
export type VotersControl = 'KRAFT_VERSION' | 'KRAFT_VOTERS';

export const isVotersControl = (type: string): type is VotersControl =>
  type === 'KRAFT_VERSION' || type === 'KRAFT_VOTERS';

/** Returns the voters after a control record. Throws WireError. */
export function withControlRecord(before: QuorumVoters, type: VotersControl, value: Buffer): QuorumVoters {
  return type === 'KRAFT_VERSION'
    ? { ...before, kraftVersion: decodeMessage(KRaftVersionRecord, 0, value).kRaftVersion }
    : { ...before, voters: decodeMessage(VotersRecord, 0, value).voters };
}

/** The control records for these voters; none for kraft.version 0. */
export function votersControlRecords({ kraftVersion, voters }: QuorumVoters): (readonly [VotersControl, Buffer])[] {
  if (kraftVersion === 0) return [];
  return [
    ['KRAFT_VERSION', encodeMessage(KRaftVersionRecord, 0, { version: 0, kRaftVersion: kraftVersion })],
    ['KRAFT_VOTERS', encodeMessage(VotersRecord, 0, { version: 0, voters })],
  ];
}

/** Throws MetadataLogError unless this node is the only voter: other voters would not receive what it writes. */
export function checkOnlyVoter(directory: string, { kraftVersion, voters }: QuorumVoters, nodeId: number): void {
  if (kraftVersion === 0) return;
  if (kraftVersion > MAX_KRAFT_VERSION) {
    const message = `kraft.version is ${kraftVersion}; the latest supported is ${MAX_KRAFT_VERSION}`;
    throw new MetadataLogError(`${directory}: ${message}: use the release that wrote it, or another directory`);
  }
  if (voters.length === 1 && voters[0]?.voterId === nodeId) return;
  if (voters.length === 0)
    throw new MetadataLogError(
      `${directory} is formatted with --no-initial-controllers to join a quorum, and a controller of Ottla is always the only one: ` +
        'format it with --standalone, or set process.roles=broker',
    );
  const ids = voters.map(({ voterId }) => voterId).join(', ');
  throw new MetadataLogError(
    `${directory}: the voters of the metadata quorum are the nodes ${ids}, and this node ${nodeId} must be the only one: ` +
      'remove the others with kafka-metadata-quorum.sh while Apache Kafka runs, or use another directory',
  );
}
