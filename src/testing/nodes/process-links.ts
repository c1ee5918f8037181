import type { PausableClock } from '../../base/index.ts';
import { connectTcp, type Connect, type Link } from '../../network/index.ts';
import type { BegunRequest, Interceptor } from '../../server/index.ts';

/** The connections of a broker in a shared process. They pause and close as if the broker had its own process. */
export class ProcessLinks {
  readonly #clock: PausableClock;
  readonly #open = new Set<Link>();
  #isCut = false;

  constructor(clock: PausableClock) {
    this.#clock = clock;
  }

  /** Connections to other nodes. */
  readonly connect: Connect = async (to, events) => {
    if (this.#isCut) throw new Error('the broker was killed');
    const link = await connectTcp(to, {
      data: (bytes) => this.#clock.whenRunning(() => events.data(bytes)),
      closed: (error) => {
        this.#open.delete(link);
        this.#clock.whenRunning(() => events.closed(error));
      },
    });
    if (this.#isCut) link.close();
    else this.#open.add(link);
    return link;
  };

  /** Closes the connections to other nodes, and stops answering requests. */
  cut(): void {
    this.#isCut = true;
    for (const link of this.#open) link.close();
  }

  /** Requests of clients and other nodes wait while the broker is paused. */
  paused(next: Interceptor): Interceptor {
    return (frame, connection, run) => {
      if (this.#isCut) return { ready: undefined, reply: new Promise(() => {}), timing: undefined };
      if (!this.#clock.isPaused) return next(frame, connection, run);
      // The buffer of the frame is reused.
      const kept = Buffer.from(frame);
      const begun = new Promise<BegunRequest>((begin) =>
        this.#clock.whenRunning(() => begin(next(kept, connection, (change, other = kept) => run(change, other)))),
      );
      return {
        ready: begun.then(({ ready }) => ready),
        reply: begun.then(({ reply }) => reply),
        timing: undefined,
      };
    };
  }
}
