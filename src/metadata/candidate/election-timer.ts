import type { Clock } from '../../base/index.ts';
import { NO_LEADER_ID, type Head } from './head.ts';
import type { OtherVoter } from './other-voter.ts';

/** A standby takes over from a leader that has neither written nor answered for this long. A busy node can be silent for seconds. */
const SILENCE_MS = 6_000;
/** Further time for a leader that answers, and after each takeover from one that was only slow. */
const GRACE_MS = 3_000;
/** After a takeover from a leader that was only slow, the standbys wait longer, up to this limit and for this time. */
const MAX_SILENCE_MS = 12_000;
const CAUTION_MS = 300_000;
/** One look at the store counts for no more than this, because a stalled machine may have stalled the leader too. */
const MAX_STEP_MS = 1_500;
/** After a longer time without the store, this node may have missed changes that a restored store lacks. */
const MAX_GAP_MS = 30_000;

type Leader = Pick<OtherVoter, 'state' | 'last' | 'current' | 'answeredAt'>;

/** Decides when a standby takes over. A wrong decision costs time, but never metadata. */
export class ElectionTimer {
  readonly #clock: Clock;
  readonly #voterOf: (id: number) => Leader | undefined;
  #head: Head | undefined;
  #lookedAt: number;
  #wasRead = false;
  #readAt = -Infinity;
  #hasWatchedLeader = false;
  /** The time since the head has changed, and the part of it in which the store has answered. */
  #unchangedMs = 0;
  #unchangedInStoreMs = 0;
  #caution: { readonly silenceMs: number; readonly untilMs: number } | undefined;
  /** The last leader, if it was replaced for its silence. It was only slow if it answers before `untilMs`. */
  #replaced: { readonly leader: Leader; readonly untilMs: number } | undefined;

  /** @param voterOf undefined for this node, and for a node that is not in the configs */
  constructor(clock: Clock, voterOf: (id: number) => Leader | undefined) {
    this.#clock = clock;
    this.#voterOf = voterOf;
    this.#lookedAt = clock.elapsed();
  }

  /** @param head undefined if it could not be read */
  looked(head: Head | undefined): void {
    const nowMs = this.#clock.elapsed();
    const stepMs = Math.min(nowMs - this.#lookedAt, MAX_STEP_MS);
    this.#unchangedMs += stepMs;
    if (this.#wasRead && head !== undefined) this.#unchangedInStoreMs += stepMs;
    this.#lookedAt = nowMs;
    this.#wasRead = head !== undefined;
    const before = this.#head;
    if (head === undefined) return;
    const hasChanged = head.epochId !== before?.epochId || head.writes !== before.writes;
    this.#hasWatchedLeader = nowMs - this.#readAt <= MAX_GAP_MS && (this.#hasWatchedLeader || hasChanged);
    this.#readAt = nowMs;
    if (!hasChanged) return;
    const leader = before && head.epochId !== before.epochId ? this.#voterOf(before.leaderId) : undefined;
    if (leader?.state === 'silent') this.#replaced = { leader, untilMs: nowMs + this.#silenceMs };
    this.#head = head;
    this.#unchangedMs = this.#unchangedInStoreMs = 0;
  }

  /** Call it when the state of a voter has changed. */
  voterChanged(): void {
    if (this.#replaced?.leader.state !== 'answers') return;
    if (this.#clock.elapsed() <= this.#replaced.untilMs) this.#beCautious();
    this.#replaced = undefined;
  }

  /** Call it when this node no longer leads, with the time of its last write. */
  deposed(wroteAtMs: number): void {
    this.#readAt = wroteAtMs;
    if (this.#clock.elapsed() - wroteAtMs <= this.#silenceMs + GRACE_MS) this.#beCautious();
  }

  /** Whether this node has seen a leader write, and has read the store ever since. */
  get hasWatchedLeader(): boolean {
    return this.#hasWatchedLeader;
  }

  /** Whether the leader of the last head seems to have ended. */
  get isDue(): boolean {
    const head = this.#head;
    if (head === undefined || head.leaderId === NO_LEADER_ID) return true;
    const leader = this.#voterOf(head.leaderId);
    const isOfEpoch = leader?.last?.epochId === head.epochId;
    // A wrong address refuses connections too, so the leader must have answered before.
    if (isOfEpoch && (leader.state === 'gone' || leader.current?.isLeader === false)) return true;
    // A leader that answers gets time for its own retries after an outage of the store.
    const hasAnswered = this.#clock.elapsed() - (leader?.answeredAt?.elapsedMs ?? -Infinity) < this.#silenceMs;
    if (leader?.state === 'answers' || hasAnswered) return this.#unchangedInStoreMs >= this.#silenceMs + GRACE_MS;
    return this.#unchangedMs >= this.#silenceMs;
  }

  /** The leader of the last head, if it has written lately. */
  get writing(): Head | undefined {
    return this.isDue || this.#unchangedMs >= this.#silenceMs ? undefined : this.#head;
  }

  get #silenceMs(): number {
    const caution = this.#caution;
    return caution !== undefined && this.#clock.elapsed() < caution.untilMs ? caution.silenceMs : SILENCE_MS;
  }

  #beCautious(): void {
    const silenceMs = Math.min(this.#silenceMs + GRACE_MS, MAX_SILENCE_MS);
    this.#caution = { silenceMs, untilMs: this.#clock.elapsed() + CAUTION_MS };
  }
}
