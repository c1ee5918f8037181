import { diskFileSystem, systemClock, systemRandom } from '../../base/index.ts';
import {
  asValue,
  checkingAdvertised,
  Client,
  connectOf,
  inProcessTransport,
  isKafkaError,
  networkTransport,
  parseBootstrapServers,
  type ClientEnvironment,
  type Transport,
} from '../../client/index.ts';
import { jaasText, type Properties } from '../../config/index.ts';
import { ANONYMOUS } from '../../metadata/index.ts';
import type { Connect } from '../../adapters/network/index.ts';
import { httpTransport, RegistryClient, registryTls } from '../../schemas/serde/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Refusal } from './refusal.ts';
import type { Identity, ServedCluster } from './target.ts';

const ENVIRONMENT: ClientEnvironment = {
  fs: diskFileSystem,
  clock: systemClock,
  random: systemRandom,
  environment: process.env,
};
const REFUSED: readonly number[] = [ErrorCode.SASL_AUTHENTICATION_FAILED, ErrorCode.UNSUPPORTED_SASL_MECHANISM];
const ADVICE = { console: 'use `ottla console --command-config FILE`', proxy: 'the proxy needs a listener with SASL' };

const hasCertificate = ({ user, password, token }: Identity): boolean =>
  user !== undefined && (password ?? token) === undefined;

/** Only the HTTP client has the key of its certificate. A connection without it would have the rights of `User:ANONYMOUS`. */
const certificateRefusal = ({ tool }: Identity, by: string): Refusal =>
  new Refusal(
    'off',
    `the certificate of the ${tool === 'console' ? 'browser' : 'caller'} does not reach ${by}: ${ADVICE[tool]}`,
  );

/** Rejects with a Refusal if the cluster does not accept the password or the token. Resolves to the user, if it is known. */
export async function checkCredentials(
  target: ServedCluster,
  identity: Identity,
  timeoutMs: number,
): Promise<string | undefined> {
  const { tool, user, password, token, address } = identity;
  const wrong = new Refusal(
    'signIn',
    token === undefined ? 'The user is unknown or the password is wrong.' : 'The token is not accepted.',
  );
  if (target.mechanisms?.length === 0 && token === undefined)
    throw tool === 'console' ? new Refusal('off', `the listener takes no passwords: ${ADVICE.console}`) : wrong;
  if (target.local !== undefined) {
    const signIn = target.local.signIn();
    if (signIn === undefined) throw new Refusal('gone', 'no broker is running');
    const authorization =
      token === undefined ? `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` : `Bearer ${token}`;
    const result = await signIn(authorization, { address, listener: tool });
    if (!('user' in result) || (token === undefined && result.user !== user)) throw wrong;
    return result.user;
  }
  const transport = transportOf(target, identity);
  const client = new Client({ clock: systemClock, clientId: `ottla-${tool}`, failsFast: true, transport, timeoutMs });
  const answer = await client
    .metadata([])
    .catch(asValue)
    .finally(() => client.close());
  if (isKafkaError(answer)) throw REFUSED.includes(answer.code) && !answer.message.startsWith('TLS') ? wrong : answer;
  return user;
}

/** Brokers in this process trust `identity.user`, so its credentials must have passed `checkCredentials`. */
export function transportOf(target: ServedCluster, identity: Identity): Transport {
  const { properties, local, children } = target;
  const principal = identity.user === undefined ? ANONYMOUS : { type: 'User', name: identity.user };
  if (hasCertificate(identity) && children !== undefined) return inProcessTransport(children, principal);
  const connect: Connect = hasCertificate(identity)
    ? () => Promise.reject(certificateRefusal(identity, 'other brokers'))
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
      return (ownIds.has(to.nodeId) || target.isAllLocal === true ? own : others).open(to, client);
    },
  };
}

/** A user may have a password for only one of the mechanisms, so a connection tries each, beginning with the last good one. */
function connectAs({ properties, mechanisms }: ServedCluster, { user, password, token }: Identity): Connect {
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
    const all = await (connects ??= Promise.all(candidates.map((each) => connectOf(each, ENVIRONMENT, token))));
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

/** Rejects with a Refusal, as its requests do if the registry cannot be reached. */
export async function registryOf({ registry, properties }: ServedCluster, identity: Identity): Promise<RegistryClient> {
  if (registry === undefined) throw new Refusal('off', 'the cluster runs without a schema registry');
  if (hasCertificate(identity) && registry.url.startsWith('https:'))
    throw certificateRefusal(identity, 'the schema registry');
  const { user, password, token } = identity;
  const configured = properties.get('basic.auth.user.info') ?? properties.get('schema.registry.basic.auth.user.info');
  const credentials = password === undefined ? configured : `${user}:${password}`;
  // The certificate of this process names its public address, not the one on which it reaches itself.
  const tls = registry.isOwn
    ? { rejectUnauthorized: false }
    : await registryTls(registry.url, properties, diskFileSystem);
  const direct = httpTransport({ url: registry.url, credentials, tls });
  const send = registry.checked?.(direct) ?? direct;
  const bearer = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return new RegistryClient((path, request) =>
    send(path, { ...request, headers: { ...request.headers, ...bearer } }).catch(({ message }: Error) => {
      throw new Refusal('gone', message);
    }),
  );
}
