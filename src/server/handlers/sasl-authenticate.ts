/**
 * SaslAuthenticate v0-2 after authentication, or on a listener without SASL: ILLEGAL_SASL_STATE. During authentication,
 * `sign-in.ts` answers it.
 */
import { ErrorCode } from '../../wire/index.ts';
import { SaslAuthenticate } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function saslAuthenticate(): Route {
  return route(SaslAuthenticate, { versions: [0, 2] }, () => ({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    errorMessage: 'SaslAuthenticate request received after successful authentication',
    authBytes: Buffer.alloc(0),
  }));
}
