/** The regular expressions of schemas. Confluent's registry reads them as Java does, the specification as JavaScript does. */
import { compileJavaPattern, javaPatternProblem, type JavaPattern } from '../../../../adapters/regex/index.ts';
import { errors } from '../../registry-error.ts';

export const isPattern = (text: string): boolean =>
  javaScriptPattern(text, '') !== undefined || javaPatternProblem(text) === undefined;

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
  // Without the flag `u`, JavaScript would read these escapes of Java as letters.
  const other = javaScriptPattern(text, 'u') ?? (/\\[pPGNX]/.test(text) ? undefined : javaScriptPattern(text, ''));
  if (other === undefined) throw errors.invalidSchema(`The pattern ${text} cannot be matched: ${java}`);
  return { find: (name) => other.test(name) };
}

function javaScriptPattern(text: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(text, flags);
  } catch {
    return undefined;
  }
}
