import { ShareAcknowledge, ShareFetch, type ShareFetchResponse } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import type { IncidentOptions } from '../incident.ts';
import { asValue, checked, errorIn, isKafkaError, type KafkaError } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';

/** A `gap` is an acquired offset without a record, such as a transaction marker. */
const ACKNOWLEDGE_TYPES = { gap: 0, accept: 1, release: 2, reject: 3 } as const;

export interface SharePartition {
  readonly topicId: string;
  readonly partition: number;
}

export interface Acknowledgement extends SharePartition {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly type: keyof typeof ACKNOWLEDGE_TYPES;
}

export interface ShareSessionOptions extends IncidentOptions {
  readonly groupId: string;
  readonly maxWaitMs?: number | undefined;
  readonly minBytes?: number | undefined;
  readonly maxBytes?: number | undefined;
  /** The number of records that one request acquires. The broker rounds it up to whole batches. */
  readonly maxRecords?: number | undefined;
}

export type SharedPartition = ShareFetchResponse['responses'][number]['partitions'][number] & SharePartition;

const EPOCH = { open: 0, close: -1 } as const;
/** Defaults of Java's consumer. */
const DEFAULTS = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 1024 * 1024, maxRecords: 500 } as const;

const keyOf = ({ topicId, partition }: SharePartition): string => `${topicId} ${partition}`;

/** The share session of a member with one broker. Acknowledgements travel with the next request (Kafka's ShareSessionHandler). */
export class ShareSession {
  readonly #client: Client;
  readonly #options: ShareSessionOptions;
  readonly #member: { readonly groupId: string; readonly memberId: string };
  readonly #nodeId: number;
  readonly #lane: Lane;
  #epoch: number = EPOCH.open;
  #partitions: readonly SharePartition[] = [];
  #pending: Acknowledgement[] = [];

  constructor(client: Client, nodeId: number, memberId: string, options: ShareSessionOptions) {
    this.#client = client;
    this.#options = options;
    this.#member = { groupId: options.groupId, memberId };
    this.#nodeId = nodeId;
    this.#lane = client.lane();
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    this.#pending.push(acknowledgement);
  }

  /** Rejects with KafkaError; the next call then opens a new session. */
  async fetch(partitions: readonly SharePartition[]): Promise<SharedPartition[]> {
    const { maxWaitMs = DEFAULTS.maxWaitMs, minBytes = DEFAULTS.minBytes } = this.#options;
    const { maxBytes = DEFAULTS.maxBytes, maxRecords = DEFAULTS.maxRecords } = this.#options;
    const wanted = new Set(partitions.map(keyOf));
    const forgotten = this.#partitions.filter((each) => !wanted.has(keyOf(each)));
    const acknowledgements = this.#pending.splice(0);
    const body = {
      ...this.#member,
      shareSessionEpoch: this.#epoch,
      maxWaitMs,
      minBytes,
      maxBytes,
      maxRecords,
      batchSize: maxRecords,
      topics: topicsOf(partitions, acknowledgements),
      forgottenTopicsData: [...Map.groupBy(forgotten, ({ topicId }) => topicId)].map(([topicId, all]) => ({
        topicId,
        partitions: all.map(({ partition }) => partition),
      })),
    };
    const options = { lane: this.#lane, waitMs: maxWaitMs, isRepeated: false };
    const response = await this.#client.toBroker(this.#nodeId, ShareFetch, body, options).then(checked).catch(asValue);
    this.#epoch = isKafkaError(response) ? EPOCH.open : (this.#epoch % 0x7fffffff) + 1;
    this.#partitions = isKafkaError(response) ? [] : partitions;
    if (isKafkaError(response)) {
      if (acknowledgements.length > 0) this.#reportUnacknowledged(response);
      throw response;
    }
    const parts = response.responses.flatMap(({ topicId, partitions }) =>
      partitions.map((part) => ({ ...part, topicId, partition: part.partitionIndex })),
    );
    for (const { acknowledgeErrorCode: errorCode, acknowledgeErrorMessage: errorMessage } of parts)
      this.#reportUnacknowledged(errorIn({ errorCode, errorMessage }));
    return parts;
  }

  /** Sends the last acknowledgements. The broker releases all other records of the session. */
  async close(): Promise<void> {
    const acknowledgements = this.#pending.splice(0);
    if (this.#epoch !== EPOCH.open) {
      const body = { ...this.#member, shareSessionEpoch: EPOCH.close, topics: topicsOf([], acknowledgements) };
      const options = { lane: this.#lane, isRepeated: false };
      const response = await this.#client
        .toBroker(this.#nodeId, ShareAcknowledge, body, options)
        .then(checked)
        .catch(asValue);
      const error = isKafkaError(response)
        ? response
        : response.responses.flatMap(({ partitions }) => partitions.flatMap((part) => errorIn(part) ?? []))[0];
      if (acknowledgements.length > 0) this.#reportUnacknowledged(error);
    }
    this.#lane.close();
  }

  #reportUnacknowledged(error: KafkaError | undefined): void {
    if (error === undefined) return;
    const message = `group ${this.#member.groupId} may get records again, because their acknowledgement failed: ${error.message}`;
    this.#options.onIncident?.({ kind: 'repeated', message });
  }
}

function topicsOf(partitions: readonly SharePartition[], acknowledgements: readonly Acknowledgement[]) {
  const batches = Map.groupBy(acknowledgements, keyOf);
  const all = new Map([...partitions, ...acknowledgements].map((each) => [keyOf(each), each]));
  return [...Map.groupBy(all.values(), ({ topicId }) => topicId)].map(([topicId, own]) => ({
    topicId,
    partitions: own.map((each) => ({
      partitionIndex: each.partition,
      acknowledgementBatches: merged(batches.get(keyOf(each)) ?? []),
    })),
  }));
}

/** Joins adjacent ranges of one type. The broker requires ascending offsets. */
function merged(acknowledgements: readonly Acknowledgement[]) {
  const batches: { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[] = [];
  for (const { firstOffset, lastOffset, type } of acknowledgements.toSorted(
    (one, other) => one.firstOffset - other.firstOffset,
  )) {
    const last = batches.at(-1);
    if (last?.lastOffset === firstOffset - 1 && last.acknowledgeTypes[0] === ACKNOWLEDGE_TYPES[type])
      last.lastOffset = lastOffset;
    else batches.push({ firstOffset, lastOffset, acknowledgeTypes: [ACKNOWLEDGE_TYPES[type]] });
  }
  return batches;
}
