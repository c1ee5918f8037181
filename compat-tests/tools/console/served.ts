/** Runs the built command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { systemClock } from '../../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers } from '../../../src/client/index.ts';
import { connectTcp } from '../../../src/adapters/network/index.ts';
import { repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

/** For what hangs; a slow machine is no failure. */
export const PATIENCE_MS = 120_000;

export interface Served {
  readonly url: string;
  readonly pid: number;
  /** The first group of the pattern in the ready message. */
  printed(pattern: RegExp): string;
  stop(): Promise<void>;
}

export const BROKERS = /ready.*? on (\S+), data/;
export const REGISTRY = /registry is on (\S+)/;
export const CONTROL = /Control API: (\S+)\/openapi/;

/** Resolves when the command has printed the URL of its console. */
export function serve(...args: readonly string[]): Promise<Served> {
  const child = killAtExit(spawn(process.execPath, [join(repository, 'dist/cli/main.js'), ...args]));
  const ended = once(child, 'exit');
  let output = '';
  const printed = (pattern: RegExp): string => pattern.exec(output)?.[1] ?? '';
  return new Promise((ready, failed) => {
    void ended.then(() => failed(new Error(`ottla ${args.join(' ')} has ended: ${output}`)));
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => {
        output = (output + chunk.toString()).slice(0, 100_000);
        const url = printed(/The console is on (\S+)\n/);
        if (url !== '')
          ready({ url, pid: child.pid ?? 0, printed, stop: async () => void (child.kill(), await ended) });
      });
  });
}

export const startOttla = (...args: readonly string[]): Promise<Served> =>
  serve('start', '--host', '127.0.0.1', '--port', '0', '--no-metrics', '--schema-registry-port', '0', ...args);

export const asFlags = (configs: Readonly<Record<string, string>>): string[] =>
  Object.entries(configs).flatMap((entry) => ['--config', entry.join('=')]);

export const kafkaAt = (brokers: string, clientId: string, config: Partial<KafkaConfig> = {}): Kafka =>
  new Kafka({
    brokers: brokers.split(','),
    clientId,
    logLevel: logLevel.NOTHING,
    // The defaults, such as a second for a connection, are too short for a busy machine.
    connectionTimeout: PATIENCE_MS,
    requestTimeout: PATIENCE_MS,
    retry: { initialRetryTime: 50, maxRetryTime: 300, retries: 400 },
    ...config,
  });

export const clientAt = (brokers: string): Client =>
  new Client({
    transport: networkTransport(parseBootstrapServers(brokers), connectTcp),
    clock: systemClock,
    clientId: 'member',
    timeoutMs: PATIENCE_MS,
  });

/** Sends JSON to the console, the control API or the registry. Rejects for an error response. */
export async function post<T>(url: string, body: unknown): Promise<T> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`${url}: ${await response.text()}`);
  return (await response.json()) as T;
}
