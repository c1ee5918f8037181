/**
 * Envelope v0: a broker forwards the request of a client to the controller, which authorizes the client for it (KIP-590).
 *
 * The inner request may be any that a broker forwards. Errors of the envelope are errors of the broker, not of the client.
 */
import { addressOfBytes } from '../../base/index.ts';
import type { Principal } from '../../metadata/index.ts';
import { decodeMessage, ErrorCode, Reader, readRequestHeader, WireError } from '../../wire/index.ts';
import { DefaultPrincipalData, Envelope } from '../../wire/messages/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { route, type Route } from '../route.ts';

const PRINCIPAL_VERSION_BYTES = 2;

export function envelope(services: {
  /** Returns the route of an API that brokers forward; undefined for other APIs. */
  readonly forwardable: (apiKey: number) => Route | undefined;
  /** Answers a request frame without its size. Rejects if the client's connection must be closed. */
  readonly answer: (frame: Buffer, client: ConnectionContext) => Promise<Buffer>;
}): Route {
  const { forwardable, answer } = services;
  return route(
    Envelope,
    { versions: [0, 0] },
    async ({ requestData, requestPrincipal, clientHostAddress }, { connection }) => {
      const sender = principalIn(requestPrincipal);
      if (sender === undefined) return { errorCode: ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE };
      const clientAddress = addressOfBytes(clientHostAddress);
      if (clientAddress === undefined) return { errorCode: ErrorCode.INVALID_REQUEST };
      const { listener, id } = connection;
      const client = new ConnectionContext({ id, listener, clientAddress, principal: sender.principal });
      client.isByToken = sender.isByToken;
      client.isForwarded = true;
      try {
        const header = readRequestHeader(
          new Reader(requestData),
          (apiKey) => forwardable(apiKey)?.request.flexibleSince,
        );
        const target = forwardable(header.apiKey);
        if (target === undefined) return { errorCode: ErrorCode.INVALID_REQUEST };
        const [lowest, highest] = target.versions;
        if (header.apiVersion < lowest || header.apiVersion > highest)
          return { errorCode: ErrorCode.UNSUPPORTED_VERSION };
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
        return { errorCode: ErrorCode.UNSUPPORTED_VERSION };
      }
      return { errorCode: ErrorCode.NONE, responseData: await answer(requestData, client) };
    },
  );
}

/** Decodes an int16 version and DefaultPrincipalData (Kafka's DefaultKafkaPrincipalBuilder); undefined if malformed. */
function principalIn(bytes: Buffer | null): { readonly principal: Principal; readonly isByToken: boolean } | undefined {
  if (bytes === null || bytes.length < PRINCIPAL_VERSION_BYTES) return undefined;
  try {
    const version = bytes.readInt16BE(0);
    const {
      type,
      name,
      tokenAuthenticated: isByToken,
    } = decodeMessage(DefaultPrincipalData, version, bytes.subarray(PRINCIPAL_VERSION_BYTES));
    return { principal: { type, name }, isByToken };
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
