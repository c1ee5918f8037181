/**
 * Predicates and regular expressions of a test in another process. That process evaluates them, so they mean what they mean in its
 * language. A wait responds with questions about new records, and continues with the answers.
 */
import { forEachInSlices, systemClock } from '../../base/index.ts';
import { exactJson, isPlainObject } from '../../schemas/serde/index.ts';
import type { ReceivedRecord, RecordMatch, RecordWaitOptions, TestBroker } from '../api/index.ts';
import { matcher } from '../records/matching.ts';
import { OMITTED } from '../records/omitted-fields.ts';
import type { ReadRecord } from '../records/received.ts';
import { BEFORE_MATCHING, type InternalWaitOptions } from '../records/record-methods.ts';

/** A caller whose predicate has failed never answers. */
const ANSWER_LIMIT_MS = 600_000;

interface Predicate {
  /** A pattern gets text, `value` gets what is at its place, and `record` gets the whole record. The broker evaluates the others. */
  readonly kind: 'pattern' | 'value' | 'record' | keyof typeof OMITTED;
  /** For messages. */
  readonly description: string;
}

type Question = { readonly predicate: string } & ({ readonly value: unknown } | { readonly record: ReceivedRecord });

/** The result of a wait, or what it must know to continue. */
export type Step =
  | { readonly records: readonly ReceivedRecord[] }
  | { readonly wait: string; readonly questions: readonly Question[] };

export type Continuation = (answers: readonly boolean[]) => Promise<Step>;

interface OpenWaits {
  /** Returns the id. */
  add(continuation: Continuation): string;
  delete(id: string): void;
}

interface Wait extends RecordWaitOptions {
  readonly topic: string;
  readonly match?: unknown;
  /** By the text that stands for each in the match. */
  readonly predicates?: Readonly<Record<string, Predicate>>;
}

/** The answers so far. An unknown one counts as false, and becomes an open question. */
class Verdicts {
  readonly #known = new Map<string, boolean>();
  readonly #open = new Map<string, Question>();

  get questions(): readonly Question[] {
    return [...this.#open.values()];
  }

  of(question: Question): boolean {
    const subject = 'record' in question ? [question.record.partition, question.record.offset] : question.value;
    const key = exactJson([question.predicate, subject]);
    const known = this.#known.get(key);
    if (known === undefined) this.#open.set(key, question);
    return known ?? false;
  }

  learn(answers: readonly boolean[]): void {
    if (answers.length !== this.#open.size)
      throw new Error(`there are ${this.#open.size} questions, but ${answers.length} answers`);
    for (const [i, key] of [...this.#open.keys()].entries()) this.#known.set(key, answers[i] === true);
    this.#open.clear();
  }
}

/** What a test in JavaScript would have in the place of a predicate. */
function standIn(predicate: string, { kind, description }: Predicate, verdicts: Verdicts): unknown {
  if (kind === 'zero' || kind === 'unset' || kind === 'empty') return OMITTED[kind];
  if (kind === 'record') {
    const condition = (record: ReceivedRecord): boolean => verdicts.of({ predicate, record });
    return Object.defineProperty(condition, 'name', { value: description });
  }
  const holds = (value: unknown): boolean => value !== undefined && verdicts.of({ predicate, value });
  if (kind === 'value') return { description, takesText: true, asymmetricMatch: holds };
  return Object.assign(/(?:)/, {
    [Symbol.search]: (text: string) => (holds(text) ? 0 : -1),
    toString: () => description,
  });
}

/** Throws for a predicate that the match does not have. */
function withStandIns(match: unknown, predicates: Readonly<Record<string, Predicate>>, verdicts: Verdicts): unknown {
  const unused = new Set(Object.keys(predicates));
  const replace = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(replace);
    if (isPlainObject(part))
      return Object.fromEntries(Object.entries(part).map(([name, each]) => [name, replace(each)]));
    if (typeof part !== 'string' || !Object.hasOwn(predicates, part)) return part;
    unused.delete(part);
    return standIn(part, predicates[part] as Predicate, verdicts);
  };
  const replaced = replace(match);
  if (unused.size > 0) throw new Error(`the match does not have the predicate ${[...unused].join(', ')}`);
  return replaced;
}

/** Rejects like `waitForRecords`. */
export async function startWait(broker: TestBroker, waits: OpenWaits, wait: Wait): Promise<Step> {
  const { topic, match: given, predicates, ...options } = wait;
  if (predicates === undefined) return { records: await broker.waitForRecords(topic, given as RecordMatch, options) };
  const verdicts = new Verdicts();
  const match = withStandIns(given ?? {}, predicates, verdicts) as RecordMatch | readonly RecordMatch[];
  const matchers = [match].flat().map((each) => matcher(each, topic));
  let respond: (step: Step) => void;
  const nextStep = (): Promise<Step> =>
    Promise.race([new Promise<Step>((resolve) => (respond = resolve)), ended.then((records) => ({ records }))]);

  const ask = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const timer = systemClock.after(ANSWER_LIMIT_MS, () => {
        waits.delete(id);
        reject(new Error('the questions of the wait got no answers'));
      });
      const id = waits.add((answers) => {
        verdicts.learn(answers);
        timer.cancel();
        waits.delete(id);
        resolve();
        return nextStep();
      });
      respond({ wait: id, questions: verdicts.questions });
    });

  // An answer can lead to further questions: `where` gets only the records that have the other properties.
  async function askAbout(records: readonly ReadRecord[]): Promise<void> {
    await forEachInSlices(systemClock, records, (record) => {
      for (const compare of matchers) void compare(record);
    });
    if (verdicts.questions.length === 0) return;
    await ask();
    await askAbout(records);
  }

  const asking: InternalWaitOptions = { ...options, [BEFORE_MATCHING]: askAbout };
  const ended = broker.waitForRecords(topic, match, asking);
  return nextStep();
}
