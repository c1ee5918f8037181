/** A range is recent for one to two periods after its use. */
const PERIOD_MS = 1_000;
/** A reader or writer needs one range in each period. Beyond this number, the oldest is forgotten. */
const MAX_RANGES = 32;

interface Range {
  from: number;
  to: number;
  readonly period: number;
}

/** The bytes of a file that were used in the last seconds. */
export class RecentRanges {
  /** In the order of their periods. */
  #ranges: readonly Range[] = [];

  add(from: number, to: number, nowMs: number): void {
    const period = Math.floor(nowMs / PERIOD_MS);
    for (const range of this.#ranges) {
      if (range.period !== period || from > range.to || to < range.from) continue;
      range.from = Math.min(range.from, from);
      range.to = Math.max(range.to, to);
      return;
    }
    const recent = this.#ranges.filter((range) => range.period >= period - 1);
    this.#ranges = recent.slice(1 - MAX_RANGES).concat({ from, to, period });
  }

  covers(from: number, to: number, nowMs: number): boolean {
    const oldest = Math.floor(nowMs / PERIOD_MS) - 1;
    for (let at = from; at < to;) {
      const before = at;
      for (const range of this.#ranges) if (range.period >= oldest && range.from <= at && at < range.to) at = range.to;
      if (at === before) return false;
    }
    return true;
  }
}
