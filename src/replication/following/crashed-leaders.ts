import { directoryOf, LOST, type Partition } from '../../metadata/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { awaitsComparison, CRASHED_LEADER_WAIT_MS, type WithheldReplica } from '../withheld-replicas.ts';
import { designate, electReplica, type Choice } from './elect-replica.ts';
import { compareEnds, continuationsAt, type LogEnd, type OwnLog } from './log-ends.ts';
import type { LeaderRecoveryOptions } from './recovery-options.ts';

const PARTITIONS_PER_REQUEST = 250;

interface LongerLog extends LogEnd {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

interface Comparison extends OwnLog {
  readonly replica: WithheldReplica;
  readonly state: Partition;
  /** The brokers that have not told the end of their log. */
  readonly silent: Set<number>;
  readonly longer: LongerLog[];
  /** The brokers whose logs are longer, but do not continue this one. */
  readonly different: number[];
}

interface Election extends Comparison {
  readonly choice: Choice & LongerLog;
}

/**
 * Finds leaders for the partitions that this broker led last, if it may have lost unsynced records. No loss is known, so another
 * replica leads only if its log continues this one, and the wait has a limit.
 */
export class CrashedLeaders {
  readonly #options: LeaderRecoveryOptions;
  readonly #isClosed: () => boolean;
  /** On the monotonic clock. */
  #deadline: number | undefined;

  constructor(options: LeaderRecoveryOptions, isClosed: () => boolean) {
    this.#options = options;
    this.#isClosed = isClosed;
  }

  async recover(replicas: readonly WithheldReplica[]): Promise<void> {
    const { clock, logger } = this.#options;
    if (replicas.length > 0 && this.#deadline === undefined) {
      this.#deadline = clock.elapsed() + CRASHED_LEADER_WAIT_MS;
      logger.warn(
        `this broker may have lost unsynced records, so the partitions that it led last wait up to ${CRASHED_LEADER_WAIT_MS / 1_000} s for their other replicas; only \`ottla cluster recover\` should end the wait earlier`,
        { partitions: replicas.length },
      );
    }
    for (let at = 0; at < replicas.length && !this.#isClosed(); at += PARTITIONS_PER_REQUEST) {
      const comparisons = replicas.slice(at, at + PARTITIONS_PER_REQUEST).flatMap((each) => this.#begin(each) ?? []);
      const brokerIds = new Set(comparisons.flatMap(({ silent }) => [...silent]));
      await Promise.all([...brokerIds].map((id) => this.#ask(id, comparisons)));
      await this.#elect(comparisons.flatMap((each) => this.#decide(each) ?? []));
    }
  }

  #stateOf({ topicId, partition }: WithheldReplica): Partition | undefined {
    return this.#isClosed() ? undefined : this.#options.image().topics.byId(topicId)?.partitions[partition];
  }

  #isCurrent(replica: WithheldReplica, { partitionEpoch }: Partition): boolean {
    return this.#stateOf(replica)?.partitionEpoch === partitionEpoch;
  }

  get #hasWaited(): boolean {
    return this.#options.clock.elapsed() >= (this.#deadline ?? Infinity);
  }

  /** Undefined while the controller waits for an eligible replica. */
  #begin(replica: WithheldReplica): Comparison | undefined {
    const { directories, image, nodeId } = this.#options;
    const { topic, partition } = replica;
    const [state, log] = [this.#stateOf(replica), directories.log(topic, partition)];
    if (state === undefined || log === undefined || !awaitsComparison(state)) {
      if (this.#hasWaited) this.#giveUp(replica, 'an eligible replica has not returned');
      return undefined;
    }
    const others = state.replicas.filter(
      (id) => id !== nodeId && directoryOf(state, id) !== LOST && image().brokers.get(id) !== undefined,
    );
    const end = { offset: log.logEndOffset, epoch: log.epochOf(log.logEndOffset - 1) };
    // Each replica applies retention at its own time, to whole segments. A start elsewhere comes from a leader.
    const deletedEndOffset = log.logStartOffset === log.segmentSizes[0]?.[0] ? 0 : log.logStartOffset;
    const own = { topic, partition, leaderEpoch: state.leaderEpoch, deletedEndOffset, end };
    return { ...own, replica, state, silent: new Set(others), longer: [], different: [] };
  }

  async #ask(brokerId: number, comparisons: readonly Comparison[]): Promise<void> {
    const { image, peers } = this.#options;
    const broker = image().brokers.get(brokerId);
    const client = broker?.fenced === false && !broker.inControlledShutdown ? peers.to(brokerId) : undefined;
    if (broker === undefined || client === undefined) return;
    const asked = comparisons.filter(({ silent }) => silent.has(brokerId));
    for (const [{ silent, longer, different }, end] of await continuationsAt(client, asked)) {
      silent.delete(brokerId);
      if (end === 'different') different.push(brokerId);
      else if (end !== 'not longer') longer.push({ ...end, brokerId, brokerEpoch: broker.epoch });
    }
  }

  /** Releases the replica if no log continues it. */
  #decide(comparison: Comparison): Election | undefined {
    const { replica, state, silent, longer, different } = comparison;
    if (!this.#isCurrent(replica, state) || (silent.size > 0 && !this.#hasWaited)) return undefined;
    // Apache Kafka tells the current epoch instead of that of its last record.
    const hasEpochs = longer.every(({ epoch }) => epoch < state.leaderEpoch);
    const byPreference = state.replicas.flatMap((id) => longer.filter(({ brokerId }) => brokerId === id));
    const [best] = byPreference.toSorted((one, other) =>
      hasEpochs ? compareEnds(other, one) : other.offset - one.offset,
    );
    const first = state.replicas.find((id) => directoryOf(state, id) !== LOST);
    if (best !== undefined) return { ...comparison, choice: { ...best, state, isFirst: best.brokerId === first } };
    if (different.length > 0)
      this.#giveUp(replica, `the longer logs of the brokers ${different.join(', ')} do not continue its own`);
    else if (silent.size === 0) this.#options.release(replica);
    else this.#giveUp(replica, `the brokers ${[...silent].join(', ')} have not told the ends of their logs`);
    return undefined;
  }

  async #elect(elections: readonly Election[]): Promise<void> {
    // Without a controller, this replica could not be released either. The next round tries again.
    const codes = elections.length === 0 ? [] : await designate(this.#options, elections).catch(() => []);
    for (const [at, code] of codes.entries()) {
      if (this.#isClosed()) return;
      const { replica, choice, topic, partition, end, silent } = elections[at] as Election;
      // Apache Kafka's controller elects one partition at a time, and would take outdated replicas for a new reassignment.
      if (code === ErrorCode.INVALID_REQUEST && !this.#isCurrent(replica, choice.state)) continue;
      const result = await electReplica(this.#options, replica, choice, code).catch(String);
      if (typeof result === 'object')
        this.#options.logger.warn(`the log of a crashed leader is shorter than that of broker ${choice.brokerId}`, {
          topic,
          partition,
          logEndOffset: end.offset,
          longerEndOffset: choice.offset,
          ...result,
          ...(silent.size > 0 && { notCompared: [...silent].join() }),
        });
      else if (this.#hasWaited) {
        const error = typeof result === 'number' ? errorName(result) : result;
        this.#giveUp(replica, `the longer log of broker ${choice.brokerId} cannot be elected (${error})`);
      }
    }
  }

  #giveUp(replica: WithheldReplica, reason: string): void {
    const { topic, partition } = replica;
    if (this.#isClosed()) return;
    this.#options.logger.warn(`a crashed leader may lead again without its last records: ${reason}`, {
      topic,
      partition,
    });
    this.#options.release(replica);
  }
}
