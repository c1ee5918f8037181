import { randomUuid } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type {
  CreateDelegationTokenRequest,
  ExpireDelegationTokenRequest,
  RenewDelegationTokenRequest,
} from '../../wire/messages/index.ts';
import type { DelegationToken } from '../delegation-tokens.ts';
import { METADATA_VERSION } from '../features.ts';
import { principalText } from '../principal.ts';
import { fitsRecord } from '../record.ts';
import type { Answer, TokenRequest } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';

/** The HMAC of a token, which is its secret. As base64 text, it is also the token's password for SCRAM. */
export const tokenHmac = (tokenId: string, secretKey: string): Buffer =>
  process.getBuiltinModule('node:crypto').createHmac('sha512', secretKey).update(tokenId).digest();

const USER = 'User';
/** The level of metadata.version that added the records of tokens: 3.6-IV2. */
const TOKENS_LEVEL = 14;

/** CreateDelegationToken (DelegationTokenControlManager). */
export function createDelegationToken(
  { config, image, random }: ControllerContext,
  request: CreateDelegationTokenRequest & TokenRequest,
): Decision<Answer<'createDelegationToken'>> {
  const { requester, nowMs, ownerPrincipalName, ownerPrincipalType, renewers, maxLifetimeMs } = request;
  const hasOwner = ownerPrincipalName !== null && ownerPrincipalName !== '';
  const owner = hasOwner ? { type: ownerPrincipalType ?? USER, name: ownerPrincipalName } : requester;
  const response = {
    errorCode: ErrorCode.NONE as number,
    principalType: owner.type,
    principalName: owner.name,
    tokenRequesterPrincipalType: requester.type,
    tokenRequesterPrincipalName: requester.name,
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
    tokenId: '',
    hmac: Buffer.alloc(0),
  };
  const secretKey = config.get('delegation.token.secret.key');
  if (secretKey === null)
    return { records: [], response: { ...response, errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED } };
  if ((image.features.get(METADATA_VERSION) ?? 0) < TOKENS_LEVEL)
    return { records: [], response: { ...response, errorCode: ErrorCode.UNSUPPORTED_VERSION } };
  if (renewers.some(({ principalType }) => principalType !== USER))
    return { records: [], response: { ...response, errorCode: ErrorCode.INVALID_PRINCIPAL_TYPE } };
  const longest = config.get('delegation.token.max.lifetime.ms');
  const maxTimestamp = nowMs + (maxLifetimeMs > 0 ? Math.min(longest, maxLifetimeMs) : longest);
  const token: DelegationToken = {
    tokenId: randomUuid(random),
    owner: principalText(owner),
    requester: principalText(requester),
    renewers: renewers.map(({ principalType: type, principalName: name }) => principalText({ type, name })),
    issueTimestamp: nowMs,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, nowMs + config.get('delegation.token.expiry.time.ms')),
  };
  if (!fitsRecord(token.owner, token.requester, ...token.renewers))
    return { records: [], response: { ...response, errorCode: ErrorCode.INVALID_REQUEST } };
  return {
    records: [{ type: 'DelegationTokenRecord', value: { ...token, renewers: [...token.renewers] } }],
    response: {
      ...response,
      issueTimestampMs: nowMs,
      expiryTimestampMs: token.expirationTimestamp,
      maxTimestampMs: maxTimestamp,
      tokenId: token.tokenId,
      hmac: tokenHmac(token.tokenId, secretKey),
    },
  };
}

/** RenewDelegationToken: the token expires later, but never after its longest lifetime. */
export function renewDelegationToken(
  context: ControllerContext,
  request: RenewDelegationTokenRequest & TokenRequest,
): Decision<Answer<'renewDelegationToken'>> {
  const token = tokenOf(context, request);
  if (typeof token === 'number') return refusal(token);
  if (isExpired(token, request.nowMs)) return refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  if (!isPermitted(token, request)) return refusal(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  const usual = context.config.get('delegation.token.expiry.time.ms');
  const { renewPeriodMs, nowMs } = request;
  return expiringAt(token, nowMs + (renewPeriodMs > 0 ? Math.min(usual, renewPeriodMs) : usual));
}

/** ExpireDelegationToken: the token expires after the given time, or is removed at once if that is negative. */
export function expireDelegationToken(
  context: ControllerContext,
  request: ExpireDelegationTokenRequest & TokenRequest,
): Decision<Answer<'expireDelegationToken'>> {
  const token = tokenOf(context, request);
  if (typeof token === 'number') return refusal(token);
  if (!isPermitted(token, request)) return refusal(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  const { expiryTimePeriodMs, nowMs } = request;
  if (expiryTimePeriodMs < 0) {
    const { tokenId } = token;
    return {
      records: [{ type: 'RemoveDelegationTokenRecord', value: { tokenId } }],
      response: { errorCode: ErrorCode.NONE, expiryTimestampMs: nowMs },
    };
  }
  if (isExpired(token, nowMs)) return refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  return expiringAt(token, nowMs + expiryTimePeriodMs);
}

const isExpired = ({ maxTimestamp, expirationTimestamp }: DelegationToken, nowMs: number): boolean =>
  maxTimestamp < nowMs || expirationTimestamp < nowMs;

interface TimeAnswer {
  readonly errorCode: number;
  readonly expiryTimestampMs: number;
}

const refusal = (errorCode: number): Decision<TimeAnswer> => ({
  records: [],
  response: { errorCode, expiryTimestampMs: -1 },
});

function expiringAt(token: DelegationToken, timestamp: number): Decision<TimeAnswer> {
  const expirationTimestamp = Math.min(token.maxTimestamp, timestamp);
  return {
    records: [
      { type: 'DelegationTokenRecord', value: { ...token, renewers: [...token.renewers], expirationTimestamp } },
    ],
    response: { errorCode: ErrorCode.NONE, expiryTimestampMs: expirationTimestamp },
  };
}

/** The token with this secret, or an error code. */
function tokenOf({ image, config }: ControllerContext, { hmac }: { readonly hmac: Buffer }): DelegationToken | number {
  const secretKey = config.get('delegation.token.secret.key');
  if (secretKey === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  const token = [...image.delegationTokens.values()].find(({ tokenId }) => {
    const expected = tokenHmac(tokenId, secretKey);
    return hmac.length === expected.length && process.getBuiltinModule('node:crypto').timingSafeEqual(hmac, expected);
  });
  return token ?? ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
}

/** Whether the requester owns the token or may renew it. */
function isPermitted({ owner, renewers }: DelegationToken, { requester }: TokenRequest): boolean {
  const principal = principalText(requester);
  return owner === principal || renewers.includes(principal);
}
