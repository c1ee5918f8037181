/** What a signal does to the first process of a container. */
import { DockerError } from './docker-error.ts';

/** In the order of their numbers on Linux. */
const NAMES =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );
const MAX_NUMBER = 64;
const SIGNALLED = 128;

export interface Signal {
  /** Undefined if the process goes on. */
  readonly exitCode: number | undefined;
  readonly isKill: boolean;
}

/** Java shuts down after HUP, INT and TERM. The first process does not get a signal that it has no handler for. Throws DockerError. */
export function signalOf(given: string): Signal {
  const number = /^\d+$/.test(given) ? Number(given) : NAMES.indexOf(given.toUpperCase().replace(/^SIG/, '')) + 1;
  const name = NAMES[number - 1] ?? '';
  if (number < 1 || number > MAX_NUMBER) throw new DockerError(400, `invalid signal: ${given}`);
  if (/^(STOP|ILL|BUS|FPE|SEGV)$/.test(name))
    throw new DockerError(501, `Ottla does not take the signal ${name}: use pause or KILL`);
  return { exitCode: /^(HUP|INT|TERM|KILL)$/.test(name) ? SIGNALLED + number : undefined, isKill: name === 'KILL' };
}

export const KILL = signalOf('KILL');
