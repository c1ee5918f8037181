import { createHmac, timingSafeEqual } from 'node:crypto';

const KEY = 'ottla';

/** Compares secrets in a time that depends neither on their content nor on the length of `expected`. */
export function isSameText(given: string, expected: string): boolean {
  const digest = (text: string): Buffer => createHmac('sha256', KEY).update(text).digest();
  return timingSafeEqual(digest(given), digest(expected));
}
