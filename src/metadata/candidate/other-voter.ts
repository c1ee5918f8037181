import { Backoff, sleep, type Clock } from '../../base/index.ts';
import type { Voter } from '../../config/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { NodeClient, NodeUnavailableError } from '../../adapters/network/index.ts';
import { AnnounceCandidate, DescribeCandidate, ErrorCode, errorName, type Infer } from '../../wire/index.ts';
import type { CandidateOptions } from './options.ts';

/** The pause between requests: after a change, which others often follow, and at most. */
const PAUSES_MS = [30, 500] as const;
const TIMEOUT_MS = 4_000;
/** A proxy that restarts refuses connections for about a second. */
const GONE_AFTER_MS = 1_200;

export type Description = Infer<typeof DescribeCandidate.response>;

/**
 * The outcome of the last request:
 * - `refuses`: its port refuses connections
 * - `gone`: it has done so for some time
 * - `silent`: it has not responded, or has refused the request
 * - `without store`: it runs, but is no candidate
 */
type VoterState = 'not asked' | 'answers' | 'refuses' | 'gone' | 'silent' | 'without store';

/** Asks another voter again and again what it has read. No election depends on it for its safety. */
export class OtherVoter {
  readonly id: number;
  readonly name: string;
  state: VoterState = 'not asked';
  /** Why it is in another state than `answers`. */
  problem = 'it was not asked yet';
  /** Its last response, however old. */
  last: Description | undefined;
  /** The time of that response, on the monotonic clock and on the wall clock. */
  answeredAt: { readonly elapsedMs: number; readonly nowMs: number } | undefined;
  /** The wall clock time at which this node's copy last had no more than the voter has now; -1 if unknown. */
  lastCaughtUpMs = -1;
  #target: { readonly endOffset: number; readonly nowMs: number } | undefined;
  #refusesSinceMs = 0;
  readonly #ownId: number;
  readonly #client: NodeClient;
  readonly #clock: Clock;
  #isClosed = false;

  constructor(voter: Voter, { nodeId, connect, clock }: CandidateOptions) {
    this.id = voter.id;
    this.name = `voter ${voter.id} at ${formatAddress(voter)}`;
    this.#ownId = nodeId;
    this.#clock = clock;
    this.#client = new NodeClient({ host: voter.host, port: voter.port, clientId: `voter-${nodeId}`, connect, clock });
  }

  /** Its response to the last request, if there was one. */
  get current(): Description | undefined {
    return this.state === 'answers' ? this.last : undefined;
  }

  /** Resolves after `close`. Calls `onChanged` when its state, its epoch or its role has changed. */
  async watch(ownEndOffset: () => number, onChanged: () => void): Promise<void> {
    const summary = (): string => `${this.state} ${this.last?.epoch} ${this.last?.isLeader}`;
    const pauses = new Backoff(...PAUSES_MS);
    while (!this.#isClosed) {
      const before = summary();
      this.#target ??= { endOffset: ownEndOffset(), nowMs: this.#clock.now() };
      // A closed connection says nothing about the process, but the next attempt does.
      if ((await this.#ask()) === 'closed' && !this.#isClosed) await this.#ask();
      if (summary() !== before) {
        pauses.reset();
        onChanged();
      }
      if (this.state === 'without store') await this.#announce();
      await sleep(this.#clock, pauses.nextMs());
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  async #ask(): Promise<NodeUnavailableError['reason'] | undefined> {
    try {
      this.#take(await this.#client.send(DescribeCandidate, {}, { timeoutMs: TIMEOUT_MS }));
      return undefined;
    } catch (error) {
      if (!(error instanceof NodeUnavailableError)) throw error;
      const { reason, message } = error;
      if (reason === 'no common version') this.#fail('without store', 'it runs without ottla.controller.store');
      else this.#fail(reason === 'no connection' ? this.#refused() : 'silent', message);
      return reason;
    }
  }

  #refused(): VoterState {
    const nowMs = this.#clock.elapsed();
    if (this.state !== 'refuses' && this.state !== 'gone') this.#refusesSinceMs = nowMs;
    return nowMs - this.#refusesSinceMs < GONE_AFTER_MS ? 'refuses' : 'gone';
  }

  /** Lets the only controller list this node, so that `cluster health` shows an unfinished move. Other voters lack the API. */
  async #announce(): Promise<void> {
    try {
      await this.#client.send(AnnounceCandidate, { nodeId: this.#ownId }, { timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof NodeUnavailableError)) throw error;
    }
  }

  #take(description: Description): void {
    const { errorCode, nodeId, endOffset } = description;
    if (errorCode !== ErrorCode.NONE) return this.#fail('silent', `it returns ${errorName(errorCode)}`);
    if (nodeId !== this.id)
      return this.#fail('silent', `node ${nodeId} answers there; correct node.id or controller.quorum.voters`);
    this.state = 'answers';
    this.last = description;
    this.answeredAt = { elapsedMs: this.#clock.elapsed(), nowMs: this.#clock.now() };
    if (this.#target === undefined || endOffset < this.#target.endOffset) return;
    this.lastCaughtUpMs = this.#target.nowMs;
    this.#target = undefined;
  }

  #fail(state: VoterState, problem: string): void {
    this.state = state;
    this.problem = problem;
  }
}
