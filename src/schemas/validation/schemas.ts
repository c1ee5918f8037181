/** The registered schemas, as this broker has read them from `_schemas`. It needs no registry of its own for that. */
import { within, type Logger } from '../../base/index.ts';
import { brokerTransport, Client, type BrokerAccess } from '../../client/index.ts';
import {
  RegistryStore,
  SCHEMAS_TOPIC,
  SchemasLog,
  type RegistryState,
  type SchemasLogOptions,
} from '../registry/index.ts';

/** A batch can pass by a state of this age, unless this broker leads `_schemas` and so sees each change at once. */
const MAX_AGE_MS = 1_000;
/** After this wait for a newer state, known schemas pass, so that an outage of `_schemas` does not stop their producers. */
const REFRESH_MS = 200;
/** Well below the 30 s after which producers give a request up. */
const TIMEOUT_MS = 5_000;

export interface SchemasOptions extends SchemasLogOptions {
  readonly access: BrokerAccess;
  /** Asks the controller whether `_schemas` exists. */
  readonly hasTopic: () => Promise<boolean>;
  readonly logger: Logger;
}

export class Schemas {
  readonly #options: SchemasOptions;
  readonly #client: Client;
  readonly #store: RegistryStore;
  #state: RegistryState | undefined;
  #askedMs = -Infinity;
  #reads = 0;

  constructor(options: SchemasOptions) {
    const { access, clock } = options;
    this.#options = options;
    const transport = brokerTransport(access);
    this.#client = new Client({ transport, clock, clientId: 'schema-validation', timeoutMs: TIMEOUT_MS });
    this.#store = new RegistryStore({
      ...options,
      log: new SchemasLog(this.#client, options),
      highestIds: new Map(),
      createTopic: () => Promise.reject(new Error('validation only reads schemas')),
    });
  }

  /** Changes with the state. */
  get revision(): number {
    return this.#store.revision;
  }

  /** The state by which a batch may pass. Undefined before the first read. */
  recent(): RegistryState | undefined | Promise<RegistryState | undefined> {
    const { clock, partition } = this.#options;
    if (this.#state === undefined || this.#reads > 0 || this.#store.isCurrent()) return this.#state;
    if (partition?.() === undefined && clock.elapsed() - this.#askedMs < MAX_AGE_MS) return this.#state;
    const reading = this.latest().catch(() => this.#state);
    return within(clock, REFRESH_MS, reading, this.#state);
  }

  /** The state with every schema that was registered before this call. Rejects if that cannot be read. */
  async latest(): Promise<RegistryState> {
    this.#reads++;
    try {
      const state = await within(this.#options.clock, TIMEOUT_MS, this.#read(), undefined);
      if (state === undefined) throw new Error(`${SCHEMAS_TOPIC} could not be read in ${TIMEOUT_MS} ms`);
      return state;
    } finally {
      this.#reads--;
      this.#askedMs = this.#options.clock.elapsed();
    }
  }

  async #read(): Promise<RegistryState> {
    const { topicId, hasTopic } = this.#options;
    if (topicId() === undefined && (await hasTopic()) && topicId() === undefined)
      throw new Error(`this broker does not know ${SCHEMAS_TOPIC} yet`);
    return (this.#state = await this.#store.read());
  }

  close(): void {
    this.#client.close();
  }
}
