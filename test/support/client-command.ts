/** Runs `ottla topics` and the other client commands in this process, which is much faster than `command.ts`. */
import { tmpdir } from 'node:os';
import { PassThrough, Readable, Transform } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import { CommanderError, type Command } from 'commander';
import { clientProgram } from '../../src/cli/client-commands.ts';
import type { Terminal } from '../../src/base/index.ts';

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface Surroundings extends Partial<Pick<Terminal, 'env' | 'cwd' | 'once'>> {
  /** Whether stdout is a terminal. */
  readonly isTerminal?: boolean;
  readonly input?: string | Buffer;
  /** Each write to stdout waits for this. */
  readonly beforeOutput?: (text: string) => Promise<void>;
}

/** @param line split at spaces */
export const runCommand = (line: string, surroundings?: Surroundings): Promise<Ran> =>
  onTerminal(async (terminal) => {
    const program = clientProgram(terminal);
    const capture = (command: Command): void =>
      command
        .exitOverride()
        .configureOutput({ writeErr: (text) => terminal.stderr.write(text) })
        .commands.forEach(capture);
    capture(program);
    await program.parseAsync(line.split(' '), { from: 'user' }).catch((error: unknown) => {
      if (!(error instanceof CommanderError)) throw error;
      terminal.exitCode = 2;
    });
  }, surroundings);

/** Collects the output and the exit code of `run`. */
export async function onTerminal(
  run: (terminal: Terminal) => Promise<void>,
  { input = '', isTerminal = false, beforeOutput, ...surroundings }: Surroundings = {},
): Promise<Ran> {
  const delayed =
    beforeOutput &&
    new Transform({
      transform: (chunk: Buffer, _, done) => void beforeOutput(chunk.toString()).then(() => done(null, chunk), done),
    });
  const [stdout, stderr] = [Object.assign(delayed ?? new PassThrough(), { isTTY: isTerminal }), new PassThrough()];
  const printed = Promise.all([text(stdout), text(stderr)]);
  const stdin = Readable.from([Buffer.from(input)]);
  const terminal: Terminal = { stdin, stdout, stderr, env: {}, cwd: tmpdir, once: () => {}, ...surroundings };
  await run(terminal);
  for (const stream of [stdout, stderr]) stream.end();
  const [out, err] = await printed;
  return { code: Number(terminal.exitCode ?? 0), out, err };
}

export interface Commands {
  readonly run: typeof runCommand;
  /** Runs a command that must succeed with --json, and returns what it prints. */
  readonly json: <T = unknown>(line: string, surroundings?: Surroundings) => Promise<T>;
}

export function commandsFor(bootstrapServers: string, registryUrl?: string): Commands {
  const env = { KAFKA_BOOTSTRAP_SERVERS: bootstrapServers, SCHEMA_REGISTRY_URL: registryUrl };
  const run: Commands['run'] = (line, surroundings) => runCommand(line, { env, ...surroundings });
  return {
    run,
    async json<T>(line: string, surroundings?: Surroundings) {
      const { code, out, err } = await run(`${line} --json`, surroundings);
      expect({ line, code, err }).toEqual({ line, code: 0, err: '' });
      return JSON.parse(out) as T;
    },
  };
}
