/**
 * The checks of one state of the brokers, from a start or a reset to the next reset. A long-running broker has only the checks that
 * read no log, keep all their state in its budget, and need nothing from other brokers.
 */
import { sleep, systemClock, within } from '../../base/index.ts';
import type { GroupEvent } from '../../groups/index.ts';
import { MemoryBudget, type BegunRequest, type RefusalListener, type RunRequest } from '../../server/index.ts';
import { DeleteRecords, DeleteTopics } from '../../wire/messages/index.ts';
import type { ObservedBrokers } from '../traffic/observed-brokers.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { Account, type AccountListener } from '../traffic/account.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { AbortedInput } from './aborted-input.ts';
import { AbortedReads } from './aborted-reads.ts';
import { AutomaticTopics } from './automatic-topics.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext, CheckFactory } from './check.ts';
import { Clients, REQUEST_BYTES, type Link, type SeenRequest } from '../traffic/clients.ts';
import { Encodings } from './encodings.ts';
import { LostWrites } from './lost-writes.ts';
import { Departures, KINDS_OF_MEMBERS } from './departures.ts';
import { checkVersion } from './old-versions.ts';
import { Producers } from './producers.ts';
import { RefusedWrites } from './refused-writes.ts';
import { Report } from './report.ts';
import { Retries } from './retries.ts';
import { Skips } from './skips.ts';
import { StoredRecords } from '../traffic/stored-records.ts';
import { Transactions } from './transactions.ts';
import { UnknownTopics } from './unknown-topics.ts';
import { Writes } from './writes.ts';

/** The longest wait for the markers of transactions. */
const MARKERS_MS = 5_000;
/** The longest wait for the leaders of a cluster without failures. */
const LEADERS_MS = 3_000;
/** A client's `disconnect` can return before the broker sees its connections close. */
const CLOSE_MS = 250;
const RECHECK_MS = 5;
const TEST_BYTES = 512 * 1024 * 1024;

/** The kinds of findings that need each part of the account. */
const DEPENDENT_KINDS = { members: KINDS_OF_MEMBERS, fetches: ['read-aborted'], offsets: ['skipped-records'] } as const;

interface TestOptions {
  /** The log end offsets before the test, by `placeKey`. */
  readonly oldEnds: ReadonlyMap<string, number>;
  readonly extra: CheckFactory | undefined;
}

/** The checks that only test brokers have. */
function testChecks(context: CheckContext, brokers: ObservedBrokers, { oldEnds, extra }: TestOptions) {
  const transactions = new Transactions(context, () => brokers.now());
  const reads = new AbortedReads(context, (place) => transactions.hasRecords(place));
  const writes = new Writes(context, new Encodings(brokers, context));
  const lostWrites = new LostWrites(context);
  const unknownTopics = new UnknownTopics(context);
  const readTopicIds = () =>
    new Set([...context.account.fetches.topics().map(({ id }) => id), ...brokers.readTopicIds()]);
  const ofUnreadRecords: Check[] = [new Skips(context, oldEnds), new AutomaticTopics(context, readTopicIds)];
  const ofWrites = [writes, new Retries(context), lostWrites, new AbortedInput(context), transactions];
  const all: Check[] = [...ofWrites, reads, ...ofUnreadRecords, unknownTopics, ...(extra ? [extra(context)] : [])];
  return { all, reads, writes, lostWrites, unknownTopics, ofUnreadRecords };
}

export class Observation {
  readonly account: Account;
  /** Called after the first proven finding of each kind. */
  onNewKind: (() => void) | undefined;
  readonly #brokers: ObservedBrokers;
  readonly #report: Report;
  readonly #stored: StoredRecords;
  readonly #clients: Clients;
  readonly #departures: Departures;
  readonly #refusedWrites: RefusedWrites;
  /** Undefined in a long-running broker. */
  readonly #test: ReturnType<typeof testChecks> | undefined;
  readonly #checks: readonly Check[];
  readonly #checksByApi = new Map<number, Check[]>();
  #order = 0;

  /** @param scope the budget of a long-running broker, or the options of a test */
  constructor(brokers: ObservedBrokers, scope: MemoryBudget | TestOptions) {
    const isTest = !(scope instanceof MemoryBudget);
    const budget = isTest ? new MemoryBudget(TEST_BYTES) : scope;
    const report = new Report(() => this.onNewKind?.(), isTest ? undefined : budget);
    const onDropped = (kinds: readonly FindingKind[]): void => {
      for (const kind of isTest ? kinds : []) report.blind(kind, `the checks need more than ${TEST_BYTES >> 20} MiB`);
    };
    const stored = new StoredRecords(brokers);
    const account = (this.account = new Account(stored, budget, this.#listener(onDropped)));
    const mapFor: CheckContext['mapFor'] = (kind, topicOf) =>
      budget.map(
        (value) => ({ topic: topicOf?.(value), bytes: REQUEST_BYTES }),
        () => onDropped([kind]),
      );
    const context = { report, stored, account, budget, mapFor };
    this.#brokers = brokers;
    this.#report = report;
    this.#stored = stored;
    this.#clients = new Clients(budget, (link) => this.#closed(link));
    this.#departures = new Departures(context, brokers);
    this.#refusedWrites = new RefusedWrites(context);
    this.#test = isTest ? testChecks(context, brokers, scope) : undefined;
    this.#checks = [...(this.#test?.all ?? []), new Producers(context), this.#refusedWrites, this.#departures];
    for (const check of this.#checks)
      for (const { request } of check.apis ?? []) this.#checksByApi.getOrInsert(request.apiKey, []).push(check);
  }

  /** Whether a check needs the requests of this API. */
  checks(apiKey: number): boolean {
    return this.#checksByApi.has(apiKey);
  }

  /** For the `ClientWatch` of each broker. */
  readonly refused: RefusalListener = (cause, api, { connection, version }) => {
    const link = this.#clients.knownLink(connection);
    if (link !== undefined) this.#refusedWrites.refused(cause, this.#requestOf(link, api, version));
  };

  /**
   * Shows a request and its outcome to the checks.
   * @param applyFaults passes the request on to the function that it gets, or holds, changes or answers it
   */
  observe(
    nodeId: number,
    exchange: Exchange,
    run: RunRequest,
    applyFaults: (run: RunRequest) => BegunRequest,
  ): BegunRequest {
    const link = this.#clients.linkOf(exchange, nodeId);
    const request = this.#requestOf(link, exchange.api.name, exchange.sentVersion);
    link.client.noteLookup(exchange);
    const outcomes = this.#requested(exchange, request);
    // Stays false if a fault holds, changes or answers the request.
    let isPlain = false;
    let hasReturned = false;
    const begun = applyFaults((change, frame) => {
      isPlain = !hasReturned && change === undefined && frame === undefined;
      this.#beforeDeletion(exchange);
      for (const outcome of outcomes) outcome.handled?.();
      return run((result) => {
        const response = change === undefined ? result : change(result);
        link.client.noteLookup(exchange);
        for (const outcome of outcomes) outcome.answered?.(result, response);
        if (isPlain) for (const outcome of outcomes) outcome.ended?.(!link.context.isClosed);
        return response;
      }, frame);
    });
    hasReturned = true;
    if (!isPlain) followFault(request, begun, outcomes, this.#brokers);
    return begun;
  }

  get hasSeenRequests(): boolean {
    return this.#order > 0;
  }

  groupChanged(event: GroupEvent): void {
    this.#departures.changed(event);
    this.account.members.changed(event);
  }

  /** Checks the records that are in the logs now. Call it before retention or compaction can delete some. */
  async inspect(): Promise<void> {
    await this.#test?.writes.scan();
    for (const check of this.#checks) check.inspect?.();
  }

  async findings(): Promise<Finding[]> {
    const standing = new Report();
    const { decidedMs } = this.#departures;
    if (!(await this.#awaitMarkers())) standing.blind('read-aborted', 'a transaction is still being ended');
    while (systemClock.elapsed() <= decidedMs) await sleep(systemClock, RECHECK_MS);
    const closedMs = systemClock.elapsed() + CLOSE_MS;
    while (this.#test?.lostWrites.awaitsClose && systemClock.elapsed() < closedMs) await sleep(systemClock, RECHECK_MS);
    await this.#awaitLeaders();
    await this.inspect();
    return this.#withStanding(standing);
  }

  get hasRegistry(): boolean {
    return this.#brokers.settings().schemaRegistry !== undefined;
  }

  /** Like `findings`, for a process that cannot wait. With a registry it reads no records, because their schemas can come later. */
  findingsNow(): Finding[] {
    if (!this.hasRegistry) this.#test?.writes.scanNow(new Set(this.#stored.topics().map(({ id }) => id)));
    for (const check of this.#checks) check.inspect?.();
    return this.#withStanding(new Report());
  }

  /** The findings that no later request can undo. */
  proven(): Finding[] {
    return this.#report.findings;
  }

  /** Possible findings, which depend on a setting of the client that no request shows. */
  doubts(): Finding[] {
    return this.#test?.unknownTopics.doubts.findings ?? [];
  }

  /** Whether the test has made a node, a disk or the network fail. */
  hasHadFailureSince(ms: number): boolean {
    return !this.#brokers.isCalmSince(ms) || this.#brokers.hasDiskFault();
  }

  #withStanding(standing: Report): Finding[] {
    for (const check of this.#checks) check.standing?.(standing);
    const all = new Report(undefined, this.#test ? undefined : new MemoryBudget(Infinity));
    for (const finding of [...this.#report.findings, ...standing.findings]) all.merge(finding);
    return all.findings;
  }

  /** The findings that tell why records have not reached their consumer: a start at the end, or a misspelt topic. It does not wait. */
  unreadRecords(): Finding[] {
    const report = new Report();
    for (const check of this.#test?.ofUnreadRecords ?? []) check.standing?.(report);
    return report.findings.filter(({ kind }) => kind !== 'incomplete');
  }

  clear(): void {
    for (const check of this.#checks) check.clear?.();
    this.account.clear();
    this.#report.clear();
  }

  /** A partition cannot be read while its leader moves, or while a busy machine has made a broker miss its heartbeats. */
  async #awaitLeaders(): Promise<void> {
    const untilMs = systemClock.elapsed() + LEADERS_MS;
    while (this.#brokers.awaitsLeaders() && systemClock.elapsed() < untilMs) await sleep(systemClock, RECHECK_MS);
  }

  /** The markers of a transaction follow the response to its end. Resolves to false if some that matter are still missing. */
  async #awaitMarkers(): Promise<boolean> {
    const untilMs = systemClock.elapsed() + MARKERS_MS;
    let ending: readonly string[] | undefined;
    while (this.#test?.reads.awaitsMarkers && ending?.length !== 0) {
      const leftMs = untilMs - systemClock.elapsed();
      if (leftMs <= 0) return false;
      const listing = this.#brokers.endingTransactions().catch(() => undefined);
      const ids = await within(systemClock, leftMs, listing, undefined);
      if (ids !== undefined) ending = ending?.filter((id) => ids.includes(id)) ?? ids;
      await sleep(systemClock, RECHECK_MS);
    }
    return true;
  }

  #requestOf(link: Link, api: string, version: number): SeenRequest {
    const { client } = link;
    return {
      api,
      version,
      client,
      link,
      order: ++this.#order,
      arrivedMs: systemClock.elapsed(),
      atMs: this.#brokers.now(),
    };
  }

  #requested(exchange: Exchange, request: SeenRequest): Outcome[] {
    checkVersion(this.#report, exchange, request);
    const outcomes: Outcome[] = [];
    for (const check of this.#checksByApi.get(exchange.api.apiKey) ?? []) {
      const outcome = check.requested?.(exchange, request);
      if (outcome !== undefined) outcomes.push(outcome);
    }
    const ofAccount = this.account.requested(exchange, request);
    if (ofAccount !== undefined) outcomes.push(ofAccount);
    return outcomes;
  }

  #listener(onDropped: (kinds: readonly FindingKind[]) => void): AccountListener {
    const tell = (event: (check: Check) => void): void => this.#checks.forEach(event);
    return {
      delivered: (delivery) => tell((check) => check.delivered?.(delivery)),
      accepted: (commit, source) => tell((check) => check.accepted?.(commit, source)),
      committed: (commit) => tell((check) => check.committed?.(commit)),
      beganAtEnd: (start) => tell((check) => check.beganAtEnd?.(start)),
      createdAutomatically: (...event) => tell((check) => check.createdAutomatically?.(...event)),
      overflowed: (part) => onDropped(DEPENDENT_KINDS[part]),
    };
  }

  #beforeDeletion(exchange: Exchange): void {
    if (this.#test === undefined) return;
    const deletion = exchange.bodyOf(DeleteTopics.request);
    const named =
      exchange.bodyOf(DeleteRecords.request)?.topics ??
      (deletion && [...deletion.topics, ...deletion.topicNames.map((name) => ({ name }))]);
    if (named === undefined) return;
    const topicIds = new Set(named.flatMap((each) => this.#stored.topicOf(each)?.id ?? []));
    this.#test.writes.scanNow(topicIds);
    for (const check of this.#checks) check.inspect?.();
    if (deletion !== undefined) for (const check of this.#checks) check.beforeDeletion?.(topicIds);
  }

  #closed(link: Link): void {
    if (link.disturbedRequests > 0 || !this.#brokers.isRunning(link.nodeId)) link.isBroken = true;
    for (const check of this.#checks) check.closed?.(link);
    this.account.fetches.closed(link);
  }
}

/** Until this request has ended, a failure is not attributed to the client. */
function followFault(
  { client, link }: SeenRequest,
  begun: BegunRequest,
  outcomes: readonly Outcome[],
  brokers: ObservedBrokers,
): void {
  client.disturbedRequests++;
  link.disturbedRequests++;
  const end = (isDelivered: boolean, ofFault?: unknown): void => {
    client.disturbedRequests--;
    link.disturbedRequests--;
    client.disturbedAtMs = systemClock.elapsed();
    link.isBroken ||= !isDelivered;
    for (const outcome of outcomes) outcome.ended?.(isDelivered, ofFault);
  };
  const answered = (frame: unknown): void =>
    end(begun.closing === undefined && !link.context.isClosed, brokers.answerOfFault(frame));
  if (begun.reply instanceof Promise) begun.reply.then(answered, () => end(false));
  else answered(begun.reply);
}
