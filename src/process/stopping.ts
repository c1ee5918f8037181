import { SpareFiles, systemClock, type Logger } from '../base/index.ts';
import type { Broker } from '../broker/index.ts';
import { failureLines, printError } from './print-error.ts';
import { isUnderNohup, onPackageManagerEnded } from './launcher.ts';
import { signalExitCode } from './signal-exit-code.ts';
import type { UserCommand } from './user-command.ts';

const EXIT_FAILED = 1;

/**
 * A second Ctrl-C counts only after this time, because npm forwards a SIGINT that the terminal has already sent to all
 * its processes, and because users press Ctrl-C twice.
 */
const REPEAT_MS = 1_000;

/** A broker, or a cluster of them. */
export type Stoppable = Pick<Broker, 'close'> & Partial<Pick<Broker, 'failed'>>;

/** Stops the process on a signal, or when the broker fails. */
export class Stopping {
  readonly #logger: Logger;
  readonly #spareFiles = new SpareFiles();
  readonly #ignorePackageManager: () => void;
  readonly #awaitsCommand: boolean;
  #broker: Stoppable | undefined;
  #command: UserCommand | undefined;
  #requestedAtMs: number | undefined;
  #unfinished: Promise<void> | undefined;
  #dependent: { close(): Promise<void> } | undefined;
  #cleanUp: (() => void) | undefined;
  #hasFailed = false;
  #hasController = true;

  /**
   * Installs the signal handlers.
   * @param awaitsCommand whether a command is to run, so that a stop before it is no success
   */
  constructor(logger: Logger, awaitsCommand = false) {
    this.#awaitsCommand = awaitsCommand;
    this.#logger = logger;
    process.on('SIGINT', () => {
      // Overwrite the `^C` that the terminal prints.
      if (process.stderr.isTTY) process.stderr.write('\r');
      this.#stop('SIGINT', 'Stopping… Press Ctrl-C again to stop at once; the next start then takes longer');
    });
    process.on('SIGTERM', () => this.#stop('SIGTERM', 'Stopping: received SIGTERM'));
    process.on('SIGHUP', () => {
      if (isUnderNohup()) this.#ignorePackageManager();
      else this.#stop('SIGHUP', 'Stopping: the terminal was closed (SIGHUP)');
    });
    this.#ignorePackageManager = onPackageManagerEnded(() =>
      this.#stop('SIGTERM', 'Stopping: the package manager that started this broker has ended'),
    );
  }

  /** Stops the broker when the process that started it has ended. That process also contained the controller. */
  supervisorEnded(): void {
    this.#hasController = false;
    this.#stop('SIGTERM', 'Stopping: the process that started this cluster has ended');
  }

  /** Stops as SIGTERM does, and leaves a stop that has begun alone. */
  request(message: string): void {
    if (!this.isRequested) this.#stop('SIGTERM', message);
  }

  /** Stops the broker when standard input ends, which also happens when the process at the other end is killed. */
  followInput(input: NodeJS.ReadStream): void {
    input.on('close', () => this.#stop('SIGTERM', 'Stopping: standard input has ended')).resume();
  }

  /** From now on, signals stop the broker cleanly. */
  started(broker: Stoppable): void {
    this.#broker = broker;
    this.#spareFiles.hold(systemClock);
    void broker.failed?.then((error) => this.#fail(broker, error));
  }

  /**
   * From now on, signals go to the command, which can still use the broker. Its end stops the broker, and gives the exit code.
   * @param report runs between the two, and can change the code
   */
  follow(command: UserCommand, report?: (code: number) => Promise<number>): void {
    this.#command = command;
    if (process.platform !== 'win32')
      for (const signal of ['SIGQUIT', 'SIGUSR2'] as const) process.on(signal, () => command.signal(signal));
    if (this.isRequested) command.signal('SIGTERM');
    const reported = command.ended.then(async (code) => {
      try {
        return (await report?.(code)) ?? code;
      } catch (error) {
        printError(error as Error, 'the findings could not be reported: ');
        return code === 0 ? EXIT_FAILED : code;
      }
    });
    void reported.then(async (code) => {
      try {
        if (this.#broker !== undefined) await this.#close(this.#broker);
        process.exit(code);
      } catch (error) {
        printError(error as Error, 'the broker did not stop cleanly: ');
        process.exit(code === 0 ? EXIT_FAILED : code);
      }
    });
  }

  /** Closes a client of the broker before the broker. */
  closeFirst(dependent: { close(): Promise<void> }): void {
    this.#dependent = dependent;
  }

  /** Runs this function when the process ends, for whichever reason that it can notice. */
  atEnd(cleanUp: () => void): void {
    process.once('exit', (this.#cleanUp = cleanUp));
  }

  /** Lets this work end before the broker is closed. */
  waitFor(work: Promise<void>): void {
    this.#unfinished = work.catch(() => {});
  }

  get isRequested(): boolean {
    return this.#requestedAtMs !== undefined;
  }

  #stop(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP', message: string): void {
    if (this.#command !== undefined) return this.#command.signal(signal);
    const now = systemClock.elapsed();
    if (this.#requestedAtMs !== undefined) {
      if (now - this.#requestedAtMs >= REPEAT_MS) process.exit(EXIT_FAILED);
      return;
    }
    this.#requestedAtMs = now;
    // The broker has not started yet, so no data was acknowledged.
    if (this.#broker === undefined) process.exit(signalExitCode(signal));
    this.#logger.info(message);
    this.#close(this.#broker).then(
      () => this.#exit(signal),
      (error: Error) => {
        printError(error, 'the broker did not stop cleanly: ');
        process.exit(EXIT_FAILED);
      },
    );
  }

  async #close(broker: Stoppable): Promise<void> {
    this.#spareFiles.release();
    if (this.#unfinished !== undefined) await this.#unfinished;
    if (this.#dependent !== undefined) await this.#dependent.close();
    return broker.close({ handsOver: this.#hasController });
  }

  #exit(signal: NodeJS.Signals): void {
    if (this.#hasFailed) process.exit(EXIT_FAILED);
    if (signal !== 'SIGHUP') process.exit(this.#awaitsCommand ? signalExitCode(signal) : 0);
    this.#cleanUp?.();
    // At a normal exit, Node aborts if its terminal is closed.
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }

  /** Stops the process, as Apache Kafka does when the last log directory or the metadata log fails. */
  async #fail(broker: Stoppable, error: Error): Promise<void> {
    this.#hasFailed = true;
    // Printed first, because other brokers may need minutes to take over.
    const before = this.isRequested ? 'the broker did not stop cleanly: ' : 'the broker cannot go on: ';
    process.stderr.write(failureLines(error, before));
    await this.#close(broker).catch(() => {});
    process.exit(EXIT_FAILED);
  }
}
