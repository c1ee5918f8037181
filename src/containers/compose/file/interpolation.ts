/** Variables in compose files, and files with variables, as the Compose Specification defines them. */
import { refuse, type Variables } from '../../image/index.ts';

/** The variables for interpolation. `unset` collects those that were used without a value or a default. */
export interface Scope {
  readonly variables: Variables;
  readonly unset: Set<string>;
}

const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:\}|(:?)([-+?]))|\{)/g;
const MAX_DEPTH = 20;
const MAX_VALUE_LENGTH = 1024 * 1024;

/**
 * Replaces `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}`, `${NAME:?error}`, and the same without a colon. Throws
 * UnusableConfigError.
 * @param file the name for messages
 */
export function interpolate(text: string, scope: Scope, file: string, depth = 0): string {
  const references = new RegExp(REFERENCE);
  const malformed = (): never => refuse(file, 'has a ${ that is not a variable: write $$ for a dollar sign');
  let result = '';
  let at = 0;
  for (let match = references.exec(text); match !== null; match = references.exec(text)) {
    const [whole, bare, braced, colon, operator] = match;
    const name = bare ?? braced;
    const value = name !== undefined && Object.hasOwn(scope.variables, name) ? scope.variables[name] : undefined;
    result += text.slice(at, match.index);
    at = references.lastIndex;
    if (name === undefined) result += whole === '$$' ? '$' : malformed();
    else if (operator === undefined) {
      if (value === undefined) scope.unset.add(name);
      result += value ?? '';
    } else {
      const end = (depth < MAX_DEPTH ? closingBrace(text, at) : undefined) ?? malformed();
      const operand = text.slice(at, end);
      const isSet = value !== undefined && (colon === '' || value !== '');
      if (operator === '?' && !isSet) refuse(file, `needs the variable ${name}${operand && `: ${operand}`}`);
      result += isSet === (operator === '+') ? interpolate(operand, scope, file, depth + 1) : (value ?? '');
      at = references.lastIndex = end + 1;
    }
    if (result.length > MAX_VALUE_LENGTH) refuse(file, 'has a value that its variables make longer than 1 MiB');
  }
  return result + text.slice(at);
}

function closingBrace(text: string, from: number): number | undefined {
  for (let at = from, open = 1; at < text.length; at++) {
    if (text[at] === '{') open++;
    else if (text[at] === '}' && --open === 0) return at;
  }
  return undefined;
}

/** A name alone, or with a value in double quotes, in single quotes or without quotes. */
const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:$|[=:][ \t]*(?:"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|(.*)))/gm;
const RAW_ASSIGNMENT = /^[ \t]*([^\s#=]+)(?:$|=(.*))/gm;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\', $: '$$' };

/**
 * Reads `.env` or an `env_file`. A value can use the variables of `scope`, and else those of earlier lines. A name alone gets its
 * value from `scope`. Throws UnusableConfigError.
 * @param earlier the variables of earlier files, which the result includes
 */
export function readEnvFile(text: string, scope: Scope, file: string, earlier: Variables = {}): Variables {
  const own = { ...earlier };
  const variables = { ...earlier, ...scope.variables };
  for (const [, name = '', quoted, literal, plain] of text.matchAll(ASSIGNMENT)) {
    const template =
      quoted?.replace(/\\(.)/g, (escape, sign: string) => ESCAPES[sign] ?? escape) ?? plain?.replace(/ #.*/, '').trim();
    const value =
      literal?.replaceAll("\\'", "'") ??
      (template === undefined ? scope.variables[name] : interpolate(template, { ...scope, variables }, file));
    if (value === undefined) continue;
    own[name] = value;
    variables[name] = scope.variables[name] ?? value;
  }
  return own;
}

/** Reads an `env_file` with `format: raw`, whose values have no quotes and no variables. */
export const readRawEnvFile = (text: string, { variables }: Scope): Variables =>
  Object.fromEntries(
    [...text.matchAll(RAW_ASSIGNMENT)]
      .map(([, name = '', value = variables[name]]) => [name, value] as const)
      .filter(([, value]) => value !== undefined),
  );
