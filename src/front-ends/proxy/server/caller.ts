import { systemClock, type Logger } from '../../../base/index.ts';
import { Client, describeTopics, Producer, producerOptions } from '../../../client/index.ts';
import { registryOf, transportOf, type Identity, type ServedCluster } from '../../caller/index.ts';
import { Schemas } from './schemas.ts';

/** Limit of a call with its retries, ms. */
export const TIMEOUT_MS = 30_000;
/** The wait for a topic that the broker may be creating, ms. */
const OPEN_MS = 2_000;
/** The time for which a record that the broker cannot validate holds up its partition, ms. It covers the broker's pause after a long check. */
const UNDECIDED_MS = 2_000;

const FIRST_CHECK_TOPICS = 100;

/** The connections for the requests with the same credentials. All of them have the rights of that user. */
export class Caller {
  readonly client: Client;
  readonly schemas: Schemas;
  readonly target: ServedCluster;
  readonly logger: Logger;
  readonly #newProducer: () => Producer;
  #producer: Producer;
  /** Those that the producer has opened. */
  #topics = new Set<string>();
  #checkAt = FIRST_CHECK_TOPICS;

  constructor(target: ServedCluster, identity: Identity, logger: Logger) {
    const { properties } = target;
    this.target = target;
    this.logger = logger;
    this.client = new Client({
      transport: transportOf(target, identity),
      clock: systemClock,
      clientId: properties.get('client.id') ?? 'ottla-proxy',
      timeoutMs: TIMEOUT_MS,
      failsFast: true,
    });
    const options = producerOptions(new Map([['delivery.timeout.ms', String(TIMEOUT_MS)], ...properties]));
    this.#newProducer = () =>
      new Producer(this.client, { ...options, openTimeoutMs: OPEN_MS, undecidedTimeoutMs: UNDECIDED_MS });
    this.#producer = this.#newProducer();
    this.schemas = new Schemas(() => registryOf(target, identity));
  }

  /** A producer must keep the sequence numbers of all its topics, so it is replaced when most of them are deleted. */
  producerFor(topic: string): Producer {
    if (this.#topics.add(topic).size > this.#checkAt) {
      this.#checkAt *= 2;
      describeTopics(this.client, [...this.#topics]).then(
        (topics) => {
          if (2 * topics.filter(({ error }) => error === undefined).length > topics.length) return;
          [this.#producer, this.#topics, this.#checkAt] = [this.#newProducer(), new Set(), FIRST_CHECK_TOPICS];
        },
        () => undefined,
      );
    }
    return this.#producer;
  }
}
