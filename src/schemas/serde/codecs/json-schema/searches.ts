/** The patterns of a JSON Schema. */
import { interruptibleJavaPattern, javaScriptPattern } from '../../../../adapters/regex/index.ts';

type Search = (text: string) => boolean;
export type SearchFor = (pattern: string) => Search;

const ANY_TEXT = /^/;
const BEYOND_ASCII = /[\x80-\uffff]/;
/** Java and JavaScript disagree on whether `\s` or `.` matches these characters, such as a no-break space. */
const RARE_SPACE = /\x85|[^\S\t-\r ]/;

/** Finds the texts for which Java and JavaScript can read a pattern differently. */
function ambiguousTextsOf(pattern: string): RegExp {
  // The escape `\c`, an intersection of classes, or a class in a class.
  if (/\\c|&&|\[[^\][]*\[/.test(pattern.replace(/\\[^c]/g, '_'))) return ANY_TEXT;
  return /\\[bB]|\\[pP]\{(?:Alpha|Lower|Upper)\}/.test(pattern) ? BEYOND_ASCII : RARE_SPACE;
}

/**
 * Reads a pattern as the registry does: in Java's syntax, or else in JavaScript's. Where the two differ, both count, because
 * serializers use either. Elsewhere JavaScript's is skipped, because only Java's has an engine that does not backtrack.
 */
function searchOf(pattern: string): Search {
  const java = interruptibleJavaPattern(pattern);
  const other = javaScriptPattern(pattern);
  if (typeof java === 'string') {
    if (other === undefined) throw new Error(`the pattern ${pattern} cannot be matched: ${java}`);
    return (text) => other.test(text);
  }
  const ambiguous = ambiguousTextsOf(pattern);
  return (text) => java.find(text) || (ambiguous.test(text) && other?.test(text) === true);
}

/** All uses of a pattern share one search, so that one interruption changes the engine for all of them. */
export function sharedSearches(): SearchFor {
  const searches = new Map<string, Search>();
  return (pattern) => {
    const search = searches.get(pattern) ?? searchOf(pattern);
    searches.set(pattern, search);
    return search;
  };
}
