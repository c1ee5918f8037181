/** DescribeDelegationToken v1-3: the tokens of the listed owners (KIP-48). Null means all owners, an empty list none. */
import {
  principalText,
  tokenHmac,
  type DelegationToken,
  type MetadataImage,
  type Principal,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeDelegationToken } from '../../wire/messages/index.ts';
import { mayUseTokens, tokenRequester } from '../delegation-tokens.ts';
import type { Rights } from '../rights/rights.ts';
import { route, type Route } from '../route.ts';

export function describeDelegationToken({
  image,
  secretKey,
}: {
  readonly image: () => MetadataImage;
  /** `delegation.token.secret.key` */
  readonly secretKey: () => string | null;
}): Route {
  return route(DescribeDelegationToken, { versions: [1, 3] }, ({ owners }, { connection, version, rights }) => {
    if (!mayUseTokens(connection)) return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] };
    const key = secretKey();
    if (key === null) return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
    const wanted = owners?.map(({ principalType: type, principalName: name }) => principalText({ type, name }));
    const requester = principalText(connection.principal);
    const tokens = [...image().delegationTokens.values()]
      .filter((token) => wanted?.some((each) => isFor(token, each)) ?? true)
      .filter((token) => isFor(token, requester) || rights === undefined || mayDescribe(rights, token))
      .map((token) => {
        const owner = principalOf(token.owner);
        return {
          principalType: owner.type,
          principalName: owner.name,
          ...tokenRequester(version, principalOf(token.requester)),
          issueTimestamp: token.issueTimestamp,
          expiryTimestamp: token.expirationTimestamp,
          maxTimestamp: token.maxTimestamp,
          tokenId: token.tokenId,
          hmac: tokenHmac(token.tokenId, key),
          renewers: token.renewers
            .map(principalOf)
            .map(({ type, name }) => ({ principalType: type, principalName: name })),
        };
      });
    return { errorCode: ErrorCode.NONE, tokens };
  });
}

/** Whether a principal such as `User:alice` owns the token, has requested it or may renew it (TokenInformation.ownerOrRenewer). */
const isFor = ({ owner, requester, renewers }: DelegationToken, principal: string): boolean =>
  owner === principal || requester === principal || renewers.includes(principal);

const mayDescribe = (rights: Rights, { tokenId, owner }: DelegationToken): boolean =>
  rights.allows('Describe', 'DelegationToken', tokenId) || rights.allows('DescribeTokens', 'User', owner);

/** Parses a principal such as `User:alice`. */
function principalOf(text: string): Principal {
  const colon = text.indexOf(':');
  return { type: text.slice(0, colon), name: text.slice(colon + 1) };
}
