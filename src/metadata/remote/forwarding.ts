import { addressBytes } from '../../base/index.ts';
import { NodeUnavailableError } from '../../adapters/network/index.ts';
import { encodeMessage, ErrorCode, errorName } from '../../wire/index.ts';
import { DefaultPrincipalData, Envelope } from '../../wire/messages/index.ts';
import type { Principal } from '../principal.ts';
import type { ControllerChannel } from './controller-channel.ts';

/** The client of a forwarded request. The controller authorizes the request for this client. */
export interface ForwardedClient {
  readonly principal: Principal;
  /** IPv4 or IPv6 address as text. */
  readonly address: string;
  /** Whether the client authenticated with a delegation token. */
  readonly isByToken: boolean;
}

/** The error for a client whose request did not get a response from the active controller. */
export interface NotForwarded {
  /**
   * The error code for the client: REQUEST_TIMED_OUT, or UNKNOWN_SERVER_ERROR for a problem between broker and
   * controller.
   */
  readonly errorCode: number;
  readonly reason: string;
}

const PRINCIPAL_VERSION = 0;

/**
 * Sends a client's request to the active controller, which authorizes it for the client's principal (KIP-590, Kafka's
 * ForwardingManager). Resolves to the response. Request and response are frames without their size. Rejects if the
 * connection of the client must be closed, because this broker stops, or because the controller does not support the
 * request's version and the client must negotiate again.
 */
export async function forward(
  channel: Pick<ControllerChannel, 'send'>,
  requestData: Buffer,
  { principal, address, isByToken }: ForwardedClient,
): Promise<Buffer | NotForwarded> {
  const version = Buffer.alloc(2);
  version.writeInt16BE(PRINCIPAL_VERSION);
  const data = encodeMessage(DefaultPrincipalData, PRINCIPAL_VERSION, { ...principal, tokenAuthenticated: isByToken });
  const envelope = {
    requestData,
    requestPrincipal: Buffer.concat([version, data]),
    clientHostAddress: addressBytes(address),
  };
  const answer = await channel.send(Envelope, envelope).catch((error: unknown) => {
    if (!(error instanceof NodeUnavailableError) || error.reason === 'closed') throw error;
    const isLate = error.reason === 'timed out';
    return {
      errorCode: isLate ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.UNKNOWN_SERVER_ERROR,
      reason: error.message,
    };
  });
  if ('reason' in answer) return answer;
  if (answer.errorCode === ErrorCode.NONE && answer.responseData !== null) return answer.responseData;
  const reason = `the controller refused a forwarded request: ${errorName(answer.errorCode)}`;
  if (answer.errorCode === ErrorCode.UNSUPPORTED_VERSION) throw new Error(reason);
  return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, reason };
}
