import { distance } from 'fastest-levenshtein';

/** No known name is longer, and the time of a comparison grows with the length. */
const MAX_LENGTH = 100;

/**
 * The known names that a user may have meant, the most similar first. Case does not count.
 * @param maxEdits how many letters may differ from a name; two exchanged letters count as 2
 */
export function similarNames(
  unknown: string,
  known: Iterable<string>,
  maxEdits: (name: string) => number = (name) => name.length / 2.5,
): string[] {
  const wanted = unknown.slice(0, MAX_LENGTH).toLowerCase();
  return [...known]
    .map((name) => ({ name, edits: distance(wanted, name.toLowerCase()) }))
    .filter(({ name, edits }) => edits <= maxEdits(name))
    .sort((one, other) => one.edits - other.edits)
    .map(({ name }) => name);
}
