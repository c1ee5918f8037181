/** The types of the calls from a container's script to its programs, and of their results. */
import type { InMemoryFs } from 'just-bash/browser';
import type { Address } from '../../../adapters/network/index.ts';
import type { Variables } from '../../image/index.ts';

/** Stands in a text for a part that only the container would know. */
export const UNKNOWN = '\uffff';
export const SHELL = /^(ba|a|da)?sh$/;
/** Programs that run the command after their own arguments. */
export const WRAPPER = /^(command|env|nohup|sudo|timeout|tini|dumb-init|dockerize|wait[-_]for([-_]it)?)$/;

export interface Call {
  /** Without its folder and without `.sh`. */
  readonly name: string;
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: Variables;
  /** In a rehearsal: an earlier line that has run although its form is refused. */
  readonly doubt?: Outcome['refusal'];
  /** Reads standard input. */
  readonly input: () => Buffer;
  /** Undefined for a file that is neither mounted nor written by the script. */
  readonly read: (path: string) => Promise<string | undefined>;
  /** In a live container: its stop, or the end of a `timeout`. */
  readonly signal?: AbortSignal;
}

export interface Answer {
  readonly status: number;
  /** Undefined if only the status is known. */
  readonly stdout?: string;
  readonly stderr?: string;
  /** In a live container: the program has started a server, and does not end. */
  readonly isServer?: boolean;
}

/** A container that runs in real time, and whose commands share their files. A command ends at the first program or result that is unknown. */
export interface Live {
  readonly files: InMemoryFs;
  readonly signal: AbortSignal;
  readonly input: Buffer;
  /** Gets the output at once that the script does not use. Without it, the outcome has the output. */
  readonly print: ((output: Required<Pick<Answer, 'stdout' | 'stderr'>>) => void) | undefined;
  /** @param isPolling whether a change of the container may end it early */
  readonly sleep: (ms: number, signal: AbortSignal, isPolling: boolean) => Promise<void>;
}

/** `assumed`: that of a service that Ottla does not run, and that counts as ready. */
export type Listener = 'zookeeper' | 'other' | 'assumed';

/** Each function gives undefined for what Ottla does not have. */
export interface Programs {
  readonly run: (call: Call) => Promise<Answer | undefined>;
  /** Undefined for a closed port, and for a name that the container cannot resolve. */
  readonly listenerAt: (address: Address) => Listener | undefined;
  /** Answers a request of `curl`, without a connection. */
  readonly request: (request: Request) => Promise<Response> | undefined;
  /** A rehearsal goes on after each unknown result. */
  readonly isRehearsal: boolean;
  readonly live?: Live;
}

export interface Outcome {
  /** `endless` if it was stopped at a limit, or keeps a live container running. Undefined if an unknown result decides it. */
  readonly status: number | 'endless' | undefined;
  /** The last error of the shell, or else the last call, in words. */
  readonly ending?: string | undefined;
  /** The lines with a program that Ottla does not have. */
  readonly skipped: readonly string[];
  /** The line at which it was stopped, because its later changes of a cluster cannot be known. */
  readonly refusal?: { readonly line: string; readonly reason: string } | undefined;
  /** The texts of all scripts that it has begun. */
  readonly scripts: readonly string[];
  readonly stdout?: string;
  readonly stderr?: string;
}

export const programName = (path: string): string => path.replace(/^.*\/|\.sh$/g, '');

/** The call that starts the server of a container. */
export interface ServerStart extends Pick<Call, 'name' | 'args' | 'environment' | 'doubt'> {
  /** The text of the file that `kafka-server-start` gets, if that is mounted or written by the command. */
  readonly properties: string | undefined;
}

/** What a command does if each program succeeds. */
export interface Trace extends Pick<Outcome, 'skipped'> {
  readonly server: ServerStart | undefined;
  readonly calls: readonly Pick<Call, 'name' | 'args'>[];
  /** Whether it has a program that changes a cluster, even in a branch that was not taken. */
  readonly hasAdminProgram: boolean;
  /** Whether it writes records, and then ends. */
  readonly hasRecords: boolean;
  /** Whether it writes to a schema registry. */
  readonly hasSchemas: boolean;
}
