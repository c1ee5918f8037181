import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Consumer, type Producer } from 'kafkajs';
import { cpuMs } from './cpu-time.ts';
import { ordinaryTopic } from './topics.ts';
import type { ClientReport } from './ordinary-client.ts';

/**
 * An ordinary kafkajs client that produces and reads all the time. It does not retry: a send fails if the broker refuses it or does
 * not respond within kafkajs' default request timeout of 30 s.
 */
class OrdinaryClientProgram {
  private readonly producer: Producer;
  private readonly consumer: Consumer;
  private readonly sent: string[] = [];
  private readonly read: string[] = [];
  private readonly brokerPid: number;
  /** The send in progress. */
  private sending: { readonly sinceMs: number; readonly brokerCpuMs: number } | undefined;
  private maxMs = 0;
  private maxCpuMs = 0;
  private acknowledged = 0;
  private stopped = false;
  private sendLoop: Promise<void> = Promise.resolve();
  private failure: Error | undefined;

  constructor(address: string, brokerPid: number) {
    this.brokerPid = brokerPid;
    const kafka = new kafkajs.Kafka({
      brokers: [address],
      clientId: 'ordinary-client',
      logLevel: kafkajs.logLevel.NOTHING,
    });
    this.producer = kafka.producer({ retry: { retries: 0 } });
    this.consumer = kafka.consumer({ groupId: 'ordinary-client', maxWaitTimeInMs: 100 });
  }

  async start(): Promise<void> {
    await this.producer.connect();
    await this.producer.send({ topic: ordinaryTopic, messages: [{ value: 'first' }] });
    this.sent.push('first');
    await this.consumer.connect();
    await this.consumer.subscribe({ topic: ordinaryTopic, fromBeginning: true });
    await this.consumer.run({
      eachMessage: async ({ message }) => void this.read.push(message.value?.toString() ?? ''),
    });
    this.sendLoop = this.sendContinuously().catch((error: Error) => void (this.failure = error));
  }

  /** The results since the last call, including the send in progress. */
  takeReport(): ClientReport {
    this.measure();
    const report = {
      sent: this.acknowledged,
      maxMs: Math.round(this.maxMs),
      maxCpuMs: this.maxCpuMs,
      ...(this.failure === undefined ? {} : { problem: `a send failed: ${this.failure.message}` }),
    };
    this.acknowledged = 0;
    this.maxMs = this.maxCpuMs = 0;
    return report;
  }

  /** Stops, and reports failed sends and lost, changed or duplicate records of the whole run. */
  async finish(): Promise<ClientReport> {
    this.stopped = true;
    await this.sendLoop;
    const deadline = Date.now() + 10_000;
    while (this.read.length < this.sent.length && Date.now() < deadline) await sleep(50);
    await Promise.all([this.producer.disconnect(), this.consumer.disconnect()]);
    const report = { ...this.takeReport(), sent: this.sent.length };
    if (report.problem !== undefined || this.read.join() === this.sent.join()) return report;
    return {
      ...report,
      problem: `${this.sent.length} records were sent, and ${this.read.length} or different ones were read`,
    };
  }

  private async sendContinuously(): Promise<void> {
    for (let i = 0; !this.stopped; i++) {
      this.sending = { sinceMs: performance.now(), brokerCpuMs: cpuMs(this.brokerPid) };
      await this.producer.send({ topic: ordinaryTopic, messages: [{ value: `record ${i}` }] });
      this.sent.push(`record ${i}`);
      this.acknowledged++;
      this.measure();
      this.sending = undefined;
      await sleep(50);
    }
  }

  /** Measures the duration of the send in progress, and the broker's CPU time meanwhile. */
  private measure(): void {
    if (this.sending === undefined) return;
    this.maxMs = Math.max(this.maxMs, performance.now() - this.sending.sinceMs);
    this.maxCpuMs = Math.max(this.maxCpuMs, cpuMs(this.brokerPid) - this.sending.brokerCpuMs);
  }
}

const [address = '', brokerPid = ''] = process.argv.slice(2);
const ordinaryClient = new OrdinaryClientProgram(address, Number(brokerPid));
await ordinaryClient.start();
console.log('started');
for await (const command of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(command === 'finish' ? await ordinaryClient.finish() : ordinaryClient.takeReport()));
  if (command === 'finish') process.exit();
}
