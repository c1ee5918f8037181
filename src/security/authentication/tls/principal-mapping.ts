import { compileJavaPattern, unlessTimeout, type JavaPattern } from '../../../adapters/regex/index.ts';

interface Rule {
  /** Matches the whole name; undefined for DEFAULT, which keeps the name. */
  readonly pattern: JavaPattern | undefined;
  readonly replacement: string;
  readonly letters: string;
}

/** Returns the user for a distinguished name; undefined if no rule matches. */
export type PrincipalMapping = (distinguishedName: string) => string | undefined;

/** One rule, and the comma after it. A slash in a rule is written as `\/`. */
const RULE = /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,\s*|$)/y;

/**
 * Reads `ssl.principal.mapping.rules`: `RULE:pattern/replacement/[L or U]` and `DEFAULT`, separated by commas; the first match
 * applies (SslPrincipalMapper). Returns an error message if the rules are invalid.
 */
export function principalMapping(text: string): PrincipalMapping | string {
  const rules: Rule[] = [];
  const all = text.trim();
  for (let at = 0; at < all.length; at = RULE.lastIndex) {
    RULE.lastIndex = at;
    const match = RULE.exec(all);
    if (match === null)
      return `'${all.slice(at)}' is neither DEFAULT nor of the form RULE:pattern/replacement/[L or U]`;
    const [, , source, replacement = '', letters = ''] = match;
    const pattern = source === undefined ? undefined : compileJavaPattern(source);
    if (typeof pattern === 'string') return `'${source}' is not a regular expression: ${pattern}`;
    rules.push({ pattern, replacement, letters });
  }
  // If a rule takes too long, no later rule applies: it could name another user.
  return (name) =>
    unlessTimeout(() => {
      const rule = rules.find(({ pattern }) => pattern?.matches(name) ?? true);
      return rule === undefined ? undefined : apply(rule, name);
    });
}

function apply({ pattern, replacement, letters }: Rule, name: string): string {
  const mapped = pattern?.replaceAll(name, replacement) ?? name;
  if (letters === 'L') return mapped.toLowerCase();
  return letters === 'U' ? mapped.toUpperCase() : mapped;
}
