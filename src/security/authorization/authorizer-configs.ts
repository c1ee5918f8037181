/** Configs of Kafka's StandardAuthorizer, which are not in the table of broker configs. */
import type { AuthorizerSettings } from './authorizer.ts';

const CLASS = 'authorizer.class.name';
const SUPER_USERS = 'super.users';
const ALLOW_WITHOUT_ACL = 'allow.everyone.if.no.acl.found';

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

export const isAuthorizerConfig = (name: string): boolean => name === SUPER_USERS || name === ALLOW_WITHOUT_ACL;

/** Reads the settings of the authorizer; undefined if there is none, so that every client may do everything. */
export function readAuthorizerSettings(given: ReadonlyMap<string, string>): {
  readonly settings: AuthorizerSettings | undefined;
  readonly problems: { readonly name: string; readonly message: string }[];
} {
  const className = given.get('authorizer.class.name')?.trim() ?? '';
  if (className === '') return { settings: undefined, problems: [] };
  if (className !== STANDARD_AUTHORIZER) {
    const message = `${CLASS} is ${className}: only ${STANDARD_AUTHORIZER} is supported`;
    return { settings: undefined, problems: [{ name: CLASS, message }] };
  }
  const problems: { name: string; message: string }[] = [];
  const superUsers = (given.get(SUPER_USERS) ?? '')
    .split(';')
    .map((user) => user.trim())
    .filter((user) => user !== '');
  for (const user of superUsers)
    if (!user.includes(':'))
      problems.push({
        name: SUPER_USERS,
        message: `${SUPER_USERS} has ${user}: it must be a principal, such as User:admin`,
      });
  return {
    settings: {
      superUsers: new Set(superUsers),
      allowsWithoutAcl: given.get(ALLOW_WITHOUT_ACL)?.trim().toLowerCase() === 'true',
    },
    problems,
  };
}
