/** Tells a misspelt topic from one that the application never needed to create. */
import { topicNameProblem } from '../../metadata/index.ts';
import { SCHEMAS_TOPIC } from '../../registry/index.ts';
import type { TestTarget } from '../access/target.ts';

/** Shorter words differ in one letter on purpose: `dlq` and `dlt`, `sold` and `hold`. */
const MIN_LETTERS = 5;

/** The reason to doubt that a topic without records is the intended one. */
export function wrongTopic(target: TestTarget, topic: string): string | undefined {
  const { topics } = target.image();
  if (topics.byName(topic) !== undefined) return undefined;
  for (const { name } of topics)
    if (name !== SCHEMAS_TOPIC && isMisspelt(topic, name))
      return `The topic ${topic} does not exist, but ${name} does. Correct the name, or create ${topic} first`;
  const problem = topicNameProblem(topic);
  return problem === undefined ? undefined : `The topic cannot exist: ${problem}`;
}

const wordsOf = (name: string): string[] =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase());

/** Whether two names differ only in case, separators and one slip. `retry-1` and `retry-2`, or `topicA` and `topicB`, do not. */
export function isMisspelt(one: string, other: string): boolean {
  const words = wordsOf(one);
  const others = wordsOf(other);
  if (words.join('') === others.join('')) return true;
  if (words.length !== others.length) return false;
  const differing = words.flatMap((word, i) => (word === others[i] ? [] : [isSlip(word, others[i] ?? '')]));
  return differing.length === 1 && differing[0] === true;
}

/** Whether two different words differ by exchanged neighbours, or by one added or replaced letter. */
function isSlip(one: string, other: string): boolean {
  if (one.length < other.length) return isSlip(other, one);
  if (/\d/.test(one + other)) return false;
  let at = 0;
  while (one[at] === other[at]) at++;
  if (one.length > other.length) return one.length >= MIN_LETTERS && one.slice(at + 1) === other.slice(at);
  if (one.slice(at + 1) === other.slice(at + 1)) return one.length >= MIN_LETTERS && at < one.length - 1;
  const isExchanged = one[at] === other[at + 1] && one[at + 1] === other[at];
  return one.length > 2 && isExchanged && one.slice(at + 2) === other.slice(at + 2);
}
