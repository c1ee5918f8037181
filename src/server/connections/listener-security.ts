import type { Socket } from 'node:net';
import type { Secured } from '../../security/authentication/index.ts';
import type { ConnectionContext } from './connection-context.ts';
import type { Pipeline } from '../pipeline.ts';

/** Answers the requests of a connection. */
export type Requests = Pick<Pipeline, 'begin' | 'isPipelined' | 'outstanding' | 'isCrowded'>;

/** TLS and SASL of a listener. */
export interface ListenerSecurity {
  /** Performs the TLS handshake. Rejects with an error whose message is the reason. Undefined without TLS. */
  readonly secure: ((socket: Socket) => Promise<Secured>) | undefined;
  /** Wraps `requests` so that the client must authenticate first. Undefined without SASL. */
  readonly signIn: ((context: ConnectionContext, requests: Pipeline) => Requests) | undefined;
}
