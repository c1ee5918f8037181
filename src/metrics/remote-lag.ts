/** Asks other brokers. */
import { within, type Clock } from '../base/index.ts';
import { beginnings, measureLag, type MemberClient } from '../admin/index.ts';
import {
  brokerTransport,
  Client,
  isKafkaError,
  listOffsets,
  type BrokerAccess,
  type TopicPartition,
} from '../client/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { Fetch } from '../wire/messages/index.ts';

/** Each leader is asked once and briefly, so that a broker that is down does not fail the scrapes of the others. */
const ONCE = { timeoutMs: 0 };
/** A larger request would block the event loops of both brokers for too long. */
const PARTITIONS_PER_REQUEST = 250;
/** The next request waits at most this long for the one before, ms. */
const PATIENCE_MS = 50;
const LAST_FETCH_WITH_NAMES = 12;

interface GroupOffset extends TopicPartition {
  /** Without one, the lag counts from where the member began. */
  readonly committed: number | undefined;
  readonly member?: MemberClient;
  lag: number | undefined;
}

interface Sources {
  readonly access: BrokerAccess;
  readonly clock: Clock;
}

const open = ({ access, clock }: Sources): Client =>
  new Client({ transport: brokerTransport(access), clock, clientId: 'ottla-metrics' });

/** Sets the lags whose leaders answer. */
export async function addRemoteLags(offsets: readonly GroupOffset[], sources: Sources): Promise<void> {
  const client = open(sources);
  const measure = async (some: readonly GroupOffset[]): Promise<void> => {
    const uncommitted = some.filter(({ committed }) => committed === undefined);
    const [lagOf, beginningOf] = await Promise.all([
      measureLag(client, some, ONCE),
      beginnings(client, uncommitted, ONCE, false),
    ]);
    // In doubt the later beginning counts, so that an idle member raises no alert.
    const positionOf = (each: GroupOffset): number | undefined => {
      const { offset, highest = offset, error } = beginningOf(each, each.member);
      return error === undefined ? highest : undefined;
    };
    for (const each of some) each.lag = lagOf(each, each.committed ?? positionOf(each)).lag;
  };
  const measuring: Promise<unknown>[] = [];
  for (let from = 0; from < offsets.length; from += PARTITIONS_PER_REQUEST) {
    // A failure leaves these lags unknown.
    const measured = measure(offsets.slice(from, from + PARTITIONS_PER_REQUEST)).catch(() => undefined);
    measuring.push(measured);
    await within(sources.clock, PATIENCE_MS, measured, undefined);
  }
  await Promise.all(measuring);
  client.close();
}

/** Reads batches through the leaders of their partitions. */
export class RemoteBatches {
  readonly #client: Client;

  constructor(sources: Sources) {
    this.#client = open(sources);
  }

  /** The batches from `offset` on, or from the log start offset if that is higher; undefined if the leader returns none. */
  async read(partition: TopicPartition, offset: number, maxBytes: number): Promise<Buffer | undefined> {
    const fetched = await this.#fetch(partition, offset, maxBytes);
    if (fetched?.errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) return fetched?.records ?? undefined;
    const [start] = await listOffsets(this.#client, [partition], 'earliest', ONCE);
    if (start === undefined || start.offset <= offset) return undefined;
    return (await this.#fetch(partition, start.offset, maxBytes))?.records ?? undefined;
  }

  close(): void {
    this.#client.close();
  }

  async #fetch({ topic, partition }: TopicPartition, fetchOffset: number, maxBytes: number) {
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] }];
    const request = { maxWaitMs: 0, minBytes: 1, maxBytes, topics };
    const [result] = await this.#client.toLeaders(
      [{ topic, partition }],
      async (send) => [(await send(Fetch, request, { maxVersion: LAST_FETCH_WITH_NAMES })).responses[0]?.partitions[0]],
      ONCE,
    );
    return isKafkaError(result) ? undefined : result;
  }
}
