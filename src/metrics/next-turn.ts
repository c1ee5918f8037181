import type { Clock } from '../base/index.ts';

/** Lets the requests of clients pass. */
export const nextTurn = (clock: Clock): Promise<void> => new Promise((goOn) => clock.endOfTurn(goOn));
