/** What a start puts into its cluster, and how it reaches that. */
import type { Broker } from '../broker/index.ts';
import type { BrokerAccess, NewTopic, Transport } from '../client/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Contents } from '../contents-format/index.ts';

/** A broker or cluster, with all rights. */
export interface ContentsTarget extends Pick<Broker, 'schemaRegistry'> {
  readonly image: () => MetadataImage;
  readonly access: BrokerAccess | Transport;
}

export interface InitialContents {
  /** Those of `--contents` and `--topics`. */
  readonly sources: readonly Contents[];
  /** The data folders on the disk, in which a load that is killed leaves a mark. */
  readonly folders?: readonly string[];
  /** Those of a container's variables. */
  readonly topics: readonly NewTopic[];
  readonly users: readonly ScramUser[];
  /** The compatibility level of the schema registry. */
  readonly compatibility?: string | undefined;
  /** Whether other brokers may still join, which the topics then wait for. */
  readonly isOfCluster: boolean;
}

export interface ScramUser {
  readonly user: string;
  readonly password: string;
  readonly mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  readonly iterations?: number | undefined;
}

export interface ScriptResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}
