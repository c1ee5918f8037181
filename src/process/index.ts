/** The process of a start: its log, its errors, its signals, and the command of the user. */
export { consoleLogger, LOG_FORMATS, isVerbose, openLog, type LogOptions } from './open-log.ts';
export { adviceOn, errorLines, exitOnUserError, exitWith, isUserError, printError } from './print-error.ts';
export { Stopping, type Stoppable } from './stopping.ts';
export { signalExitCode } from './signal-exit-code.ts';
export { UserCommand } from './user-command.ts';
