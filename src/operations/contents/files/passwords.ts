import { isPlainObject } from '../../../schemas/serde/index.ts';
import type { Contents } from '../../../contents-format/index.ts';
import type { Mistake } from '../../../input/index.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

/** As in a compose file: `${NAME}`, `${NAME:-default}`, and `$${` for these two characters. The last alternative is a mistake. */
const VARIABLE = /\$\$\{|\$\{([a-z_]\w*)(?::-([^{}]*))?\}|\$\{/gi;

/** Replaces the variables in the passwords of a file. No mistake quotes a password. */
export function withPasswords(
  users: Contents['users'],
  variables: Variables,
  onMistake: (mistake: Mistake) => void,
): Contents['users'] {
  if (!isPlainObject(users)) return users;
  const passwordOf = (user: string, given: string): string => {
    const report = (text: string): string => {
      onMistake({ path: ['users', user], text: `the password of ${user} ${text}` });
      return '';
    };
    if (/^\$[A-Z_][A-Z\d_]*$/.test(given)) report('looks like a variable: write it with braces, as ${NAME}');
    return given.replace(VARIABLE, (text, name?: string, fallback?: string) => {
      if (text === '$${') return '${';
      if (name === undefined) return report('has a wrong variable: write ${NAME}, ${NAME:-default}, or $${ for ${');
      return variables[name] || fallback || report(`needs the variable ${name}, which is not set or empty`);
    });
  };
  return Object.fromEntries(
    Object.entries(users).map(([user, given]) => [user, typeof given === 'string' ? passwordOf(user, given) : given]),
  );
}
