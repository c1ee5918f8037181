/** Sets of code points. Both engines get them as plain ranges, so their own classes and flags have no influence. */

/** Sorted, inclusive ranges with gaps between them. */
export type CodePoints = readonly (readonly [first: number, last: number])[];

export const MAX_CODE_POINT = 0x10ffff;

export const single = (codePoint: number): CodePoints => [[codePoint, codePoint]];

export function union(sets: readonly CodePoints[]): CodePoints {
  const merged: [number, number][] = [];
  for (const [first, last] of [...new Set(sets)].flat().sort(([a], [b]) => a - b)) {
    const previous = merged.at(-1);
    if (previous !== undefined && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last);
    else merged.push([first, last]);
  }
  return merged;
}

export function complement(set: CodePoints): CodePoints {
  const firsts = [0, ...set.map(([, last]) => last + 1)];
  return firsts
    .map((first, index) => [first, (set[index]?.[0] ?? MAX_CODE_POINT + 1) - 1] as const)
    .filter(([first, last]) => first <= last);
}

export const intersection = (sets: readonly CodePoints[]): CodePoints => complement(union(sets.map(complement)));

const scanned = new Map<string, CodePoints>();

/**
 * The code points of a JavaScript character class. Throws SyntaxError for an unknown property.
 * @param members the text between the brackets
 * @param max the last code point that is tried; all of Unicode takes some 20 ms, once
 */
export function codePointsOf(members: string, max = MAX_CODE_POINT): CodePoints {
  const known = scanned.get(members);
  if (known !== undefined) return known;
  const pattern = new RegExp(`[${members}]`, 'u');
  const found: [number, number][] = [];
  for (let first = 0, last = 0; first <= max; first = last + 1) {
    // Planes 4 to 13 have no characters, so one code point stands for all.
    last = first === 0x40000 ? 0xdffff : first;
    if (!pattern.test(String.fromCodePoint(first))) continue;
    const previous = found.at(-1);
    if (previous?.[1] === first - 1) previous[1] = last;
    else found.push([first, last]);
  }
  scanned.set(members, found);
  return found;
}

const caseGroups = new Map<string, readonly (readonly number[])[]>();

/** Adds the other cases of all letters in the set. Without the flag `u`, Java knows only the cases of ASCII. */
export function inAnyCase(set: CodePoints, isUnicode: boolean): CodePoints {
  const letters = isUnicode ? '\\p{Changes_When_Casemapped}' : 'A-Za-z';
  const groups = caseGroups.get(letters) ?? byCase(codePointsOf(letters, isUnicode ? 0x1ffff : 0x7f));
  caseGroups.set(letters, groups);
  const has = (letter: number): boolean => set.some(([first, last]) => first <= letter && letter <= last);
  return union([set, ...groups.filter((group) => group.some(has)).flatMap((group) => group.map(single))]);
}

function byCase(letters: CodePoints): number[][] {
  const groups = new Map<string, number[]>();
  for (const [first, last] of letters)
    for (let letter = first; letter <= last; letter++) {
      const key = String.fromCodePoint(letter).toUpperCase().toLowerCase();
      groups.set(key, [...(groups.get(key) ?? []), letter]);
    }
  return [...groups.values()];
}
