import type { Clock } from '../../base/index.ts';
import type { Cluster } from '../../metadata/index.ts';

export interface RunningBrokersOptions {
  readonly nodeId: number;
  readonly cluster: Pick<Cluster, 'image' | 'brokerEpoch'>;
  /** `broker.session.timeout.ms` */
  readonly sessionMs: number;
  readonly clock: Clock;
}

/** Tells the processes of this cluster from those of a copy, which has the same ids. A process is named by its incarnation id. */
export class RunningBrokers {
  readonly #options: RunningBrokersOptions;
  readonly #startedAt: number;
  readonly #seen = new Set<string>();

  constructor(options: RunningBrokersOptions) {
    this.#options = options;
    this.#startedAt = options.clock.elapsed();
  }

  /** This process; undefined if another one has replaced it. */
  get own(): string | undefined {
    const { cluster, nodeId } = this.#options;
    const broker = cluster.image().brokers.get(nodeId);
    return broker?.epoch === cluster.brokerEpoch ? broker.incarnationId : undefined;
  }

  /** ms */
  get uptime(): number {
    return this.#options.clock.elapsed() - this.#startedAt;
  }

  /** Whether a call of `look` has found the process certainly running in this cluster. */
  wasSeen(process: string | undefined): boolean {
    return process !== undefined && this.#seen.has(process);
  }

  /** Whether the process has begun a controlled shutdown. */
  hasShutDown(process: string | undefined): boolean {
    const { brokers } = this.#options.cluster.image();
    return [...brokers.values()].some((each) => each.incarnationId === process && each.inControlledShutdown);
  }

  /** The ids of the unfenced brokers and of this one, by process. */
  look(): Map<string, number> {
    const { cluster, sessionMs } = this.#options;
    // The copy of a running cluster has the registrations of the original's brokers, until their sessions end.
    const hasOutlastedSessions = this.uptime > sessionMs;
    const running = new Map<string, number>();
    for (const { id, incarnationId, epoch, fenced } of cluster.image().brokers.values()) {
      if (fenced && incarnationId !== this.own) continue;
      running.set(incarnationId, id);
      if (hasOutlastedSessions || epoch >= cluster.brokerEpoch) this.#seen.add(incarnationId);
    }
    return running;
  }
}
