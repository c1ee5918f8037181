/**
 * DescribeUserScramCredentials v0: mechanisms and iterations of users' SCRAM credentials (KIP-554), never salts or keys. An empty
 * list means all users.
 */
import { occurrences } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeUserScramCredentials } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function describeUserScramCredentials({ image }: { readonly image: () => MetadataImage }): Route {
  return route(DescribeUserScramCredentials, { versions: [0, 0] }, ({ users: requested }) => {
    const { scramCredentials } = image();
    const users =
      requested === null || requested.length === 0 ? scramCredentials.users() : requested.map(({ name }) => name);
    const results = [...occurrences(users)].map(([user, count]) => {
      const failed = (errorCode: number, errorMessage: string) => ({
        user,
        errorCode,
        errorMessage,
        credentialInfos: [],
      });
      if (count > 1)
        return failed(
          ErrorCode.DUPLICATE_RESOURCE,
          `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`,
        );
      const credentials = [...scramCredentials.of(user).values()];
      if (credentials.length === 0)
        return failed(
          ErrorCode.RESOURCE_NOT_FOUND,
          `Attempt to describe a user credential that does not exist: ${user}`,
        );
      return {
        user,
        errorCode: ErrorCode.NONE,
        errorMessage: '',
        credentialInfos: credentials.map(({ mechanism, iterations }) => ({ mechanism, iterations })),
      };
    });
    return { errorCode: ErrorCode.NONE, errorMessage: '', results };
  });
}
