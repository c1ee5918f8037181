/** Compiles users' schemas within a limit of time, and keeps the results. */
import { messageOf, withinCpuTime } from '../../base/index.ts';
import { checkerOf, type Checker, type SchemaSource } from '../serde/index.ts';
import { subjectInContextOf, type RegistryState, type Version } from '../registry/index.ts';

/** Once for each schema. One with a thousand fields takes about a tenth of it. */
const COMPILE_MS = 1_000;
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

function limited<T>(work: () => T): T {
  const result = withinCpuTime(COMPILE_MS, work);
  if (result === undefined) throw new Error(`it takes more than ${COMPILE_MS} ms to compile`);
  return result.value;
}

export class CompiledSchemas {
  readonly #known = new Map<Version, Compiled | Promise<void>>();

  /** Call it again after its promise. */
  of(state: RegistryState, version: Version): Compiled | Promise<void> {
    const known = this.#known.get(version);
    if (known !== undefined) return known;
    if (this.#known.size >= MAX_SCHEMAS) this.#known.clear();
    const compiling = (async () => checkerOf(sourceOf(state, version), limited))()
      .catch(messageOf)
      .then((compiled) => void this.#known.set(version, compiled));
    this.#known.set(version, compiling);
    return compiling;
  }
}
