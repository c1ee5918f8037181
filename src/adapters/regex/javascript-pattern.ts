/** Undefined if JavaScript refuses the pattern. */
export function regExpOf(text: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(text, flags);
  } catch {
    return undefined;
  }
}

/** Reads a pattern that Java's syntax does not cover. Without the flag `u`, JavaScript would take some escapes of Java for letters. */
export const javaScriptPattern = (text: string): RegExp | undefined =>
  regExpOf(text, 'u') ?? (/\\[pPGNX]/.test(text) ? undefined : regExpOf(text, ''));
