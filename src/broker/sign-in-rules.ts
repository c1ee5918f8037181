/** Whether the configs make clients prove who they are. */
import type { HttpEndpoint } from '../adapters/http/index.ts';
import { listenerProtocol, NODE_LISTENER, readListeners, type BrokerConfig } from '../config/index.ts';

/**
 * The name of the listener whose TLS and SASL configs apply to HTTP interfaces: the first one that is not PLAINTEXT, or else the
 * first one.
 */
export function listenerForHttp(config: BrokerConfig): string {
  const listeners = readListeners(config).listeners.listeners.filter(({ name }) => name !== NODE_LISTENER);
  return (listeners.find(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT') ?? listeners[0])?.name ?? '';
}

const hasSasl = (config: BrokerConfig, listener: string): boolean =>
  listenerProtocol(config, listener)?.startsWith('SASL_') === true;

export function requiresSignIn(config: BrokerConfig, listener: string): boolean {
  if (hasSasl(config, listener)) return !takesUnsignedTokens(config, listener);
  return listenerProtocol(config, listener) === 'SSL' && requiresCertificate(config, listener);
}

export function httpRequiresSignIn(config: BrokerConfig, { hasTls, hasUsers }: HttpEndpoint): boolean {
  const listener = listenerForHttp(config);
  return (hasUsers && !takesUnsignedTokens(config, listener)) || (hasTls && requiresCertificate(config, listener));
}

/** With SASL, `ssl.client.auth` counts only with the prefix of the listener. */
const requiresCertificate = (config: BrokerConfig, listener: string): boolean =>
  config.ofListener(listener, 'ssl.client.auth') === 'required' &&
  (!hasSasl(config, listener) || config.ownOfListener(listener, 'ssl.client.auth') !== undefined);

export function takesUnsignedTokens(config: BrokerConfig, listener: string): boolean {
  const own = (name: string): string => config.ownOfListener(listener, `oauthbearer.sasl.${name}`) ?? '';
  return (
    hasSasl(config, listener) &&
    config.ofListener(listener, 'sasl.enabled.mechanisms').includes('OAUTHBEARER') &&
    own('jaas.config').includes('OAuthBearerLoginModule') &&
    !own('server.callback.handler.class').includes('OAuthBearerValidatorCallbackHandler')
  );
}
