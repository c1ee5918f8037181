import type * as Authentication from '../security/authentication/index.ts';
import type {
  HttpSignIn,
  SaslSettings,
  ScramCredentialSource,
  ScramName,
  TlsAcceptor,
} from '../security/authentication/index.ts';
import { diskFileSystem, messageOf, type Clock, type LogLevels, type Random } from '../base/index.ts';
import { listenerProtocol, readListeners, type BrokerConfig } from '../config/index.ts';
import { httpSender, type HttpEndpoint, type HttpSecurity, type SendHttpRequest } from '../adapters/http/index.ts';
import { ScramMechanism, tokenHmac, type MetadataImage } from '../metadata/index.ts';
import { connectTcp, type Connect } from '../adapters/network/index.ts';
import { SignIn, type ListenerSecurity } from '../server/index.ts';
import { hasRemoteController } from './cluster.ts';
import { slowRefusals } from './http-users.ts';
import { hasSasl, hasTls, ListenerKeys, type ConfigChanges, type KeyOptions } from './listener-keys.ts';
import { UnusableConfigError, type ListenerPlan } from './settings.ts';
import { listenerForHttp } from './sign-in-rules.ts';

const DEFAULT_PRINCIPAL_BUILDER = 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder';

type Socket = Parameters<TlsAcceptor['accept']>[0];

interface Services extends KeyOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Its audit log gets the failed sign-ins. Undefined if no listener is opened. */
  readonly levels?: Pick<LogLevels, 'audit'>;
  readonly image: () => MetadataImage;
  /** Replaces the connections to other nodes, which then need no keys and no login. */
  readonly connect?: Connect | undefined;
}

/** TLS and SASL of a broker. */
export interface Security {
  /** By listener name. PLAINTEXT listeners have no entry. */
  readonly listeners: ReadonlyMap<string, ListenerSecurity>;
  /** Opens connections to other brokers and to controllers. */
  readonly connect: { readonly brokers: Connect; readonly controllers: Connect };
  /** TLS and authentication of an HTTP interface; undefined if it has neither. */
  http(endpoint: HttpEndpoint): HttpSecurity | undefined;
  /** Sends HTTP requests to other brokers. */
  readonly httpRequest: SendHttpRequest;
  /** Returns the reason if the broker cannot apply these changes of its own configs. */
  problemOf(changes: ConfigChanges): string | undefined;
  /**
   * Reloads keys and certificates for new connections. Called whenever the dynamic configs are set, even to the same values,
   * because the files may have changed.
   */
  reload(config: BrokerConfig): void;
}

const PLAIN: Security = {
  listeners: new Map(),
  connect: { brokers: connectTcp, controllers: connectTcp },
  http: () => undefined,
  httpRequest: httpSender(() => ({})),
  problemOf: () => undefined,
  reload: () => {},
};

/**
 * Reads the TLS and SASL configs. A broker with only PLAINTEXT listeners does not load the code for this. Rejects with
 * UnusableConfigError.
 * @param endpoints the HTTP interfaces
 */
export async function openSecurity(
  config: BrokerConfig,
  plans: readonly Pick<ListenerPlan, 'name'>[],
  services: Services,
  endpoints: readonly HttpEndpoint[] = [],
): Promise<Security> {
  const protocolOf = (listener: string): string => listenerProtocol(config, listener) ?? 'PLAINTEXT';
  const secured = plans.filter(({ name }) => protocolOf(name) !== 'PLAINTEXT');
  const controllerListener = config.isSet('controller.listener.names')
    ? config.get('controller.listener.names')[0]
    : undefined;
  const isControllerPlain =
    !hasRemoteController(config) || controllerListener === undefined || protocolOf(controllerListener) === 'PLAINTEXT';
  const securedHttp = endpoints.filter(({ hasTls, hasUsers }) => hasTls || hasUsers);
  const isPlain = secured.length === 0 && isControllerPlain && securedHttp.length === 0;
  if (!isPlain || config.get('authorizer.class.name')) refusePrincipalBuilders(config, plans);
  if (isPlain) return PLAIN;
  const authentication = await import('../security/authentication/index.ts');
  try {
    const keys = new ListenerKeys(authentication, config, services);
    const incoming = new IncomingSecurity(authentication, config, keys, services);
    const listeners = new Map(secured.map(({ name }) => [name, incoming.ofListener(name)]));
    // Reads the settings of the HTTP interfaces now, so that invalid configs prevent the start.
    for (const endpoint of securedHttp) incoming.ofHttp(endpoint);
    const outgoing = (listener: string | undefined, mechanism: LoginMechanism): Connect =>
      listener === undefined ? connectTcp : connectTo(authentication, config, keys, { listener, mechanism, services });
    return {
      listeners,
      http: (endpoint) => incoming.ofHttp(endpoint),
      httpRequest: httpSender(() => {
        const settings = securedHttp.length === 0 ? undefined : keys.currentSettingsOf(listenerForHttp(config));
        return settings === undefined ? {} : authentication.clientOptions(settings);
      }),
      connect: {
        brokers: outgoing(readListeners(config).listeners.interBrokerName, 'sasl.mechanism.inter.broker.protocol'),
        controllers: outgoing(controllerListener, 'sasl.mechanism.controller.protocol'),
      },
      problemOf: (changes) => keys.problemOf(changes, services.image()),
      reload: (next) => keys.reload(next, services.logger),
    };
  } catch (error) {
    if (!(error instanceof authentication.SecuritySettingsError)) throw error;
    throw new UnusableConfigError([{ name: 'listeners', message: error.message }]);
  }
}

/** Throws UnusableConfigError, because clients would get other principals than their ACLs are written for. */
function refusePrincipalBuilders(config: BrokerConfig, plans: readonly Pick<ListenerPlan, 'name'>[]): void {
  const name = 'principal.builder.class';
  const builders = [config.get(name), ...plans.map((plan) => config.ofListener(plan.name, name))];
  const builder = builders.find((each) => each !== DEFAULT_PRINCIPAL_BUILDER);
  if (builder === undefined) return;
  const message = `${name} is ${builder}, a Java class that Ottla cannot run: leave it out`;
  throw new UnusableConfigError([{ name, message }]);
}

/** TLS and SASL for the connections that clients open. Its methods throw SecuritySettingsError. */
class IncomingSecurity {
  readonly #authentication: typeof Authentication;
  readonly #config: BrokerConfig;
  readonly #keys: ListenerKeys;
  readonly #services: Services;
  readonly #sasl = new Map<string, SaslSettings>();
  /** Shared by the HTTP interfaces. */
  #httpUsers: HttpSignIn | undefined;

  constructor(authentication: typeof Authentication, config: BrokerConfig, keys: ListenerKeys, services: Services) {
    this.#authentication = authentication;
    this.#config = config;
    this.#keys = keys;
    this.#services = services;
  }

  ofListener(listener: string): ListenerSecurity {
    const protocol = listenerProtocol(this.#config, listener) ?? 'PLAINTEXT';
    const acceptor = hasTls(protocol) ? this.#keys.acceptorOf(listener) : undefined;
    const sasl = hasSasl(protocol)
      ? this.#authentication.readSaslSettings(this.#config, listener, this.#saslServices())
      : undefined;
    if (sasl !== undefined) this.#sasl.set(listener, sasl);
    const { clock, logger, levels } = this.#services;
    const audit = levels?.audit;
    return {
      secure: acceptor && ((socket) => this.#accept(acceptor, socket, listener)),
      signIn: sasl && ((context, requests) => new SignIn(context, { requests, sasl, clock, logger, audit })),
    };
  }

  /** The HTTP interfaces have the keys and users of one listener. */
  ofHttp({ hasTls, hasUsers, offersTls = false }: HttpEndpoint): HttpSecurity | undefined {
    if (!hasTls && !hasUsers) return undefined;
    const listener = listenerForHttp(this.#config);
    const acceptor = hasTls || offersTls ? this.#keys.acceptorOf(listener, 'HTTP with TLS') : undefined;
    const secure = acceptor && ((socket: Socket) => this.#accept(acceptor, socket, 'HTTPS'));
    if (!hasUsers) return { secure, signIn: undefined };
    this.#httpUsers ??= new this.#authentication.HttpSignIn(
      this.#sasl.get(listener) ?? this.#authentication.readPasswords(this.#config, listener, this.#saslServices()),
      this.#services.random,
    );
    const delayMs = this.#config.get('connection.failed.authentication.delay.ms');
    return {
      secure,
      isTlsOptional: !hasTls && offersTls,
      signIn: slowRefusals(this.#httpUsers, delayMs, this.#services),
    };
  }

  async #accept(acceptor: TlsAcceptor, socket: Socket, listener: string): ReturnType<TlsAcceptor['accept']> {
    const address = (socket.remoteAddress ?? '').replace(/^::ffff:/, '');
    try {
      return await acceptor.accept(socket);
    } catch (error) {
      // Load balancers and port checks connect without sending anything. A client that leaves has not been refused.
      if (socket.bytesRead > 0 && !(error instanceof this.#authentication.AbandonedHandshake))
        this.#services.levels?.audit.failedSignIn({ user: undefined, address, listener, reason: messageOf(error) });
      throw error;
    }
  }

  #saslServices() {
    const credentialsFor = (mechanism: ScramName): ScramCredentialSource => this.#scramCredentials(mechanism);
    return { ...this.#services, files: diskFileSystem, credentialsFor };
  }

  /** The SCRAM credentials of users and delegation tokens in the metadata. */
  #scramCredentials(mechanism: ScramName): ScramCredentialSource {
    const { image, clock, random } = this.#services;
    const secretKey = this.#config.get('delegation.token.secret.key');
    const hmacOf = (tokenId: string): Buffer => tokenHmac(tokenId, secretKey ?? '');
    const ofToken = this.#authentication.tokenCredentials(mechanism, { hmacOf, random });
    return {
      ofUser: (user) => image().scramCredentials.of(user).get(ScramMechanism[mechanism]),
      ofToken: (tokenId) => {
        const token = secretKey === null ? undefined : image().delegationTokens.get(tokenId);
        return token === undefined || token.expirationTimestamp < clock.now() ? undefined : ofToken(token);
      },
    };
  }
}

/** The config that names the SASL mechanism for connections to other nodes. */
type LoginMechanism = Parameters<typeof Authentication.readLogin>[2];

/** Opens connections to the listeners of that name on other nodes. */
function connectTo(
  authentication: typeof Authentication,
  config: BrokerConfig,
  keys: ListenerKeys,
  {
    listener,
    mechanism,
    services,
  }: { readonly listener: string; readonly mechanism: LoginMechanism; readonly services: Services },
): Connect {
  const protocol = listenerProtocol(config, listener) ?? 'PLAINTEXT';
  if (services.connect !== undefined) return services.connect;
  const environment = { ...services, fs: diskFileSystem, environment: process.env };
  let login: ReturnType<typeof authentication.readLogin> | undefined;
  /** With the current keys, which may have been reloaded. */
  const secured = (): Connect =>
    authentication.secureConnect({
      tls: hasTls(protocol) ? keys.settingsOf(listener) : undefined,
      login: hasSasl(protocol)
        ? (login ??= authentication.readLogin(config, listener, mechanism, environment))
        : undefined,
    });
  // Invalid configs prevent the start, except on the controller's node, whose broker may be the only one and need no login.
  if (hasRemoteController(config)) secured();
  return async (to, events) => secured()(to, events);
}
