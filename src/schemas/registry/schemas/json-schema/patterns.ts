/** The regular expressions of schemas. Confluent's registry reads them as Java does, the specification as JavaScript does. */
import {
  compileJavaPattern,
  javaPatternProblem,
  javaScriptPattern,
  regExpOf,
  type JavaPattern,
} from '../../../../adapters/regex/index.ts';
import { errors } from '../../registry-error.ts';

export const isPattern = (text: string): boolean =>
  regExpOf(text, '') !== undefined || javaPatternProblem(text) === undefined;

/**
 * Returns a function that tells whether a name contains a match. It compiles the pattern on first use, and throws RegistryError or
 * PatternTimeoutError if it has no answer.
 */
export function nameMatcher(text: string): (name: string) => boolean {
  let pattern: Pick<JavaPattern, 'find'> | undefined;
  return (name) => (pattern ??= compile(text)).find(name);
}

function compile(text: string): Pick<JavaPattern, 'find'> {
  const java = compileJavaPattern(text);
  if (typeof java !== 'string') return java;
  const other = javaScriptPattern(text);
  if (other === undefined) throw errors.invalidSchema(`The pattern ${text} cannot be matched: ${java}`);
  return { find: (name) => other.test(name) };
}
