import { PausableClock, type Clock, type MemoryFileSystem } from '../../../src/base/index.ts';
import type { Connect } from '../../../src/network/index.ts';

/** The file system, clock and network of a simulated process. */
export class Process {
  readonly fs: MemoryFileSystem;
  readonly clock: PausableClock;
  readonly connect: Connect;
  #isConnected = true;

  constructor(fs: MemoryFileSystem, clock: Clock, connect: Connect) {
    this.fs = fs;
    this.clock = new PausableClock(clock);
    this.connect = (to, events) =>
      this.#isConnected ? connect(to, events) : Promise.reject(new Error('the process was killed'));
  }

  /** Prevents new connections, so that a killed process can end without reaching another machine. */
  disconnect(): void {
    this.#isConnected = false;
  }
}
