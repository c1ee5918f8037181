import { nextTurn, systemClock } from '../../base/index.ts';

/** Turns of the event loop. */
const CLOSING_TURNS = 6;

/** The end of a process can be seen before that of its sockets, each of which has its last bytes, its end and its close to pass on. */
export async function letConnectionsClose(): Promise<void> {
  for (let turn = 0; turn < CLOSING_TURNS; turn++) await nextTurn(systemClock);
}
