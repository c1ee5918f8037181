import type { GroupEvent } from '../../groups/index.ts';
import { principalText } from '../../metadata/index.ts';
import type { ClientFacts, ClientIdentity, Write } from '../../admin/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import type { DeleteGroups, FetchRequest, ProduceRequest } from '../../wire/messages/index.ts';
import type { AnsweredApi, ConnectionContext } from '../connections/connection-context.ts';
import { errorCounter } from '../error-counts.ts';
import { replicaIdOf } from '../fetch/fetch-sessions.ts';
import type { RequestContext } from '../route.ts';
import { GroupWaits, MEMBER_REQUESTS, type MemberRequest } from './group-waits.ts';
import { Memberships } from './memberships.ts';
import type { MemoryBudget, RecentMap } from './memory-budget.ts';
import { Reads, type Readings } from './reads.ts';
import { causesIn, Refusals, type RefusedRequest } from './refusals.ts';
import type { Note, Owned, WatchedBroker } from './watched-broker.ts';

/** The budget for all that a broker remembers of its clients. */
export const WATCH_BYTES = 12 * 1024 * 1024;
/** Limit of the listed clients without a connection. */
const MAX_GONE = 200;

interface Client extends ClientIdentity {
  readonly key: string;
  lastApi: string | null;
  lastMs: number;
  /** The time of the last response without an error, by API. */
  readonly successes: Map<string, number>;
}

interface OpenConnection {
  readonly client: Client;
  readings?: Readings;
}

export type RefusalListener = (cause: Note, api: string, context: RequestContext) => void;

/**
 * Records the writes, reads and refused requests of each client. It uses the messages that the pipeline has decoded, and keeps no closed
 * connection. A test broker keeps its watch over a restart.
 */
export class ClientWatch {
  /** Set at each start of the broker. */
  broker!: WatchedBroker;
  readonly #budget: MemoryBudget;
  readonly #onRefused: RefusalListener | undefined;
  readonly #open = new Map<ConnectionContext, OpenConnection>();
  readonly #clients: RecentMap<Client>;
  readonly #writes: RecentMap<Owned<Write>>;
  readonly #reads: Reads;
  readonly #memberships: Memberships;
  readonly #groupWaits: GroupWaits;
  readonly #refusals: Refusals;
  readonly #counters = new Map<AnsweredApi['response'], ReturnType<typeof errorCounter>>();
  readonly #errors = new Map<number, number>();

  /** @param onRefused is not called for the errors of a test's faults */
  constructor(budget: MemoryBudget, onRefused?: RefusalListener) {
    this.#budget = budget;
    this.#onRefused = onRefused;
    this.#clients = budget.map();
    this.#writes = budget.map(({ fact }) => fact);
    this.#reads = new Reads(budget, () => this.broker);
    this.#memberships = new Memberships(budget, () => this.broker);
    this.#groupWaits = new GroupWaits(budget, () => this.broker);
    this.#refusals = new Refusals(budget, (client, { api = '', topic }) => {
      if (api === 'Produce') return this.#writes.get(client + topic)?.fact.lastMs ?? 0;
      return this.#clients.get(client)?.successes.get(api) ?? 0;
    });
  }

  /** For a connection that was opened before the watch began. */
  opened(connection: ConnectionContext): void {
    if (connection.lastClientId !== null) this.#stateOf(connection);
  }

  requested({ name: api }: AnsweredApi, request: unknown, { connection }: RequestContext): void {
    if (!isWatched(api, connection)) return;
    const state = this.#stateOf(connection);
    const { client } = state;
    client.lastApi = api;
    client.lastMs = this.broker.clock.now();
    if (MEMBER_REQUESTS.has(api)) {
      const sender = { client: client.key, clientId: client.clientId, connection: connection.id };
      this.#groupWaits.requested(sender, api, request as MemberRequest);
    }
    if (api === 'ListOffsets') this.#reads.listsOffsets(client.key, request as never);
    if (api === 'Fetch' && replicaIdOf(request as FetchRequest) < 0)
      this.#reads.fetches((state.readings ??= new Map()), request as FetchRequest, client.lastMs);
  }

  /** @param reply undefined if the request gets no response */
  replied(
    { name: api, response }: AnsweredApi,
    request: unknown,
    reply: object | undefined,
    context: RequestContext,
  ): void {
    const { connection, notes = [] } = context;
    if (api === 'CreateTopics') this.#refusals.settle(this.broker);
    if (api === 'DeleteGroups' && reply !== undefined) this.#deletedGroups(reply as never);
    if (!isWatched(api, connection)) return;
    const { client, readings } = this.#open.get(connection) ?? this.#stateOf(connection);
    const nowMs = this.broker.clock.now();
    this.#counters.getOrInsertComputed(response, errorCounter)(reply, this.#errors);
    const isRefused = reply === undefined ? notes.some(({ errorCode }) => errorCode) : this.#errors.size > 0;
    if (api === 'Produce') this.#written(client.key, request as ProduceRequest, notes, nowMs);
    else if (api === 'Fetch' && readings && reply) this.#reads.fetched(readings, reply as never);
    else if (MEMBER_REQUESTS.has(api)) {
      const givenId = isRefused ? undefined : ((reply as Partial<MemberRequest> | undefined)?.memberId ?? '');
      this.#groupWaits.replied(connection.id, request as MemberRequest, givenId);
    }
    if (!isRefused) {
      client.successes.set(api, nowMs);
      if (reply !== undefined) this.#memberships.replied(client.key, api, request as never, reply as never);
      return;
    }
    this.#errors.clear();
    for (const cause of causesIn(request as RefusedRequest, reply, notes, this.broker)) {
      this.#refusals.add(client.key, api, cause, nowMs);
      this.#onRefused?.(cause, api, context);
    }
  }

  closed(connection: ConnectionContext): void {
    const { refusal, isRefused } = connection;
    // A refused write without a response has its own fact.
    if (refusal !== undefined && !isRefused) {
      const { key } = this.#clientOf(connection);
      this.#refusals.add(key, undefined, refusal, this.broker.clock.now());
    }
    const state = this.#open.get(connection);
    this.#open.delete(connection);
    if (state?.readings !== undefined) this.#reads.closed(state.client.key, state.readings);
  }

  groupChanged(event: GroupEvent): void {
    this.#memberships.changed(event);
    this.#groupWaits.changed(event);
  }

  /** All connected clients, and the latest others. Among these, those with a refusal come first. */
  list(): ClientFacts[] {
    this.#refusals.settle(this.broker);
    const open = [...this.#open.values()];
    const connections = Map.groupBy(open, ({ client }) => client.key);
    const openReads = open.flatMap(({ client, readings }) =>
      readings === undefined ? [] : this.#reads.describe(client.key, readings, true),
    );
    const writesOf = byClient(this.#writes.values());
    const readsOf = byClient([...openReads, ...this.#reads.listClosed()]);
    const offsetsOf = byClient(this.#memberships.listOffsets());
    const membersOf = byClient(this.#memberships.listMembers());
    const groupWaitsOf = byClient(this.#groupWaits.list(new Set(this.#open.keys().map(({ id }) => id))));
    const refusalsOf = byClient(this.#refusals.list(this.broker.clock.now()));
    const gone = this.#clients.values().filter(({ key }) => !connections.has(key));
    const latest = gone.sort((one, other) => other.lastMs - one.lastMs);
    const shown = new Set([...latest.filter(({ key }) => refusalsOf(key).length > 0), ...latest]).values();
    const connected = new Map(open.map(({ client }) => [client.key, client])).values();
    return [...connected, ...shown.take(MAX_GONE)].map(({ key, successes: _, ...client }) => ({
      ...client,
      connections: connections.get(key)?.length ?? 0,
      writes: writesOf(key),
      reads: readsOf(key),
      toldOffsets: offsetsOf(key),
      members: membersOf(key),
      groupWaits: groupWaitsOf(key),
      refusals: refusalsOf(key),
    }));
  }

  readonly #answeredByFault = ({ name }: AnsweredApi, reply: unknown, connection: ConnectionContext): void => {
    const { key } = this.#clientOf(connection);
    for (const cause of causesIn({}, reply as object, [], this.broker))
      this.#refusals.add(key, name, { ...cause, rule: 'a fault of the test' }, this.broker.clock.now());
  };

  #stateOf(connection: ConnectionContext): OpenConnection {
    const known = this.#open.get(connection);
    if (known?.client.clientId === (connection.lastClientId ?? '')) {
      if (this.#clients.get(known.client.key) !== known.client) this.#clients.set(known.client.key, known.client);
      return known;
    }
    const state = { ...known, client: this.#clientOf(connection) };
    if (!connection.isClosed) this.#open.set(connection, state);
    connection.onOtherReply = this.#answeredByFault;
    return state;
  }

  #clientOf({ lastClientId, clientSoftware, principal, clientAddress: address, refusal }: ConnectionContext): Client {
    const clientId = lastClientId ?? '';
    const software = clientSoftware.name === 'unknown' ? '' : `${clientSoftware.name} ${clientSoftware.version}`;
    const user = principalText(refusal?.user === undefined ? principal : { type: 'User', name: refusal.user });
    const key = JSON.stringify([clientId, software, user, address]);
    const create = (): Client => ({
      key,
      clientId,
      software,
      principal: user,
      address,
      lastApi: null,
      lastMs: 0,
      successes: new Map(),
    });
    const client = this.#clients.ensure(key, create);
    client.lastMs = this.broker.clock.now();
    return client;
  }

  #written(client: string, { transactionalId }: ProduceRequest, notes: readonly Note[], nowMs: number): void {
    for (const { errorCode, topic, batch } of notes) {
      if (errorCode !== ErrorCode.NONE || topic === undefined || batch === undefined) continue;
      const { fact } = this.#writes.ensure(client + topic, () => ({ client, fact: { topic, records: 0, lastMs: 0 } }));
      fact.records += batch.records;
      fact.lastMs = nowMs;
      if (transactionalId) this.#reads.written(topic, { ...batch, transactionalId }, nowMs);
    }
  }

  #deletedGroups({ results = [] }: Input<typeof DeleteGroups.response>): void {
    const deleted = results.filter(({ errorCode }) => !errorCode).map(({ groupId = '' }) => groupId);
    if (deleted.length > 0) this.#budget.forgetGroups(new Set(deleted));
  }
}

/** The broker's own requests have no socket. ApiVersions comes before the client has named its software and its user. */
const isWatched = (api: string, { clientPort }: ConnectionContext): boolean =>
  clientPort !== 0 && api !== 'ApiVersions';

function byClient<Fact>(all: readonly Owned<Fact>[]): (client: string) => Fact[] {
  const groups = Map.groupBy(all, ({ client }) => client);
  return (client) => groups.get(client)?.map(({ fact }) => fact) ?? [];
}
