/** Finds what the clients of a test do that would hurt in production (docs/testing/findings.md). */
import { holdProcess } from '../../base/index.ts';
import type { BrokerActivity } from '../../broker/index.ts';
import type { MemoryBudget } from '../../server/index.ts';
import type { PartitionOffset } from '../../client/index.ts';
import type { Finding, FindingKind, FindingMethods } from '../api/index.ts';
import type { ObservedBrokers } from '../traffic/observed-brokers.ts';
import type { CheckFactory } from './check.ts';
import { describeFindings } from './describing.ts';
import { allowedKinds, withoutAllowed } from './kinds.ts';
import { Observation } from './observation.ts';
import type { Report } from './report.ts';
import { RunReporter } from './run-reporter.ts';
import { placeKey } from '../traffic/stored-records.ts';

/** Gets the findings of some brokers before a test forgets them. Only `ottla run` has one, because the last check takes time. */
export interface Archive {
  readonly report: Report;
  /** Gets `Observation.doubts`. */
  readonly doubts?: Report;
  readonly sources: Set<Findings>;
  hasSeenRequests: boolean;
}

export class Findings {
  readonly #brokers: ObservedBrokers;
  readonly #extra: CheckFactory | undefined;
  readonly #budget: MemoryBudget | undefined;
  readonly #oldEnds = new Map<string, number>();
  #observation: Observation | undefined;
  #archive: Archive | undefined;
  #reporter: RunReporter | undefined;

  /** @param budget only for long-running brokers */
  constructor(brokers: ObservedBrokers, extra: CheckFactory | undefined, budget: MemoryBudget | undefined) {
    this.#budget = budget;
    this.#extra = extra;
    this.#brokers = brokers;
  }

  get observation(): Observation {
    return (this.#observation ??= new Observation(
      this.#brokers,
      this.#budget ?? { oldEnds: this.#oldEnds, extra: this.#extra },
    ));
  }

  activity(): BrokerActivity[] {
    return this.#brokers.activity();
  }

  /** The records of a data folder or a snapshot, which end at these offsets, are not those of the test. */
  noteOldRecords(ends: readonly (PartitionOffset & { readonly topicId: string })[]): void {
    this.#oldEnds.clear();
    for (const { topic: name, topicId: id, partition, offset } of ends)
      if (offset > 0) this.#oldEnds.set(placeKey({ topic: { name, id }, partition }), offset);
  }

  async list(allow: readonly FindingKind[]): Promise<Finding[]> {
    await this.#brokers.ready();
    this.#reporter?.allow(allow);
    return withoutAllowed(await this.#current(), allow);
  }

  /** Undefined unless a test has started the brokers under `ottla run`. */
  get reporter(): RunReporter | undefined {
    return this.#reporter;
  }

  /** Call it after the start, and after each clear or reset. */
  reportTo(folder: string): void {
    this.#reporter = new RunReporter(folder, this.observation);
  }

  get archive(): Archive | undefined {
    return this.#archive;
  }

  keepIn(archive: Archive | undefined): void {
    this.#archive = archive;
    archive?.sources.add(this);
  }

  /** Call it before a clear or a reset. */
  async keep(): Promise<void> {
    this.#reporter?.end(await this.#current());
    const archive = this.#archive;
    if (archive === undefined) return;
    archive.hasSeenRequests ||= this.observation.hasSeenRequests;
    for (const finding of await this.#current()) archive.report.merge(finding);
    for (const doubt of this.observation.doubts()) archive.doubts?.merge(doubt);
  }

  /** Gives the last findings to the archive. */
  async end(): Promise<void> {
    await this.keep();
    this.#archive?.sources.delete(this);
    this.#archive = undefined;
    this.#reporter = undefined;
  }

  /** Forgets everything about the clients, whose connections are closed. */
  reset(): void {
    this.#observation = undefined;
  }

  #current(): Promise<Finding[]> {
    return holdProcess(this.observation.findings());
  }
}

export class FindingsError extends Error {
  override name = 'FindingsError';
}

export function findingMethods(findings: Findings): FindingMethods {
  return {
    findings: async (options = {}) => findings.list(allowedKinds(options)),
    async assertNoFindings(options = {}) {
      const found = await findings.list(allowedKinds(options));
      if (found.length > 0) throw new FindingsError(describeFindings(found));
    },
  };
}
