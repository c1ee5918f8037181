import { Slots } from '../../base/index.ts';

/** Number of concurrent writes to one disk in the thread pool, which reads and syncs also use. One log's write that waits for the disk must not delay other logs. */
const MAX_CONCURRENT_WRITES = 4;
/** Maximum size of one write, and of the buffer that each slot may keep. */
export const LARGEST_WRITE_BYTES = 4 * 1024 * 1024;

/**
 * Copies `parts`, `bytes` in total, into the buffer of the slot. The copy is valid until the next one, or until the slot is
 * released.
 */
export type CopyParts = (parts: readonly Buffer[], bytes: number) => Buffer;

/** Limits concurrent writes in the thread pool. Each slot has a reusable buffer. */
export class WriteSlots {
  readonly #slots = new Slots(MAX_CONCURRENT_WRITES);
  readonly #memory: Buffer[] = [];

  /** Calls `write` when a slot is free, and releases the slot when the returned promise is settled. */
  inTurn(write: (copy: CopyParts) => Promise<void>): Promise<void> {
    return this.#slots.run(() => this.#withMemory(write));
  }

  async #withMemory(write: (copy: CopyParts) => Promise<void>): Promise<void> {
    let memory = this.#memory.pop();
    try {
      await write((parts, bytes) => {
        if (memory === undefined || memory.length < bytes)
          memory = Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(bytes)));
        let at = 0;
        for (const part of parts) at += part.copy(memory, at);
        return memory.subarray(0, bytes);
      });
    } finally {
      if (memory !== undefined) this.#memory.push(memory);
    }
  }
}
