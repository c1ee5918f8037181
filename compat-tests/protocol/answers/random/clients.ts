import { pick, type Fields } from '../fit.ts';

/** What a client knows about its membership. */
export interface Membership {
  readonly memberId: string;
  /** The generation or member epoch. */
  readonly epoch: number;
  /** Partitions by topic id. Null for a classic member. */
  readonly owned: readonly Fields[] | null;
  readonly instanceId: string | null;
}

/** Member ids that KIP-848 clients choose. Assignors sort members by id, and these come after all generated ids. */
export const OWN_IDS = ['~a', '~b', '~c'] as const;

/** What the clients of a group have learned from the responses. */
export class Clients {
  /** All member ids and epochs so far, since outdated ones are sent too. */
  readonly ids: string[];
  readonly epochs: number[] = [-1, 0, 1, 2];
  /** The members, sorted by the time of their last response. */
  members: readonly Membership[] = [];
  /** The last known leader of the classic group. */
  leader = '';
  /** The state of the KIP-848 group; empty if the group is a classic one or does not exist. */
  consumerGroupState = '';

  constructor(ownIds: readonly string[]) {
    this.ids = ['', ...ownIds];
  }

  observe(consumerGroupState: string): void {
    this.consumerGroupState = consumerGroupState;
    if (consumerGroupState !== '') this.leader = '';
  }

  learn(request: Fields, response: Fields): void {
    const { memberId, leader, errorCode } = response;
    const epoch = response['generationId'] ?? response['memberEpoch'];
    if (typeof epoch === 'number' && !this.epochs.includes(epoch)) this.epochs.push(epoch);
    if (typeof leader === 'string' && leader !== '') this.leader = leader;
    if (typeof memberId !== 'string' || memberId === '') return;
    if (!this.ids.includes(memberId)) this.ids.push(memberId);
    if (errorCode !== 0 || typeof epoch !== 'number') return;
    const others = this.members.filter((each) => each.memberId !== memberId);
    const before = this.members.find((each) => each.memberId === memberId);
    const assigned = pick(response, 'assignment', 'topicPartitions');
    const owned = typeof assigned === 'object' && assigned !== null ? partitionsIn(assigned) : (before?.owned ?? null);
    const sent = (request['groupInstanceId'] ?? request['instanceId'] ?? null) as string | null;
    const instanceId = before === undefined ? sent : before.instanceId;
    this.members = epoch === -1 ? others : [...others, { memberId, epoch, owned, instanceId }];
  }
}

/** Returns the partitions of an assignment, whose topics and partitions are normalised to objects or sorted lists. */
const partitionsIn = (assigned: object): Fields[] =>
  Object.values(assigned).map((each: Fields) => ({ topicId: each['topicId'], partitions: each['partitions'] }));
