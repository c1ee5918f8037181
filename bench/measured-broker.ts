import { writeFileSync } from 'node:fs';
import { Broker, freePort } from '../compat-tests/support/brokers.ts';
import { getPage, figure, parsePage, type PageFamily } from '../test/support/metrics-page.ts';
import { cpuSeconds, residentMiB } from './load/measure.ts';
import { loopDelay, type LoopDelay } from './loop-delay.ts';
import type { Target } from './load/connection.ts';
import { onSeparateCores } from './scale/separate-cores.ts';

/** Resources that a broker used during some work. */
export interface Usage {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** Percentage of one core. */
  readonly cpuPercent: number;
  readonly residentMiB: number;
  readonly peakMiB: number;
  readonly diskReadBytes: number;
  readonly loop: LoopDelay;
}

/** The built broker in a separate process with a new folder, and measurements of that process. */
export class MeasuredBroker {
  readonly broker: Broker;
  readonly #metricsPort: number;

  private constructor(broker: Broker, metricsPort: number) {
    this.broker = broker;
    this.#metricsPort = metricsPort;
  }

  /** Runs `work` with a new broker, and removes the broker and its folder afterwards. */
  static async with<T>(
    configs: Readonly<Record<string, string>>,
    work: (measured: MeasuredBroker) => Promise<T>,
  ): Promise<T> {
    const measured = await MeasuredBroker.start(configs);
    try {
      return await work(measured);
    } finally {
      await measured.broker.dispose();
    }
  }

  static async start(configs: Readonly<Record<string, string>>): Promise<MeasuredBroker> {
    const metricsPort = await freePort();
    const listener = { 'ottla.metrics.listener': `127.0.0.1:${metricsPort}` };
    const measured = new MeasuredBroker(await Broker.start('ottla', { ...configs, ...listener }), metricsPort);
    // The first request for metrics loads the code that renders them, which must not count for a measurement.
    await measured.#page();
    return measured;
  }

  get target(): Target {
    return { host: '127.0.0.1', port: this.broker.port };
  }

  get residentMiB(): number {
    return residentMiB(this.broker.pid).now;
  }

  /** Returns the resources that the broker uses during `work`. */
  async usageDuring(work: () => Promise<unknown>): Promise<Usage> {
    const { pid } = this.broker;
    // Resets the peak of the resident memory.
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
    const before = await this.#page();
    const [cpu, begunMs] = [cpuSeconds(pid), performance.now()];
    await onSeparateCores(pid, work);
    const used = cpuSeconds(pid) - cpu;
    const seconds = (performance.now() - begunMs) / 1000;
    const after = await this.#page();
    const { now, peak } = residentMiB(pid);
    const read = 'ottla_disk_read_bytes_total';
    return {
      seconds,
      cpuSeconds: used,
      cpuPercent: (used / seconds) * 100,
      residentMiB: now,
      peakMiB: peak,
      diskReadBytes: figure(after, read) - figure(before, read),
      loop: loopDelay(before, after),
    };
  }

  async #page(): Promise<ReadonlyMap<string, PageFamily>> {
    return parsePage((await getPage(this.#metricsPort, '/metrics')).body);
  }
}
