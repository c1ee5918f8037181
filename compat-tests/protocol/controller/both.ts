import { isDeepStrictEqual } from 'node:util';
import { Controller } from '../../../src/metadata/controller/controller-fixture.ts';
import type { ControllerApi, ControllerApis } from '../../../src/metadata/controller/apis.ts';
import type { MetadataImage } from '../../../src/metadata/image.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import type { Input, Message } from '../../../src/wire/index.ts';
import { ApacheController } from './apache-controller.ts';

interface Api<Q extends Message, P extends Message> {
  readonly request: Q;
  readonly response: P;
}

/** Ottla's controller in this process, and Apache Kafka's. Both get the same requests and must write the same metadata. */
export class Both {
  readonly ours = new Controller({}, []);
  readonly apache: ApacheController;
  /** The requests of this round and their results, for the message about a difference. */
  readonly trace: string[] = [];
  readonly #wire: WireClient;

  static async start(): Promise<Both> {
    const apache = await ApacheController.start();
    return new Both(apache, await WireClient.connect(apache.port));
  }

  private constructor(apache: ApacheController, wire: WireClient) {
    this.apache = apache;
    this.#wire = wire;
  }

  /**
   * Sends a request to both. Throws if the results differ.
   * @param requestFor makes the request from the controller's metadata, because ids and epochs differ
   * @param resultOf returns the part of a response that must be equal
   */
  async ask<Name extends ControllerApi, Q extends Message, P extends Message>(
    name: Name,
    [api, version]: readonly [Api<Q, P>, number],
    what: string,
    requestFor: (image: MetadataImage) => ControllerApis[Name]['request'] & Input<Q>,
    resultOf: (response: ControllerApis[Name]['response']) => unknown,
  ): Promise<void> {
    const response = await this.#wire.request(api, version, requestFor(this.apache.image));
    const theirs = resultOf(response);
    const mine = resultOf(this.ours.request(name, requestFor(this.ours.image)));
    this.apache.refresh();
    this.trace.push(`${what} → ${JSON.stringify(theirs)}`);
    if (!isDeepStrictEqual(theirs, mine)) throw new Error(`${this.#requests()}; Ottla: ${JSON.stringify(mine)}`);
  }

  /** Throws if the metadata of the topic or of the brokers differ. */
  compare(topic: string): void {
    const [theirs, mine] = [stateOf(this.apache.image, topic), stateOf(this.ours.image, topic)];
    if (isDeepStrictEqual(theirs, mine)) return;
    throw new Error(`${this.#requests()}; Apache Kafka: ${JSON.stringify(theirs)}; Ottla: ${JSON.stringify(mine)}`);
  }

  close(): void {
    this.#wire.close();
  }

  #requests(): string {
    return this.trace.join('; ');
  }
}

/**
 * Returns the metadata to compare, without partition epochs: Apache Kafka sometimes writes two records for a change, each with an epoch.
 */
function stateOf({ topics, brokers }: MetadataImage, name: string): unknown {
  const partitions = (topics.byName(name)?.partitions ?? []).map(({ partitionEpoch: _, ...partition }) => ({
    ...partition,
    // Apache Kafka also keeps replicas that a reassignment has removed. The order has no meaning.
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas.filter((id) => partition.replicas.includes(id)).sort(),
  }));
  const states = [...brokers.values()].map(({ id, fenced, inControlledShutdown, directories }) => {
    return { id, fenced, inControlledShutdown, directories };
  });
  return { partitions, brokers: states.sort((a, b) => a.id - b.id) };
}
