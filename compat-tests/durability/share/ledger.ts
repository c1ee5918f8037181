/**
 * What the members have printed. A member releases every 25th record at its first delivery, and accepts all others. Its lines:
 *
 *   delivered TIME PARTITION OFFSET DELIVERY_COUNT   a poll has returned the record
 *   confirmed TIME PARTITION OFFSET DELIVERY_COUNT   the broker has confirmed its acceptance
 *   idle TIME                                        a poll has returned nothing
 */

interface Event {
  readonly member: string;
  readonly timeMs: number;
  readonly deliveryCount: number;
}

interface Delivery extends Event {
  /** The broker has sent the record after this time. A client can keep records in a buffer, but not over two empty polls. */
  readonly sentAfterMs: number;
}

export class Ledger {
  /** By `partition-offset`. */
  readonly #deliveries = new Map<string, Delivery[]>();
  readonly #confirmations = new Map<string, Event>();
  /** By member: the times of its last two empty polls, and the number of its confirmed records. */
  readonly #idleMs = new Map<string, readonly [number, number]>();
  readonly #confirmedBy = new Map<string, number>();

  note(member: string, line: string): void {
    const [what, ...fields] = line.split(' ');
    const [timeMs = 0, partition, offset, deliveryCount = 0] = fields.map(Number);
    const record = `${partition}-${offset}`;
    const [sentAfterMs, lastIdleMs] = this.#idleMs.get(member) ?? [0, 0];
    const event = { member, timeMs, deliveryCount };
    if (what === 'idle') this.#idleMs.set(member, [lastIdleMs, timeMs]);
    if (what === 'delivered')
      this.#deliveries.set(record, [...(this.#deliveries.get(record) ?? []), { ...event, sentAfterMs }]);
    if (what !== 'confirmed') return;
    if (!this.#confirmations.has(record)) this.#confirmations.set(record, event);
    this.#confirmedBy.set(member, this.confirmedBy(member) + 1);
  }

  confirmedBy(member: string): number {
    return this.#confirmedBy.get(member) ?? 0;
  }

  /** Whether the member has had no records in its buffer at some time after `timeMs`. */
  wasIdleAfter(member: string, timeMs: number): boolean {
    return (this.#idleMs.get(member)?.[0] ?? 0) > timeMs;
  }

  /** @param ends the end offset of each partition */
  neverDelivered(ends: readonly number[]): string[] {
    const records = ends.flatMap((length, partition) =>
      Array.from({ length }, (_, offset) => `${partition}-${offset}`),
    );
    return records.filter((record) => !this.#deliveries.has(record));
  }

  /** The deliveries that a broker must have made after it had confirmed the acceptance of the record. */
  deliveredAfterConfirmation(): string[] {
    return [...this.#confirmations].flatMap(([record, confirmed]) =>
      (this.#deliveries.get(record) ?? [])
        .filter(
          ({ sentAfterMs, timeMs, deliveryCount }) =>
            sentAfterMs > confirmed.timeMs || (timeMs > confirmed.timeMs && deliveryCount > confirmed.deliveryCount),
        )
        .map((delivery) => `${record}: confirmed ${JSON.stringify(confirmed)}, delivered ${JSON.stringify(delivery)}`),
    );
  }
}
