/** The rule for one key or value. Topics with validation and the finding `wrong-encoding` both use it. */
import { messageOf } from '../../base/index.ts';
import { isUndecided, unframe, type Checker, type Part } from '../serde/index.ts';
import { aliased, parseSubject, withId, type RegistryState, type Version } from '../registry/index.ts';
import type { CompiledSchemas } from './compiled.ts';

export interface PartRule {
  readonly topic: string;
  readonly part: Part;
  readonly strategy: 'topic' | 'record' | 'topic and record';
  /** Such as `:.test:`; empty for the default context of the registry. */
  readonly contextPrefix: string;
  /** Otherwise, JSON without an id may pass. */
  readonly needsId: boolean;
  readonly checksContent: boolean;
}

/** `undecided` says nothing about the record. */
export type Misfit = { readonly text: string } & (
  | { readonly kind: 'no id' | 'unknown id' | 'undecided' | 'content' }
  | { readonly kind: 'subject'; readonly subjects: readonly string[] }
);

/** A promise means that a schema is being compiled: check again after it. */
type Outcome = Misfit | undefined | Promise<void>;

/** About 40 ms for the worst schema and record, and microseconds for usual ones. */
const MAX_SHORT_STEPS = 2_000_000;

const NO_ID: Misfit = { kind: 'no id', text: 'it has no schema id' };

/** Applies a rule, and remembers what it has looked up in one revision of the schemas. */
export class PartCheck {
  readonly rule: PartRule;
  readonly #state: RegistryState;
  readonly #compiled: CompiledSchemas;
  /** The subject of the topic, after its alias. */
  readonly #subject: string;
  /** The versions in all subjects, by id or guid. */
  readonly #versions = new Map<number | string, readonly Version[]>();
  #latest: Version | undefined;
  /** The last id that was enough to pass. With its leading 0, it is the first five bytes of a key or value. */
  passedId: number | undefined;

  constructor(rule: PartRule, state: RegistryState, compiled: CompiledSchemas) {
    this.rule = rule;
    this.#state = state;
    this.#compiled = compiled;
    this.#subject = aliased(state, `${rule.contextPrefix}${rule.topic}-${rule.part}`);
  }

  /** Whether the check runs code that depends on a user's schema. */
  get readsContent(): boolean {
    return this.rule.checksContent || this.rule.strategy !== 'topic';
  }

  /** Whether `misfitOf` is sure to end soon, and so needs no time limit. */
  isShort(bytes: Buffer, header: Buffer | undefined): boolean {
    const framed = unframe(bytes, header);
    const version = framed === undefined ? this.#latest : this.#versionsOf(framed.id)[0];
    const checker = version && this.#compiled.ready(version);
    return checker !== undefined && checker.maxSteps(bytes.length) <= MAX_SHORT_STEPS;
  }

  /** @param header from `schemaHeaderOf` */
  misfitOf(bytes: Buffer, header: Buffer | undefined): Outcome {
    const framed = unframe(bytes, header);
    if (framed === undefined) return this.rule.needsId ? NO_ID : this.#ofPlainJson(bytes);
    const { id, payload } = framed;
    const versions = this.#versionsOf(id);
    const [version] = versions;
    if (version === undefined) return { kind: 'unknown id', text: `its schema id ${id} is not registered` };
    if (!this.readsContent) {
      const misfit = outsideOf(this.#subject, versions);
      if (misfit === undefined) this.passedId = version.id;
      return misfit;
    }
    return this.#with(version, (checker) => {
      if (this.rule.checksContent) checker.check(payload);
      return outsideOf(this.#subjectOf(checker, payload), versions);
    });
  }

  #ofPlainJson(bytes: Buffer): Outcome {
    const latest = (this.#latest ??= this.#state.latest(this.#subject));
    if (latest === undefined) return { ...NO_ID, text: `${NO_ID.text}, and ${this.#subject} has no schema` };
    return latest.schemaType === 'JSON' ? this.#with(latest, (checker) => void checker.check(bytes)) : NO_ID;
  }

  #with(version: Version, check: (checker: Checker) => Misfit | undefined): Outcome {
    const checker = this.#compiled.of(this.#state, version);
    if (checker instanceof Promise) return checker;
    if (typeof checker === 'string')
      return { kind: 'undecided', text: `its schema ${version.id} cannot be used: ${checker}` };
    try {
      return check(checker);
    } catch (error) {
      if (isUndecided(error))
        return { kind: 'undecided', text: `schema ${version.id} cannot be applied: ${messageOf(error)}` };
      return { kind: 'content', text: `the bytes do not fit schema ${version.id}: ${messageOf(error)}` };
    }
  }

  #subjectOf(checker: Checker, payload: Buffer): string {
    const { strategy, contextPrefix, topic } = this.rule;
    if (strategy === 'topic') return this.#subject;
    const name = checker.recordName(payload);
    if (name === undefined) throw new Error('it has no record name for the subject');
    return aliased(this.#state, contextPrefix + (strategy === 'record' ? name : `${topic}-${name}`));
  }

  /** Deleted versions count until they are deleted permanently, as in Redpanda. */
  #versionsOf(id: number | string): readonly Version[] {
    let versions = this.#versions.get(id);
    if (versions === undefined) {
      const state = this.#state;
      const { context, name } = parseSubject(this.#subject);
      // As for Confluent's deserializers, the subject of the topic can select another context than the default one.
      const numbers = typeof id === 'number' ? [id] : state.contexts.flatMap((each) => state.idOf(each, id) ?? []);
      const found = (this.rule.strategy === 'topic' ? numbers : [])
        .flatMap((each) => withId(state, each, this.#subject))
        .find((each) => parseSubject(each.subject).name === name && (each.id === id || each.guid === id));
      const number = typeof id === 'number' ? id : state.idOf(context, id);
      if (found !== undefined) versions = [found];
      else versions = number === undefined ? [] : state.withId(context, number);
      // Unknown ids are not kept, because records can have any number of them.
      if (versions.length > 0) this.#versions.set(id, versions);
    }
    return versions;
  }
}

/** The text names no other subject, because the producer may lack the right to see it. */
function outsideOf(subject: string, versions: readonly Version[]): Misfit | undefined {
  if (versions.some((version) => version.subject === subject || parseSubject(version.subject).name === subject))
    return undefined;
  const text = `its schema ${versions[0]?.id} is not registered under ${subject}`;
  return { kind: 'subject', text, subjects: versions.map((version) => version.subject) };
}
