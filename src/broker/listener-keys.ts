import type * as Authentication from '../security/authentication/index.ts';
import type { TlsAcceptor, TlsSettings } from '../security/authentication/index.ts';
import { diskFileSystem, type Logger } from '../base/index.ts';
import { listenerProtocol, readListeners, type BrokerConfig } from '../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../metadata/index.ts';

/** Changed dynamic configs of a broker by name; null removes a config. */
export type ConfigChanges = ReadonlyMap<string, string | null>;

/** The configs of a broker as they would be after changes of its own dynamic configs. */
export function configAfter(config: BrokerConfig, changes: ConfigChanges, { configs }: MetadataImage): BrokerConfig {
  const own = new Map(configs.of(ConfigResourceType.broker, String(config.get('node.id'))));
  for (const [name, value] of changes) {
    if (value === null) own.delete(name);
    else own.set(name, value);
  }
  return config.with({ clusterDefaults: configs.of(ConfigResourceType.broker, ''), brokerOverrides: own });
}

export const hasTls = (protocol: string): boolean => protocol === 'SSL' || protocol === 'SASL_SSL';
export const hasSasl = (protocol: string): boolean => protocol.startsWith('SASL_');

/** Whether one side accepts the certificate of the other, as far as the stores show (Kafka's SslEngineValidator). */
const trusts = ({ trust }: TlsSettings, { cert }: TlsSettings): boolean =>
  trust === undefined || cert === undefined || trust.isAnchorOf(cert);

export interface KeyOptions {
  readonly logger: Logger;
  readonly isForTests?: boolean;
}

/** The TLS settings of the listeners. Their keys and certificates can be replaced while the broker runs (KIP-226). */
export class ListenerKeys {
  readonly #authentication: typeof Authentication;
  readonly #logger: Logger;
  readonly #isForTests: boolean;
  #config: BrokerConfig;
  /** By listener, also for one that this node only connects to. */
  readonly #settings = new Map<string, TlsSettings>();
  readonly #acceptors = new Map<string, TlsAcceptor>();

  constructor(authentication: typeof Authentication, config: BrokerConfig, { logger, isForTests = false }: KeyOptions) {
    this.#logger = logger;
    this.#isForTests = isForTests;
    this.#authentication = authentication;
    this.#config = config;
  }

  /** The current settings, for incoming and outgoing connections. Throws SecuritySettingsError. */
  settingsOf(listener: string): TlsSettings {
    const settings = this.#settings.get(listener) ?? this.#read(listener, this.#config);
    this.#settings.set(listener, settings);
    return settings;
  }

  #read(listener: string, config: BrokerConfig): TlsSettings {
    const protocol = listenerProtocol(this.#config, listener) ?? 'PLAINTEXT';
    return this.#authentication.readTlsSettings(config, listener, {
      files: diskFileSystem,
      hasSasl: hasSasl(protocol),
      isForTests: this.#isForTests,
    });
  }

  /**
   * Returns the acceptor of a listener's keys, which the listener and the HTTP interfaces share. Throws SecuritySettingsError.
   * @param user what needs the certificate, for the error message
   */
  acceptorOf(listener: string, user = `listener ${listener}`): TlsAcceptor {
    const known = this.#acceptors.get(listener);
    if (known !== undefined) return known;
    const settings = this.settingsOf(listener);
    if (settings.key === undefined)
      throw new this.#authentication.SecuritySettingsError(
        `${user} needs a certificate: set ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain`,
      );
    const isWarned = [...this.#acceptors.values()].some((each) => each.settings.weakness === settings.weakness);
    if (settings.weakness !== undefined && !isWarned)
      this.#logger.warn(`only a broker for tests accepts the key store of ${user}: ${settings.weakness}`);
    const acceptor = new this.#authentication.TlsAcceptor(settings, this.#config.get('connections.max.idle.ms'));
    this.#acceptors.set(listener, acceptor);
    return acceptor;
  }

  /** The current settings of a listener that has an acceptor. */
  currentSettingsOf(listener: string): TlsSettings | undefined {
    return this.#acceptors.get(listener)?.settings;
  }

  /** Returns the reason if a listener cannot use its keys after these changes of the broker's own configs. */
  problemOf(changes: ConfigChanges, image: MetadataImage): string | undefined {
    const next = configAfter(this.#config, changes, image);
    for (const [listener, before] of this.#settings) {
      const prefix = `listener.name.${listener.toLowerCase()}.ssl.`;
      if (![...changes.keys()].some((name) => name.startsWith(prefix))) continue;
      const result = this.#replacement(next, listener, before);
      if (typeof result === 'string') return `listener ${listener}: ${result}`;
      const connectsBrokers = image.brokers.size > 1 && listener === readListeners(next).listeners.interBrokerName;
      if (connectsBrokers && trusts(before, before) && !(trusts(before, result) && trusts(result, before)))
        return (
          `listener ${listener}: brokers with the old and the new stores would not trust each other; ` +
          'add the new authority to the trust stores first, and remove the old one last'
        );
    }
    return undefined;
  }

  /** Reloads keys and certificates for new connections. */
  reload(config: BrokerConfig, logger: Logger): void {
    this.#config = config;
    for (const [listener, before] of this.#settings) {
      const result = this.#replacement(config, listener, before);
      if (typeof result === 'string') logger.error(`listener ${listener} keeps its certificate: ${result}`);
      else {
        this.#settings.set(listener, result);
        this.#acceptors.get(listener)?.use(result);
      }
    }
  }

  /** The new settings of a listener, or the reason if it cannot use them. */
  #replacement(config: BrokerConfig, listener: string, before: TlsSettings): TlsSettings | string {
    try {
      const after = this.#read(listener, config);
      return this.#authentication.replacementProblem(config, before, after) ?? after;
    } catch (error) {
      if (!(error instanceof this.#authentication.SecuritySettingsError)) throw error;
      return error.message;
    }
  }
}
