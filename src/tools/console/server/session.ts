import { diskFileSystem, systemClock, systemRandom, type Slots } from '../../../base/index.ts';
import {
  asValue,
  checkingAdvertised,
  Client,
  connectOf,
  inProcessTransport,
  isKafkaError,
  jaasText,
  networkTransport,
  parseBootstrapServers,
  type ClientEnvironment,
  type Transport,
} from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { ANONYMOUS } from '../../../metadata/index.ts';
import type { Connect } from '../../../adapters/network/index.ts';
import { Schemas } from '../../readable-records/index.ts';
import { httpTransport, RegistryClient, registryTls } from '../../serde/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { ConsoleTarget } from '../target.ts';
import type { DeclaredSecrets } from './connect/declared-secrets.ts';
import type { MoveRun } from './move-run.ts';
import { Refusal } from './refusal.ts';
import { Sampler } from './sampler.ts';
import { Sight } from './sight.ts';

/** Limits of a call with its retries, ms. A view calls again; after a timeout of an action, its result is unknown. */
export const VIEW_MS = 8_000;
const ACTION_MS = 40_000;
const CLIENT = { clock: systemClock, clientId: 'ottla-console', failsFast: true };
const ENVIRONMENT: ClientEnvironment = {
  fs: diskFileSystem,
  clock: systemClock,
  random: systemRandom,
  environment: process.env,
};
const MAX_NOTES = 3;
const REFUSED: readonly number[] = [ErrorCode.SASL_AUTHENTICATION_FAILED, ErrorCode.UNSUPPORTED_SASL_MECHANISM];

export interface Identity {
  /** Undefined for an anonymous user, and for the one of the client properties. */
  readonly user: string | undefined;
  /** Undefined for a user with a certificate. */
  readonly password?: string;
  /** The address of the browser. */
  readonly address: string;
}

/** What all sessions of a console have in common. */
export interface SharedState {
  readonly moveRun: MoveRun;
  /** One step of dead letters is sent at a time, so that each sees the notes of the one before. */
  readonly resending: Slots;
  readonly declaredSecrets: DeclaredSecrets;
}

const hasCertificate = ({ user, password }: Identity): boolean => user !== undefined && password === undefined;

/** Only the browser has the key of its certificate. A connection without it would have the rights of `User:ANONYMOUS`. */
const certificateRefusal = (by: string): Refusal =>
  new Refusal(
    'off',
    `the certificate of the browser does not reach ${by}: use \`ottla console --command-config FILE\``,
  );

/** The connections of one user to the cluster and the schema registry. All of them have that user's rights. */
export class Session {
  readonly target: ConsoleTarget;
  readonly identity: Identity;
  readonly client: Client;
  /** For what a button does once. It waits longer for a busy cluster. */
  readonly actionClient: Client;
  readonly sampler: Sampler;
  readonly sight: Sight;
  /** The last search, and the offsets of its next round. */
  search: { readonly query: string; offsets: number | undefined } | undefined;
  readonly moveRun: MoveRun;
  readonly resending: Slots;
  readonly declaredSecrets: DeclaredSecrets;
  readonly #transport: Transport;
  #registry: Promise<RegistryClient> | undefined;

  constructor(target: ConsoleTarget, { moveRun, resending, declaredSecrets }: SharedState, identity: Identity) {
    this.target = target;
    this.identity = identity;
    this.moveRun = moveRun;
    this.resending = resending;
    this.declaredSecrets = declaredSecrets;
    this.#transport = transportOf(target, identity);
    this.client = new Client({ ...CLIENT, transport: this.#transport, timeoutMs: VIEW_MS });
    this.actionClient = this.newActionClient();
    this.sampler = new Sampler(this.client, () => target.control?.resets() ?? 0);
    this.sight = new Sight(this.client);
  }

  /** The caller closes it. */
  newActionClient(): Client {
    const { address } = this.identity;
    // Brokers see the address of the console, so the client id carries that of the browser into their audit logs.
    const clientId = /^(127\.|::1$)/.test(address) ? CLIENT.clientId : `${CLIENT.clientId}@${address}`;
    return new Client({ ...CLIENT, clientId, transport: this.#transport, timeoutMs: ACTION_MS });
  }

  registry(): Promise<RegistryClient> {
    return (this.#registry ??= this.#openRegistry());
  }

  /** @param notes gets the reasons why records are not decoded */
  schemas(notes: Set<string>): Schemas {
    return new Schemas(
      () => this.registry(),
      ({ message }) => void (notes.size < MAX_NOTES && notes.add(`Some records are shown as bytes: ${message}`)),
    );
  }

  close(): void {
    this.sampler.stop();
    this.client.close();
    this.actionClient.close();
  }

  async #openRegistry(): Promise<RegistryClient> {
    const { registry, properties } = this.target;
    if (registry === undefined) throw new Refusal('off', 'the cluster runs without a schema registry');
    if (hasCertificate(this.identity) && registry.url.startsWith('https:'))
      throw certificateRefusal('the schema registry');
    const { user, password } = this.identity;
    const configured = properties.get('basic.auth.user.info') ?? properties.get('schema.registry.basic.auth.user.info');
    const credentials = password === undefined ? configured : `${user}:${password}`;
    // The certificate of this process names its public address, not the one on which it reaches itself.
    const tls = registry.isOwn
      ? { rejectUnauthorized: false }
      : await registryTls(registry.url, properties, diskFileSystem);
    const send = httpTransport({ url: registry.url, credentials, tls });
    return new RegistryClient((...request) =>
      send(...request).catch(({ message }: Error) => {
        throw new Refusal('gone', message);
      }),
    );
  }
}

/** Rejects with a Refusal if the cluster does not accept the password. */
export async function checkPassword(target: ConsoleTarget, identity: Identity, timeoutMs = ACTION_MS): Promise<void> {
  const { user, password, address } = identity;
  const wrong = new Refusal('signIn', 'The user is unknown or the password is wrong.');
  if (target.mechanisms?.length === 0)
    throw new Refusal('off', 'the listener takes no passwords: use `ottla console --command-config FILE`');
  if (target.local !== undefined) {
    const signIn = target.local.signIn();
    if (signIn === undefined) throw new Refusal('gone', 'no broker is running');
    const result = await signIn(`Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`, {
      address,
      listener: 'console',
    });
    if (!('user' in result) || result.user !== user) throw wrong;
    return;
  }
  const client = new Client({ ...CLIENT, transport: transportOf(target, identity), timeoutMs });
  const answer = await client
    .metadata([])
    .catch(asValue)
    .finally(() => client.close());
  if (isKafkaError(answer)) throw REFUSED.includes(answer.code) && !answer.message.startsWith('TLS') ? wrong : answer;
}

function transportOf(target: ConsoleTarget, identity: Identity): Transport {
  const { properties, local, children } = target;
  const principal = identity.user === undefined ? ANONYMOUS : { type: 'User', name: identity.user };
  if (hasCertificate(identity) && children !== undefined) return inProcessTransport(children, principal);
  const connect: Connect = hasCertificate(identity)
    ? () => Promise.reject(certificateRefusal('other brokers'))
    : connectAs(target, identity);
  if (local === undefined)
    return checkingAdvertised(
      networkTransport(parseBootstrapServers(properties.get('bootstrap.servers') ?? ''), connect),
    );
  const own = inProcessTransport(local.brokers, principal);
  const others = checkingAdvertised(networkTransport([], connect));
  const ownIds = new Set<number>();
  return {
    bootstrap: () => own.bootstrap(),
    open(to, client) {
      for (const { nodeId } of local.brokers()) ownIds.add(nodeId);
      return (ownIds.has(to.nodeId) || target.control !== undefined ? own : others).open(to, client);
    },
  };
}

/** A user may have a password for only one of the mechanisms, so a connection tries each, beginning with the last good one. */
function connectAs({ properties, mechanisms }: ConsoleTarget, { user, password }: Identity): Connect {
  const candidates: Properties[] =
    user === undefined || password === undefined || mechanisms === undefined
      ? [properties]
      : mechanisms.map((mechanism) => {
          const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
          const jaas = jaasText(module, Object.entries({ username: user, password }));
          return new Map([...properties, ['sasl.mechanism', mechanism], ['sasl.jaas.config', jaas]]);
        });
  let connects: Promise<Connect[]> | undefined;
  let good = 0;
  return async (to, events) => {
    const all = await (connects ??= Promise.all(candidates.map((each) => connectOf(each, ENVIRONMENT))));
    for (let tried = 1, at = good; ; tried++, at = (at + 1) % all.length) {
      try {
        const stream = await (all[at] as Connect)(to, events);
        good = at;
        return stream;
      } catch (error) {
        const { errorCode = ErrorCode.NONE } = error as { readonly errorCode?: number };
        if (tried >= all.length || !REFUSED.includes(errorCode)) throw error;
      }
    }
  };
}
