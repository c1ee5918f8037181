import type { Clock } from './clock.ts';

/** Resolves at the end of this turn of the event loop, so that other work can run. */
export const nextTurn = (clock: Pick<Clock, 'endOfTurn'>): Promise<void> =>
  new Promise((goOn) => clock.endOfTurn(goOn));

/** Resolves after the event loop has run its timers and polled its sockets again. */
export const laterTurn = (clock: Pick<Clock, 'endOfTurn'>): Promise<void> =>
  nextTurn(clock).then(() => nextTurn(clock));
