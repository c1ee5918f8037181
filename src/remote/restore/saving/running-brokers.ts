import type { Clock } from '../../../base/index.ts';
import type { Cluster, MetadataImage } from '../../../metadata/index.ts';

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
  readonly #beforeShutdown = new Set<string>();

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

  /** Whether `look` or `follow` has found the process certainly running in this cluster. */
  wasSeen(process: string | undefined): boolean {
    return process !== undefined && this.#seen.has(process);
  }

  /** A process that begins a controlled shutdown in these metadata runs in this cluster. */
  follow({ brokers }: MetadataImage): void {
    for (const { incarnationId, inControlledShutdown } of brokers.values())
      if (!inControlledShutdown) this.#beforeShutdown.add(incarnationId);
      else if (this.#beforeShutdown.delete(incarnationId)) this.#seen.add(incarnationId);
  }

  /** The ids of the unfenced brokers and of this one, by process. */
  look(): Map<string, number> {
    const { cluster, sessionMs } = this.#options;
    this.follow(cluster.image());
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
