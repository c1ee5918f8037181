import type { Logger } from '../../base/index.ts';
import type { Cluster } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

export interface ProducerIdSource {
  /** A new producer id, or undefined if the controller returned an error; the client retries. */
  next(): Promise<number | undefined>;
}

/** Allocates producer ids from blocks that the controller reserves, so that an id is unique across restarts. */
export function producerIdSource(options: {
  readonly cluster: Cluster;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  /** Ids to skip. Each new id is added. */
  readonly used?: Set<number> | undefined;
  readonly logger: Logger;
}): ProducerIdSource {
  let nextId = 0;
  let left = 0;
  let pending: Promise<void> | undefined;
  const refill = async (): Promise<void> => {
    try {
      const { errorCode, producerIdStart, producerIdLen } = await options.cluster.request('allocateProducerIds', {
        brokerId: options.nodeId,
        brokerEpoch: options.brokerEpoch(),
      });
      if (errorCode !== ErrorCode.NONE)
        return options.logger.warn('the controller reserved no producer ids', { errorCode });
      nextId = producerIdStart;
      left = producerIdLen;
    } catch (error) {
      options.logger.warn('the controller reserved no producer ids', { error });
    } finally {
      pending = undefined;
    }
  };
  return {
    async next() {
      for (;;) {
        if (left === 0) await (pending ??= refill());
        if (left === 0) return undefined;
        left--;
        const id = nextId++;
        if (options.used?.has(id) === true) continue;
        options.used?.add(id);
        return id;
      }
    },
  };
}
