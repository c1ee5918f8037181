/** The members of the etcd cluster, through this node's own member. */
import * as v from 'valibot';
import type { EtcdGateway } from '../quorum-store/index.ts';
import { peerUrl, voterOfUrl } from './sockets.ts';

export const CHANGE_TIMEOUT_MS = 5_000;
const STATUS_TIMEOUT_MS = 2_000;

/** Ids have 64 bits, so they stay text. */
const Status = v.object({ header: v.object({ member_id: v.string() }), leader: v.optional(v.string(), '0') });
const Members = v.object({ members: v.array(v.object({ ID: v.string(), peerURLs: v.array(v.string()) })) });

export type Role = 'leader' | 'follower' | 'without leader' | 'absent';

interface Member {
  readonly id: string;
  readonly voterId: number;
}

/** The methods that change something resolve to the problem, or to undefined. */
export class EtcdCluster {
  readonly #gateway: EtcdGateway;

  constructor(gateway: EtcdGateway) {
    this.#gateway = gateway;
  }

  async role(): Promise<Role> {
    const reply = await this.#gateway.post('maintenance/status', {}, STATUS_TIMEOUT_MS);
    if (reply.kind === 'rejected') return 'without leader';
    if (reply.kind !== 'response' || !v.is(Status, reply.body)) return 'absent';
    const { leader, header } = v.parse(Status, reply.body);
    return leader === '0' ? 'without leader' : leader === header.member_id ? 'leader' : 'follower';
  }

  /** None if etcd does not respond. */
  async members(): Promise<Member[]> {
    const reply = await this.#gateway.post('cluster/member/list', {}, STATUS_TIMEOUT_MS);
    return reply.kind === 'response' ? membersIn(reply.body) : [];
  }

  /** Removes all members except those of these voters. */
  async keepOnly(voterIds: readonly number[]): Promise<string | undefined> {
    for (const { id, voterId } of await this.members()) {
      const problem = voterIds.includes(voterId) ? undefined : await this.#change('cluster/member/remove', { ID: id });
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Resolves to the voters that are then members, or to the problem. */
  async add(voterId: number): Promise<number[] | string> {
    const reply = await this.#gateway.post('cluster/member/add', { peerURLs: [peerUrl(voterId)] }, CHANGE_TIMEOUT_MS);
    return reply.kind === 'response' ? membersIn(reply.body).map((member) => member.voterId) : reply.reason;
  }

  /** Only the leader can do this. */
  async handOver(voterId: number): Promise<string | undefined> {
    const member = (await this.members()).find((each) => each.voterId === voterId);
    if (member === undefined) return `voter ${voterId} is no member`;
    return this.#change('maintenance/transfer-leadership', { targetID: member.id });
  }

  async #change(method: string, body: object): Promise<string | undefined> {
    const reply = await this.#gateway.post(method, body, CHANGE_TIMEOUT_MS);
    return reply.kind === 'response' ? undefined : reply.reason;
  }
}

const membersIn = (body: unknown): Member[] =>
  v.is(Members, body)
    ? body.members.map(({ ID, peerURLs }) => ({ id: ID, voterId: voterOfUrl(peerURLs[0] ?? '') }))
    : [];
