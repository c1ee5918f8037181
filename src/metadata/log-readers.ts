import type { Logger } from '../base/index.ts';
import { MetadataLogError } from './metadata-log-error.ts';

export interface LogReadersOptions {
  readonly directory: string;
  /** No broker has fetched the records from this offset on before this run. */
  readonly unreadFrom: number;
  /** Awaited before the first broker gets records. Must store that `unreadFrom` no longer holds. */
  readonly onFirst?: () => Promise<void>;
  readonly onLost: (error: MetadataLogError) => void;
  readonly logger: Logger;
}

interface Copy {
  readonly endOffset: number;
  readonly diverges: () => boolean;
  /** Whether it has changes that a rebuild has left out. */
  readonly isLeftOut: () => boolean;
}

/**
 * Finds brokers with metadata that the controller lacks, because its folder was lost or restored from a backup. Offsets
 * and epochs alone do not show this: such a controller uses the same ones again for other records. But no copy of this
 * log can be longer than what the controller has served.
 */
export class LogReaders {
  readonly #options: LogReadersOptions;
  readonly #admitted = new Set<number>();
  #isStored = false;
  #storing: Promise<void> | undefined;

  constructor(options: LogReadersOptions) {
    this.#options = options;
  }

  /** Must be awaited before an admitted reader gets records. Rejects with FileError. */
  untilStored(): Promise<void> | undefined {
    if (this.#isStored || this.#admitted.size === 0) return undefined;
    return (this.#storing ??= this.#options
      .onFirst?.()
      .then(() => void (this.#isStored = true))
      .finally(() => (this.#storing = undefined)));
  }

  /** Admits a reader without a check. */
  add(brokerId: number): void {
    this.#admitted.add(brokerId);
  }

  /** Whether a broker may continue its copy from this log. */
  admit(brokerId: number, copy: Copy): boolean {
    if (this.#admitted.has(brokerId)) return true;
    const isPrefix = copy.endOffset <= this.#options.unreadFrom && !copy.diverges();
    if (isPrefix && !copy.isLeftOut()) this.add(brokerId);
    // `unreadFrom` is beyond the skipped offsets only if a broker has followed in an earlier run.
    else this.#refuse(brokerId, copy.endOffset, isPrefix || this.#admitted.size > 0);
    return this.#admitted.has(brokerId);
  }

  #refuse(brokerId: number, endOffset: number, hasFollowers: boolean): void {
    const { directory, onLost, logger } = this.#options;
    const message =
      `broker ${brokerId} has metadata up to offset ${endOffset} that ${directory} lacks: the folder of this controller ` +
      'was lost, is an older backup, or was rebuilt without this copy. Put the current folder back, or run `ottla controller rebuild`. ' +
      "To give up that metadata instead, stop the broker and remove the broker's folder __cluster_metadata-0";
    // One broker with a wrong folder must not stop a controller that others follow.
    if (hasFollowers) logger.error(message);
    else onLost(new MetadataLogError(message));
  }
}
