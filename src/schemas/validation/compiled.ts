/** Compiles users' schemas within a limit of time, and keeps the results. */
import { messageOf, type Clock } from '../../base/index.ts';
import { checkerOf, type Checker, type SchemaSource } from '../serde/index.ts';
import { subjectInContextOf, type RegistryState, type Version } from '../registry/index.ts';
import { LongRuns } from './long-runs.ts';

/** Once for each schema. A schema of 1 MiB, the most that the registry stores by default, takes up to a second. */
const LIMIT = { ms: 1_000, msPerKiB: 3, maxMs: 4_000 } as const;
/** A compilation that has failed is tried again after this time, because the cause may have ended. */
const RETRY_MS = 1_000;
const MAX_SCHEMAS = 1_000;

/** A checker, or the reason why the schema cannot be used. */
export type Compiled = Checker | string;

function sourceOf(state: RegistryState, root: Version): SchemaSource {
  const references = new Map<string, string>();
  const seen = new Set<string>();
  const add = (parent: Version): void => {
    for (const { name, subject, version } of parent.references) {
      if (seen.has(name)) continue;
      seen.add(name);
      const referenced = state.version(subjectInContextOf(parent.subject, subject), version);
      if (referenced === undefined) throw new Error(`version ${version} of ${subject} is not registered`);
      add(referenced);
      references.set(name, referenced.schema);
    }
  };
  add(root);
  return { type: root.schemaType, text: root.schema, references };
}

export class CompiledSchemas {
  readonly #clock: Clock;
  readonly #longRuns: LongRuns;
  readonly #known = new Map<Version, Checker | Promise<void> | { readonly reason: string; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#longRuns = new LongRuns(clock);
  }

  /** The checker of a schema that is compiled already. */
  ready(version: Version): Checker | undefined {
    const known = this.#known.get(version);
    return known !== undefined && 'check' in known ? known : undefined;
  }

  /** Call it again after its promise. */
  of(state: RegistryState, version: Version): Compiled | Promise<void> {
    const known = this.#known.get(version);
    if (known !== undefined && !('reason' in known)) return known;
    if (known !== undefined && this.#clock.elapsed() - known.atMs < RETRY_MS) return known.reason;
    if (this.#known.size >= MAX_SCHEMAS) this.#known.clear();
    const compiling = (async () => this.#compile(sourceOf(state, version)))()
      .catch((error: unknown) => ({ reason: messageOf(error), atMs: this.#clock.elapsed() }))
      .then((compiled) => void this.#known.set(version, compiled));
    this.#known.set(version, compiling);
    return compiling;
  }

  #compile(source: SchemaSource): Promise<Checker> {
    const length = [...source.references.values()].reduce((sum, text) => sum + text.length, source.text.length);
    const limitMs = Math.min(LIMIT.maxMs, LIMIT.ms + Math.ceil((LIMIT.msPerKiB * length) / 1024));
    return checkerOf(source, (work) => {
      const result = this.#longRuns.run(limitMs, work);
      if (typeof result === 'string') throw new Error(`its compilation ${result}`);
      return result.value;
    });
  }
}
