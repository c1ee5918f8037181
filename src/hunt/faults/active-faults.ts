/** The faults of one run, and what they have done so far. */
import { systemClock } from '../../base/index.ts';
import type { FaultDecision, FaultRequest, FaultRule } from '../../test-kit/index.ts';
import type { Event, OpenHistory } from '../history/history.ts';
import type { Feed, Outgoing } from '../service/input.ts';
import type { RelayedRequest } from '../service/relay.ts';
import type { Effect, Stage } from './fault.ts';
import type { Fault } from './kinds.ts';
import { describeEffect, requestFault } from './request-fault.ts';

export interface FaultEvent extends Event {
  readonly fault: Fault;
  readonly request?: RelayedRequest | undefined;
}

export class ActiveFaults {
  readonly events: FaultEvent[] = [];
  readonly #planned: readonly Fault[];
  readonly #history: OpenHistory;
  readonly #begun = new Set<Fault>();
  readonly #ofTurbulence: Fault[] = [];
  #effects: readonly Effect[] = [];

  constructor(planned: readonly Fault[], history: OpenHistory) {
    this.#planned = planned;
    this.#history = history;
  }

  /** The rules that the brokers apply themselves. */
  get brokerRules(): FaultRule[] {
    return this.#planned.flatMap((fault) => (fault.kind === 'request' ? fault.rule : []));
  }

  /** The planned faults that have not begun. */
  get pending(): Fault[] {
    return this.#planned.filter((fault) => !this.#begun.has(fault));
  }

  /** Those that have begun, in the order in which a replay needs them. */
  get used(): Fault[] {
    const all = [...this.#planned.filter((fault) => this.#begun.has(fault)), ...this.#ofTurbulence.toReversed()];
    return [...new Map(all.map((fault) => [JSON.stringify(fault.rule), fault])).values()];
  }

  get outageEndMs(): number {
    return Math.max(...this.#effects.map(({ outageEndMs }) => outageEndMs?.() ?? -Infinity));
  }

  get missed(): string | undefined {
    return this.#effects.map(({ missed }) => missed?.()).find(Boolean);
  }

  arm(stage: Omit<Stage, 'tell'>): void {
    this.#effects = this.#planned.map((fault) =>
      fault.arm({ ...stage, tell: (...event) => this.#tell(fault, ...event) }),
    );
  }

  /** Each fault sees each request, because it counts them. */
  readonly decide: FaultDecision = (request) => this.#effects.map(({ decide }) => decide?.(request)).find(Boolean);

  replyOf(api: string, reply: unknown): unknown {
    return this.#effects.reduce((changed, { replyOf }) => replyOf?.(api, changed) ?? changed, reply);
  }

  readonly outgoing: Feed['outgoing'] = async (topic, number, record) => {
    let planned: readonly Outgoing[] = [{ record }];
    for (const { outgoing } of this.#effects) planned = (await outgoing?.(topic, number, planned)) ?? planned;
    return planned;
  };

  holdsInput(stepsLeft: number): boolean {
    return this.#effects.some(({ holdsInput }) => holdsInput?.(stepsLeft));
  }

  /** For each request that a broker changes. The rule can also be one that an attached test has added. */
  readonly onChange = (rule: FaultRule, request: FaultRequest, isOfTurbulence: boolean): void => {
    const fault = isOfTurbulence ? requestFault(rule) : this.#planned.find((each) => each.rule === rule);
    if (fault === undefined) return;
    if (isOfTurbulence) this.#ofTurbulence.push(fault);
    this.#tell(fault, describeEffect(rule, request));
  };

  #tell(fault: Fault, text: string, details: Parameters<Stage['tell']>[1] = {}): void {
    this.events.push({ atMs: systemClock.elapsed(), fault, text, ...details });
    this.#begun.add(fault);
    if (!fault.isHarmless) this.#history.busyMs = systemClock.elapsed();
  }
}
