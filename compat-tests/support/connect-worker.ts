import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from './brokers.ts';
import { javaCommand, Program } from './program.ts';
import { olderKafkaClassPath } from './toolchain.ts';

export interface WorkerOptions {
  readonly address: string;
  readonly folder: string;
  /** Folder with a subfolder for each plugin. Apache Kafka's own connectors are always available. */
  readonly pluginPath?: string;
  /** Class name of the converter for keys and values. */
  readonly converter: string;
}

/**
 * A stock Kafka Connect worker of the cluster `connect` in distributed mode, with exactly-once support for source connectors.
 */
export class ConnectWorker {
  private readonly program: Program;
  readonly url: string;

  private constructor(program: Program, url: string) {
    this.program = program;
    this.url = url;
  }

  static async start(name: string, { address, folder, pluginPath, converter }: WorkerOptions): Promise<ConnectWorker> {
    const url = `http://127.0.0.1:${await freePort()}`;
    const storage = ['config', 'offset', 'status'].map((what) => [`${what}.storage.topic`, `connect-${what}`]);
    const replicas = ['config', 'offset', 'status'].map((what) => [`${what}.storage.replication.factor`, '1']);
    const configs = Object.fromEntries([
      ...[...storage, ...replicas],
      ['bootstrap.servers', address],
      ['group.id', 'connect'],
      ['key.converter', converter],
      ['value.converter', converter],
      ['offset.storage.partitions', '5'],
      ['offset.flush.interval.ms', '1000'],
      ['exactly.once.source.support', 'enabled'],
      ['session.timeout.ms', '6000'],
      ['heartbeat.interval.ms', '500'],
      ['scheduled.rebalance.max.delay.ms', '1000'],
      ['reconnect.backoff.max.ms', '200'],
      // By default, a sink also gets the records of a transaction that a killed worker has left open.
      ['consumer.isolation.level', 'read_committed'],
      ['consumer.session.timeout.ms', '6000'],
      ['consumer.heartbeat.interval.ms', '500'],
      ['producer.transaction.timeout.ms', '10000'],
      ['listeners', url],
      // By default, each start also scans all classes for plug-ins.
      ['plugin.discovery', 'service_load'],
      ...(pluginPath === undefined ? [] : [['plugin.path', pluginPath]]),
    ]) as Record<string, string>;
    mkdirSync(folder, { recursive: true });
    const file = join(folder, `${name}.properties`);
    writeFileSync(
      file,
      Object.entries(configs)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
    const main = 'org.apache.kafka.connect.cli.ConnectDistributed';
    // The connectors are built for this release, and need classes that Apache Kafka 4.4 has moved.
    const worker = new ConnectWorker(new Program(name, javaCommand(await olderKafkaClassPath(), main, [file])), url);
    worker.up();
    return worker;
  }

  get lastOutput(): string {
    return this.program.lastOutput;
  }

  up(): void {
    this.program.start();
  }

  kill(): Promise<void> {
    return this.program.kill();
  }

  /** Creates or changes a connector. Retries until the worker is ready. */
  async connector(name: string, config: Readonly<Record<string, string>>, limitMs = 90_000): Promise<void> {
    const deadline = Date.now() + limitMs;
    for (;;) {
      const answer = await this.ask(`/connectors/${name}/config`, { method: 'PUT', body: JSON.stringify(config) });
      if (answer?.ok) return;
      if (answer?.status === 400 || Date.now() > deadline)
        throw new Error(`${name}: ${answer ? await answer.text() : 'no answer'}; ${this.lastOutput.slice(-2000)}`);
      await sleep(300);
    }
  }

  /** Returns the state of each task, with the error of a failed one. Empty while the worker does not respond. */
  async tasks(name: string): Promise<readonly { readonly state: string; readonly trace?: string }[]> {
    const answer = await this.ask(`/connectors/${name}/status`);
    if (!answer?.ok) return [];
    return ((await answer.json()) as { tasks: { state: string; trace?: string }[] }).tasks;
  }

  /** Restarts failed tasks, as an operator would. */
  async restartFailed(name: string): Promise<void> {
    const failed = (await this.tasks(name)).filter(({ state }) => state === 'FAILED');
    if (failed.length === 0) return;
    console.log(`   restarting ${name}: ${failed[0]?.trace?.slice(0, 300)}`);
    await this.ask(`/connectors/${name}/restart?includeTasks=true&onlyFailed=true`, { method: 'POST' });
  }

  private async ask(path: string, init: RequestInit = {}): Promise<Response | undefined> {
    const headers = { 'content-type': 'application/json' };
    try {
      return await fetch(this.url + path, { ...init, headers, signal: AbortSignal.timeout(20_000) });
    } catch {
      return undefined;
    }
  }
}
