import { isoTime } from '../../../base/index.ts';
import { allSucceeded, asValue, describeConfigs, isKafkaError, type ProducerRecord } from '../../../client/index.ts';
import type { Session } from '../session/session.ts';

/** Warns if `produce` has sent records whose own timestamps are beyond the retention of the topic. */
export class RetentionWarning {
  readonly #session: Session;
  readonly #topic: string;
  #oldestMs = Infinity;

  constructor(session: Session, topic: string) {
    this.#session = session;
    this.#topic = topic;
  }

  /** Runs for every record. */
  check({ timestampMs = -1 }: ProducerRecord): void {
    if (timestampMs >= 0 && timestampMs < this.#oldestMs) this.#oldestMs = timestampMs;
  }

  async finish(): Promise<void> {
    if (this.#oldestMs === Infinity) return;
    const client = await this.#session.client();
    const oldest = `the oldest record has the time ${isoTime(this.#oldestMs)}`;
    const described = await describeConfigs(client, [{ type: 'topic', name: this.#topic }])
      .then(allSucceeded)
      .catch(asValue);
    // The records are stored, so a failed look-up must not fail the command.
    if (isKafkaError(described))
      return this.#session.output.note(
        `Warning: ${oldest}, and retention.ms of ${this.#topic} is unknown: ${described.message}`,
      );
    const configs = new Map(described[0]?.configs.map(({ name, value }) => [name, value]));
    const retentionMs = Number(configs.get('retention.ms') ?? -1);
    const expires =
      retentionMs >= 0 &&
      configs.get('cleanup.policy')?.includes('delete') === true &&
      configs.get('message.timestamp.type') !== 'LogAppendTime';
    if (!expires || this.#oldestMs >= client.clock.now() - retentionMs) return;
    this.#session.output.note(
      `Warning: ${oldest}, which is beyond retention.ms of ${this.#topic}. The broker can delete such records at once: raise that config, and check them.`,
    );
  }
}
