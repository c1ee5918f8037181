/** kafka-producer-perf-test (Kafka's ProducerPerformance). */
import { holdProcess, nextTurn, sleep } from '../../../base/index.ts';
import { numberIn, Producer, producerOptions, Transactions } from '../../../client/index.ts';
import { misuse } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { parseDouble } from '../java/text.ts';
import { helpText } from '../options/syntax.ts';
import type { Script } from '../script.ts';
import type { Session } from '../session.ts';
import { Latencies } from './latencies.ts';
import { printMetrics } from './metrics.ts';
import { contentsIn, parseFlags, positive, propertiesIn, syntax, type PerfOptions } from './producer-flags.ts';

const CLIENT_ID = 'perf-producer-client';
const TRANSACTION_MS = 3_000;
/** The loop that writes lets responses in after this time, ms. They would otherwise count as late. */
const TURN_MS = 1;

export const kafkaProducerPerfTest: Script = async (name, args, session) => {
  const options = parseFlags(args);
  if (args.length === 0 || options.has('help')) return session.print(helpText(name, syntax));
  return new ProducerPerformance(options, session).run();
};

class ProducerPerformance {
  readonly #options: PerfOptions;
  readonly #session: Session;
  readonly #topic: string;
  readonly #count: number;
  readonly #warmup: number;
  readonly #perSecond: number;
  readonly #intervalMs: number;
  readonly #transactionMs: number;
  /** The records without a result, by their number. */
  readonly #inFlight = new Map<number, { readonly sentAt: number; readonly bytes: number }>();
  #all: Latencies | undefined;
  /** From the first record after the warm-up. */
  #steady: Latencies | undefined;
  #isSteadyAnnounced = false;
  #failures = 0;

  constructor(options: PerfOptions, session: Session) {
    this.#options = options;
    this.#session = session;
    this.#topic = options.required('topic');
    this.#count = positive(options, 'num-records') ?? options.missing('num-records');
    const throughput = options.required('throughput');
    this.#perSecond = parseDouble(throughput) ?? misuse(`--throughput ${throughput}: expected a number`);
    if (this.#perSecond === 0) misuse('--throughput 0 would never end; -1 means no limit');
    this.#warmup = Math.max(0, options.integer('warmup-records', 64) ?? 0);
    if (this.#warmup >= this.#count) misuse('--warmup-records must be fewer than --num-records');
    this.#intervalMs = positive(options, 'reporting-interval') ?? 5_000;
    this.#transactionMs = positive(options, 'transaction-duration-ms') ?? TRANSACTION_MS;
  }

  async run(): Promise<void> {
    const session = this.#session;
    const contents = contentsIn(this.#options, session);
    const properties = propertiesIn(this.#options, session);
    const others = new Map([...properties].filter(([name]) => !/^transaction(al\.id|\.timeout\.ms)$/.test(name)));
    const client = await session.client(others, { clientId: CLIENT_ID });
    const id = properties.get('transactional.id');
    const transactions =
      id === undefined
        ? undefined
        : await Transactions.start(client, id, numberIn(properties, 'transaction.timeout.ms'));
    const producer = new Producer(client, {
      ...producerOptions(properties),
      transactions,
      onDelivered: this.#delivered,
      // Like the original, it continues after a failed record, unless that is part of a transaction.
      onFailed: transactions === undefined ? this.#failed : undefined,
      onIncident: ({ message }) => session.warn(`WARN ${message}`),
    });
    if (this.#warmup > 0)
      session.print(
        `Warmup first ${this.#warmup} records. Steady state results will print after the complete test summary.`,
      );
    const all = (this.#all = new Latencies(session.clock, this.#count));
    await producer.open(this.#topic);
    await this.#send(producer, contents, transactions).catch(async (error: unknown) => {
      // An open transaction would hold back consumers until its timeout.
      await transactions?.end(false).catch(() => undefined);
      throw error;
    });
    session.print(all.summary());
    if (this.#steady !== undefined) session.print(this.#steady.summary(' steady state'));
    if (!this.#options.has('print-metrics')) return;
    printMetrics(session, 'producer-metrics', properties.get('client.id') ?? CLIENT_ID, {
      'record-send-total': all.total.count,
      'record-send-rate': (1_000 * all.total.count) / (session.clock.elapsed() - all.total.startMs),
      'record-error-total': this.#failures,
    });
  }

  async #send(
    producer: Producer,
    contents: ReturnType<typeof contentsIn>,
    transactions: Transactions | undefined,
  ): Promise<void> {
    const { clock } = this.#session;
    const startedAt = clock.elapsed();
    let turnAt = startedAt;
    let transactionAt = startedAt;
    for (let index = 0; index < this.#count; index++) {
      const sentAt = clock.elapsed();
      if (index === this.#warmup && index > 0) this.#steady = new Latencies(clock, this.#count - index);
      const value = contents.value(index);
      this.#inFlight.set(index, { sentAt, bytes: value.length });
      if (!producer.write({ topic: this.#topic, key: contents.key(index), value }, index)) await producer.drained();
      if (transactions !== undefined && sentAt - transactionAt >= this.#transactionMs) {
        await producer.flush();
        await transactions.end(true);
        transactionAt = clock.elapsed();
      }
      const aheadMs = this.#perSecond < 0 ? 0 : startedAt + (1_000 * index) / this.#perSecond - sentAt;
      if (aheadMs < TURN_MS && sentAt - turnAt < TURN_MS) continue;
      await holdProcess(aheadMs < TURN_MS ? nextTurn(clock) : sleep(clock, aheadMs));
      turnAt = clock.elapsed();
    }
    await producer.flush();
    await transactions?.end(true);
  }

  readonly #delivered = (index: number): void => {
    const now = this.#session.clock.elapsed();
    const { sentAt = now, bytes = 0 } = this.#inFlight.get(index) ?? {};
    this.#inFlight.delete(index);
    const latencyMs = Math.round(now - sentAt);
    this.#all?.add(latencyMs, bytes);
    if (index >= this.#warmup) this.#steady?.add(latencyMs, bytes);
    if (this.#steady !== undefined && index < this.#warmup) return;
    const line = (this.#steady ?? this.#all)?.endWindow(now, this.#intervalMs);
    if (line === undefined) return;
    if (this.#steady !== undefined && !this.#isSteadyAnnounced) this.#session.print('In steady state.');
    this.#isSteadyAnnounced = this.#steady !== undefined;
    this.#session.print(line);
  };

  readonly #failed = (error: Error, index: number): void => {
    this.#inFlight.delete(index);
    this.#failures++;
    this.#session.warn(exceptionText(error));
  };
}
