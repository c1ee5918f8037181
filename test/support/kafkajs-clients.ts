import { afterEach } from '@jest/globals';
import {
  Kafka,
  logLevel,
  Partitioners,
  type Admin,
  type Consumer,
  type KafkaConfig,
  type Producer,
  type ProducerConfig,
} from 'kafkajs';

/** For waits that must succeed on a busy machine. */
export const PATIENT = { timeout: '20 s' } as const;

interface Connectable {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
}

const open: Connectable[] = [];

/** Runs after each test. A file that stops brokers in its own hook calls it first. */
export async function disconnectAll(): Promise<void> {
  await Promise.all(open.splice(0).map((client) => client.disconnect()));
}
afterEach(disconnectAll);

async function connected<T extends Connectable>(client: T): Promise<T> {
  open.push(client);
  await client.connect();
  return client;
}

/** Connected clients of kafkajs that retry quickly. */
export class Clients {
  readonly #kafka: Kafka;

  constructor({ addresses }: { readonly addresses: string[] }, config: Partial<KafkaConfig> = {}) {
    const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 100 };
    this.#kafka = new Kafka({
      brokers: addresses,
      logLevel: logLevel.NOTHING,
      connectionTimeout: 20_000,
      retry,
      ...config,
    });
  }

  admin(): Promise<Admin> {
    return connected(this.#kafka.admin());
  }

  producer(config: ProducerConfig = {}): Promise<Producer> {
    return connected(this.#kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config }));
  }

  /** A member of the group `kitchen`, with the values that it has received. */
  async consumer(
    topics: string[],
    { autoCommit = true, fromBeginning = true } = {},
  ): Promise<{ readonly consumer: Consumer; readonly received: string[] }> {
    const consumer = await connected(
      this.#kafka.consumer({ groupId: 'kitchen', maxWaitTimeInMs: 30, heartbeatInterval: 100 }),
    );
    const received: string[] = [];
    await consumer.subscribe({ topics, fromBeginning });
    await consumer.run({ autoCommit, eachMessage: async ({ message }) => void received.push(String(message.value)) });
    return { consumer, received };
  }
}

export const send = (producer: Pick<Producer, 'send'>, topic: string, value: string): Promise<unknown> =>
  producer.send({ topic, messages: [{ value }] });
