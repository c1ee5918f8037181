import { endpointText, readListeners, type BrokerConfig, type Listener } from '../config/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { ListenError, type Listeners } from '../server/index.ts';
import type { BrokerContext } from './context.ts';
import { configAfter, type ConfigChanges } from './listener-keys.ts';
import { LOGGERS } from './loggers.ts';
import type { Security } from './security.ts';
import { UnusableConfigError, type ListenerPlan } from './settings.ts';

interface Parts {
  readonly listening: Listeners;
  /** The listeners of the static configs, and their TLS and SASL. */
  readonly plans: readonly ListenerPlan[];
  readonly security: Security;
  /** Reads TLS and SASL of another listener. Rejects with UnusableConfigError. */
  readonly securityOf: (config: BrokerConfig, listener: Listener) => Promise<Security>;
  /** The port of each open listener, which this class keeps current. */
  readonly openPorts: Map<string, number>;
  readonly image: () => MetadataImage;
}

/**
 * Opens and closes listeners and replaces their keys as the broker's dynamic configs change (KIP-226). As in Apache Kafka, the
 * broker does not register an added listener with the controller, and an open listener keeps its address.
 */
export class DynamicListeners {
  readonly #context: BrokerContext;
  readonly #parts: Parts;
  /** The address with which each open listener was configured, by name. */
  readonly #addresses: Map<string, string>;
  /** TLS and SASL of the added listeners, by name. */
  readonly #added = new Map<string, Security>();
  /** The last change, after which the next one runs. Undefined before `start`. */
  #changing: Promise<void> | undefined;
  /** Whether `listeners` has differed from the static value. */
  #wasSet = false;

  constructor(context: BrokerContext, parts: Parts) {
    this.#context = context;
    this.#parts = parts;
    this.#addresses = new Map(parts.plans.map((plan) => [plan.name, endpointText(plan)]));
  }

  /** Applies a stored value of `listeners`, and from then on its changes. Call it when the static listeners are open. */
  start(): Promise<void> {
    return (this.#changing = this.#apply());
  }

  /** Must be called whenever the broker's own configs are set. Resolves when the listeners match them. */
  configsChanged(): Promise<void> | undefined {
    for (const security of this.#securities()) security.reload(this.#context.current.value);
    return (this.#changing &&= this.#changing.then(() => this.#apply()));
  }

  /** Resolves to the reason if a listener cannot use its keys or its SASL configs after these changes. */
  async problemOf(changes: ConfigChanges): Promise<string | undefined> {
    for (const security of this.#securities()) {
      const problem = security.problemOf(changes);
      if (problem !== undefined) return problem;
    }
    if (!changes.has('listeners')) return undefined;
    const next = configAfter(this.#context.staticConfig, changes, this.#parts.image());
    try {
      for (const listener of readListeners(next).listeners.listeners)
        if (!this.#addresses.has(listener.name)) await this.#parts.securityOf(next, listener);
      return undefined;
    } catch (error) {
      if (error instanceof UnusableConfigError) return error.message;
      throw error;
    }
  }

  #securities(): Security[] {
    return [this.#parts.security, ...this.#added.values()];
  }

  async #apply(): Promise<void> {
    const { current, staticConfig, levels } = this.#context;
    const config = current.value;
    this.#wasSet ||= config.text('listeners') !== staticConfig.text('listeners');
    if (!this.#wasSet) return;
    const logger = levels.logger(LOGGERS.network);
    const { listeners, problems } = readListeners(config);
    // The static configs may have changed since the controller accepted the dynamic ones.
    const missing = this.#parts.plans.find(
      ({ name, advertised }) => advertised !== undefined && !listeners.listeners.some((each) => each.name === name),
    );
    const problem = problems[0]?.message ?? (missing && `it lacks the advertised listener ${missing.name}`);
    if (problem !== undefined) return logger.error(`the dynamic config listeners is ignored: ${problem}`);
    for (const name of this.#addresses.keys()) {
      if (listeners.listeners.some((each) => each.name === name)) continue;
      this.#parts.listening.remove(name);
      for (const map of [this.#addresses, this.#added, this.#parts.openPorts]) map.delete(name);
      logger.info('removed a listener', { listener: name });
    }
    for (const listener of listeners.listeners) {
      const address = this.#addresses.get(listener.name);
      if (address === undefined) await this.#add(config, listener);
      else if (listener.port !== 0 && address !== endpointText(listener))
        logger.warn(`an open listener keeps its address: ${address}`);
    }
  }

  /** A listener that cannot be opened is tried again at the next change of the broker's configs. */
  async #add(config: BrokerConfig, listener: Listener): Promise<void> {
    const { listening, securityOf, openPorts } = this.#parts;
    const logger = this.#context.levels.logger(LOGGERS.network);
    const { name } = listener;
    try {
      const security = await securityOf(config, listener);
      const port = await listening.add(listener, security.listeners.get(name));
      this.#addresses.set(name, endpointText(listener));
      this.#added.set(name, security);
      openPorts.set(name, port);
      logger.info('added a listener', { listener: name, port });
    } catch (error) {
      if (!(error instanceof ListenError || error instanceof UnusableConfigError)) throw error;
      logger.error(`cannot add the listener ${name}: ${error.message}`);
    }
  }
}
