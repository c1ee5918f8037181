import {
  ConsumerGroupHeartbeat,
  Heartbeat,
  JoinGroup,
  ShareGroupHeartbeat,
  StreamsGroupHeartbeat,
  SyncGroup,
} from '../../wire/messages/index.ts';
import type { Exchange } from './exchange.ts';

const APIS: ReadonlySet<number> = new Set(
  [JoinGroup, SyncGroup, Heartbeat, ConsumerGroupHeartbeat, ShareGroupHeartbeat, StreamsGroupHeartbeat].map(
    ({ request }) => request.apiKey,
  ),
);

/** Fields that the requests or responses of these APIs contain. */
interface OfMember {
  readonly groupId?: string;
  readonly memberId?: string | null;
}

/** The members of groups whose last request came over a connection that is still open. */
export class ConnectedMembers {
  readonly #members = new Map<
    string,
    { readonly groupId: string; readonly clientId: string; readonly connection: object }
  >();

  /** @param except groups whose members are excluded */
  ids(except: readonly string[]): ReadonlySet<string> {
    return new Set(
      [...this.#members].filter(([, { groupId }]) => !except.includes(groupId)).map(([memberId]) => memberId),
    );
  }

  /** The groups in which this client id has a member. */
  groupsOf(clientId: string): ReadonlySet<string> {
    return new Set(
      [...this.#members.values()].filter((each) => each.clientId === clientId).map(({ groupId }) => groupId),
    );
  }

  requested(exchange: Exchange): void {
    if (APIS.has(exchange.api.apiKey)) this.#note(exchange, exchange.body as OfMember | undefined);
  }

  /** The response contains the id of a new member. */
  answered(exchange: Exchange, reply: unknown): void {
    if (APIS.has(exchange.api.apiKey)) this.#note(exchange, reply as OfMember);
  }

  #note({ body, clientId, connection }: Exchange, message: OfMember | undefined): void {
    const groupId = (body as OfMember | undefined)?.groupId ?? '';
    const memberId = message?.memberId ?? '';
    if (memberId === '' || this.#members.get(memberId)?.connection === connection) return;
    this.#members.set(memberId, { groupId, clientId: clientId ?? '', connection });
    connection.onClosed(() => {
      if (this.#members.get(memberId)?.connection === connection) this.#members.delete(memberId);
    });
  }
}
