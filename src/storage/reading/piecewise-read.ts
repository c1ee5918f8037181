import type { StreamedBytes } from '../../wire/index.ts';
import { HeaderCheck } from './header-check.ts';
import type { ReadPlan, ReadView } from './read-plan.ts';

/** The bytes of a read plan, read in pieces while they are sent. */
export class PiecewiseRead implements StreamedBytes {
  readonly length: number;
  readonly #plan: ReadPlan;
  /** Whether the plan is still valid. */
  readonly #holds: () => boolean;
  /** One for each part of the plan. */
  readonly #checks: readonly HeaderCheck[];
  #part = 0;
  /** Number of bytes read of the current part. */
  #done = 0;

  constructor(plan: ReadPlan, epochs: ReadView['epochs'], holds: () => boolean) {
    this.length = plan.sizeInBytes;
    this.#plan = plan;
    this.#holds = holds;
    this.#checks = plan.parts.map((part) => new HeaderCheck(part, epochs));
  }

  /** The first requested offset, and the one after the last complete batch. */
  get offsets(): readonly [from: number, to: number] {
    const { parts, endOffset } = this.#plan;
    return [parts[0]?.fromOffset ?? endOffset, endOffset];
  }

  /** Returns 0 if the bytes were removed or are damaged. @throws FileError */
  read(target: Buffer): number | Promise<number> {
    const part = this.#plan.parts[this.#part];
    if (part === undefined || part.segment.isRemoved || !this.#holds()) return 0;
    const check = this.#checks[this.#part] as HeaderCheck;
    const range = target.subarray(0, Math.min(target.length, part.bytes - this.#done));
    const position = part.position + this.#done;
    this.#done += range.length;
    if (this.#done === part.bytes) {
      this.#part++;
      this.#done = 0;
    }
    const { segment } = part;
    const checked = (read: number): number => {
      if (read < range.length || !this.#holds()) return 0;
      if (check.damageIn(range, position) === undefined) return read;
      // The next read verifies the whole range before it is sent.
      segment.verified.distrust(segment.size);
      return 0;
    };
    if (segment.isWarm(position, range.length)) return checked(segment.read(range, position));
    return segment.readLater(range, position).then(checked);
  }
}
