/**
 * SaslHandshake v0-1 after authentication, or on a listener without SASL: ILLEGAL_SASL_STATE. Before authentication, `sign-in.ts`
 * answers it.
 */
import { ErrorCode } from '../../wire/index.ts';
import { SaslHandshake } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function saslHandshake(): Route {
  return route(SaslHandshake, { versions: [0, 1] }, () => ({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    mechanisms: [],
  }));
}
