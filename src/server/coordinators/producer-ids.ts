import { within, type Clock, type Logger } from '../../base/index.ts';
import { PRODUCER_ID_BLOCK_SIZE, type ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

/** The next block is requested when this many ids are left, as in Kafka's RPCProducerIdManager. */
const RESERVE = PRODUCER_ID_BLOCK_SIZE / 10;
/**
 * Clients wait for a block until this long after it was requested, ms. Apache Kafka never waits, which costs the first
 * producer a retry. After this time they get an error at once, and can ask a broker that still has ids.
 */
const WAIT_MS = 1_000;

export interface ProducerIdSource {
  /** A new producer id, or undefined if the controller has not reserved any; the client retries. */
  next(): Promise<number | undefined>;
}

/** Allocates producer ids from blocks that the controller reserves, so that an id is unique across restarts. */
export function producerIdSource(options: {
  readonly cluster: ControllerRequests;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  /** Ids to skip. Each new id is added. */
  readonly used?: Set<number> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}): ProducerIdSource {
  const { cluster, nodeId: brokerId, brokerEpoch, used, clock, logger } = options;
  const ids: number[] = [];
  /** Set while a block is requested. Resolves to whether it arrived within WAIT_MS. */
  let pending: Promise<boolean> | undefined;
  const allocate = async (): Promise<boolean> => {
    try {
      const response = await cluster.request('allocateProducerIds', { brokerId, brokerEpoch: brokerEpoch() });
      const { errorCode, producerIdStart: start, producerIdLen: length } = response;
      if (errorCode === ErrorCode.NONE) for (let id = start; id < start + length; id++) ids.push(id);
      else logger.warn('the controller reserved no producer ids', { errorCode });
    } catch (error) {
      logger.warn('the controller reserved no producer ids', { error });
    }
    return ids.length > 0;
  };
  const refill = (): Promise<boolean> =>
    (pending ??= within(
      clock,
      WAIT_MS,
      allocate().finally(() => (pending = undefined)),
      false,
    ));
  return {
    async next() {
      for (;;) {
        if (ids.length === 0 && !(await refill())) return undefined;
        const id = ids.shift();
        if (ids.length < RESERVE) void refill();
        if (id === undefined || used?.has(id) === true) continue;
        used?.add(id);
        return id;
      }
    },
  };
}
