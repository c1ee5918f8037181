import type { MetadataImage } from '../metadata/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { brokerAddresses } from './broker-endpoints.ts';

export interface NodeEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/** The errors after which a client looks for the current leader. */
export const isOfStaleLeader = (errorCode: number): boolean =>
  errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH;

/**
 * The current leaders of partitions in a response, and their addresses, so that clients with stale metadata need not request them
 * (KIP-951).
 */
export class CurrentLeaders {
  readonly #image: MetadataImage;
  readonly #listener: string;
  readonly #leaderIds = new Set<number>();

  constructor(image: MetadataImage, listener: string) {
    this.#image = image;
    this.#listener = listener;
  }

  /** The topic is given by name or id. */
  of(name: string, topicId: string, partition: number): { readonly leaderId: number; readonly leaderEpoch: number } {
    const { topics } = this.#image;
    const topic = name === '' ? topics.byId(topicId) : topics.byName(name);
    const { leader: leaderId = -1, leaderEpoch = -1 } = topic?.partitions[partition] ?? {};
    this.#leaderIds.add(leaderId);
    return { leaderId, leaderEpoch };
  }

  /** The addresses of the leaders returned so far. */
  get nodeEndpoints(): readonly NodeEndpoint[] {
    if (this.#leaderIds.size === 0) return [];
    return brokerAddresses(this.#image, this.#listener)
      .filter(({ id, fenced }) => !fenced && this.#leaderIds.has(id))
      .map(({ id: nodeId, host, port, rack }) => ({ nodeId, host, port, rack }));
  }
}
