import { constants } from 'node:os';

/** The exit code that a shell reports for a process that this signal has ended. */
export const signalExitCode = (signal: NodeJS.Signals): number => 128 + constants.signals[signal];
