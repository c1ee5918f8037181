import type { Clock } from './clock.ts';

const REDRAW_MS = 100;
const ERASE_LINE = '\r\x1b[K';

interface Screen {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Shows the progress of a long operation in one line, if the stream is a terminal. */
export class Progress {
  readonly #screen: Screen;
  readonly #clock: Clock;
  #drawnAt = -Infinity;

  constructor(screen: Screen, clock: Clock) {
    this.#screen = screen;
    this.#clock = clock;
  }

  show(text: string): void {
    const now = this.#clock.elapsed();
    if (this.#screen.isTTY !== true || now - this.#drawnAt < REDRAW_MS) return;
    this.#drawnAt = now;
    this.#screen.write(ERASE_LINE + text);
  }

  /** Removes the line. */
  clear(): void {
    if (this.#drawnAt >= 0) this.#screen.write(ERASE_LINE);
    this.#drawnAt = -Infinity;
  }
}
