/** `wrong-encoding`: the subjects `TOPIC-key` and `TOPIC-value` say what a topic holds. */
import { messageOf, systemClock, within } from '../../base/index.ts';
import { partRules } from '../../broker/index.ts';
import { ConfigResourceType } from '../../metadata/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import type { Misfit, Validator } from '../../schemas/validation/index.ts';
import { schemaHeaderOf, type Part } from '../../schemas/serde/index.ts';
import { RecordBatch } from '../../wire/records/index.ts';
import type { ObservedBrokers } from '../traffic/observed-brokers.ts';
import { registryOf } from '../../operations/target/index.ts';
import type { CheckContext } from './check.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';
import { cursorOf, placeName, type Place, type StoredRecords } from '../traffic/stored-records.ts';
import { subjectTimes, type SubjectTimes } from './subject-times.ts';
import type { WrittenRange } from './written-range.ts';

const MAX_HELD_BYTES = 32 * 1024 * 1024;
const REGISTRY_TIMEOUT_MS = 20_000;
const PARTS: readonly Part[] = ['key', 'value'];

interface Judged {
  readonly text: string;
  readonly isProven: boolean;
}

/** The start of a subject in a context, such as `:.test:`. */
const CONTEXT = /^:\.[^:]+:/;

/** Whether a subject has existed since a write, was registered after it, or was deleted after it. */
type SubjectState = 'exists' | 'later' | 'deleted';

/** Undefined if the subject says nothing about a write at this time. */
function stateAt(atMs: number, exists: boolean, times: SubjectTimes | undefined): SubjectState | undefined {
  const isLater = times !== undefined && atMs < times.firstMs;
  if (exists) return isLater ? 'later' : 'exists';
  return times !== undefined && !isLater && atMs <= times.lastMs ? 'deleted' : undefined;
}

export class Encodings {
  readonly #brokers: ObservedBrokers;
  readonly #report: Report;
  readonly #stored: StoredRecords;
  #held: { readonly range: WrittenRange; readonly batch: RecordBatch }[] = [];
  #heldBytes = 0;

  constructor(brokers: ObservedBrokers, { report, stored }: CheckContext) {
    this.#brokers = brokers;
    this.#report = report;
    this.#stored = stored;
  }

  get hasRegistry(): boolean {
    return this.#brokers.settings().schemaRegistry !== undefined;
  }

  /** Whether a schema may be registered. */
  get isUsed(): boolean {
    return this.#schemas !== undefined;
  }

  get schemasEnd(): number | undefined {
    const schemas = this.#schemas;
    return schemas && this.#stored.logOf(schemas)?.logEndOffset;
  }

  /** The partition with the registry's log. */
  get #schemas(): Place | undefined {
    const topic = this.hasRegistry ? this.#brokers.image()?.topics.byName(SCHEMAS_TOPIC) : undefined;
    return topic && { topic, partition: 0 };
  }

  get isDue(): boolean {
    return this.#heldBytes > MAX_HELD_BYTES / 8;
  }

  /** Keeps a copy for `check`, which must wait for the registry. */
  hold(range: WrittenRange, batch: RecordBatch): void {
    if (this.#heldBytes > MAX_HELD_BYTES)
      return this.#report.blind(
        'wrong-encoding',
        `more than ${MAX_HELD_BYTES >> 20} MiB were deleted before their check`,
      );
    this.#held.push({ range, batch: new RecordBatch(Buffer.from(batch.bytes)) });
    this.#heldBytes += batch.sizeInBytes;
  }

  clear(): void {
    this.#held = [];
    this.#heldBytes = 0;
  }

  async check(): Promise<void> {
    if (this.#held.length === 0) return;
    const held = this.#held;
    this.clear();
    try {
      const registry = registryOf(this.#brokers.current());
      const listed = await within(
        systemClock,
        REGISTRY_TIMEOUT_MS,
        registry.request<string[]>('GET', '/subjects'),
        undefined,
      );
      if (listed === undefined) throw new Error('it does not respond');
      const subjects = new Set(listed);
      const inContexts = Map.groupBy(listed, (each) => each.replace(CONTEXT, ''));
      const times = this.#subjectTimes();
      for (const { range, batch } of held)
        for (const part of PARTS) {
          const plain = `${range.topic.name}-${part}`;
          const [only, other] = inContexts.get(plain) ?? [];
          const subject = (other === undefined && !times.has(plain) ? only : undefined) ?? plain;
          const state = stateAt(range.request.atMs, subjects.has(subject), times.get(subject));
          if (state !== undefined) await this.#checkBatch(range, batch, { part, subject }, state);
        }
    } catch (error) {
      this.#report.blind('wrong-encoding', `the schema registry could not be used: ${messageOf(error)}`);
    }
  }

  #subjectTimes(): ReadonlyMap<string, SubjectTimes> {
    const schemas = this.#schemas;
    const log = schemas && this.#stored.readableLogOf(schemas);
    if (log === undefined) throw new Error(`${SCHEMAS_TOPIC} could not be read`);
    return subjectTimes(log);
  }

  /** The rule of a topic with validation. JSON without an id passes only where the topic's configs allow it. */
  async #checkOf(topic: string, part: Part, context: string | undefined): ReturnType<Validator['check']> {
    const current = this.#brokers.current();
    const overrides = current.image().configs.of(ConfigResourceType.topic, topic);
    const own = partRules(topic, this.#brokers.settings().config, overrides)[part];
    const needsId = own.needsId || !own.checksContent;
    return (await current.validator()).check({
      ...own,
      contextPrefix: context ?? own.contextPrefix,
      needsId,
      checksContent: true,
    });
  }

  async #checkBatch(
    range: WrittenRange,
    batch: RecordBatch,
    { part, subject }: { readonly part: Part; readonly subject: string },
    state: SubjectState,
  ): Promise<void> {
    const { topic, partition, request } = range;
    const context = CONTEXT.exec(subject)?.[0];
    const misfitOf = await this.#checkOf(topic.name, part, context);
    for (const cursor = cursorOf(batch); cursor.next();) {
      const { offset, [part]: bytes } = cursor;
      const found = bytes ? await misfitOf(bytes, schemaHeaderOf(cursor.headers(), part)) : undefined;
      // A context can have the subjects of another cluster, whose topic has the same name.
      const misfit = context !== undefined && found?.kind === 'no id' ? undefined : judged(found);
      // The schemas of a deleted subject can be gone.
      if (!misfit || (state === 'deleted' && !misfit.isProven)) continue;
      const isProven = misfit.isProven && state !== 'later';
      this.#report.add({
        kind: 'wrong-encoding',
        severity: isProven ? 'error' : 'warning',
        client: request.client,
        message:
          `The ${part} at offset ${offset} of ${placeName(range)} ${isProven ? 'does' : 'may'} not fit the ` +
          `subject ${subject}${state === 'later' ? ', which was registered later' : ''}: ${misfit.text}.`,
        fix: FIXES.serializer,
        topic: topic.name,
        offsets: [{ partition, offset }],
        requests: [request],
      });
    }
  }
}

/** What a misfit proves. A subject that is named after a record type can belong to any topic. */
function judged(misfit: Misfit | undefined): Judged | undefined {
  if (misfit?.kind === 'subject') {
    const { subjects } = misfit;
    const isOfOthers = subjects.every((each) => /-(key|value)$/.test(each));
    return isOfOthers ? { text: `its schema belongs to ${subjects.join(', ')}`, isProven: false } : undefined;
  }
  // An id of another context of the registry is unknown in the default one.
  return misfit && { text: misfit.text, isProven: misfit.kind === 'no id' || misfit.kind === 'content' };
}
