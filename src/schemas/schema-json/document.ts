/** Resolves `$ref` in a document and in those that it refers to. */
import { isJsonArray, isJsonObject, stringAt, type Json, type JsonObject } from './json-text.ts';

export class UnresolvedReferenceError extends Error {
  override name = 'UnresolvedReferenceError';
}

export interface ReferencedSchema {
  readonly json: Json;
  readonly document: Document;
}

/** The root, or a subschema with an `$id`: references inside of it are relative to it (JSON Schema 2020-12, 8.2.1). */
export interface Resource {
  readonly json: Json;
  readonly uri: string;
  readonly anchors: Map<string, Json>;
}

interface Index {
  readonly root: Resource;
  /** The innermost resource of each object. */
  readonly resources: Map<Json, Resource>;
  /** Subschemas by their ids, as written and as absolute URIs, and by `#anchor`. */
  readonly named: Map<string, Json>;
}

const DEFAULT_BASE = 'mem://input';

/** A schema document and the documents that it can refer to. */
export class Document {
  readonly root: Json;
  readonly #others: ReadonlyMap<string, Document>;
  #indexed: Index | undefined;
  #othersByUri: ReadonlyMap<string, Document> | undefined;

  constructor(root: Json, others: ReadonlyMap<string, Document>) {
    this.root = root;
    this.#others = others;
  }

  /**
   * Resolves a reference against the nearest `$id`, or else against the root, which schemas with generated ids rely on. Throws
   * UnresolvedReferenceError.
   * @param holder the object with the `$ref`
   */
  find(reference: string, holder: JsonObject): ReferencedSchema {
    const found = this.#findFrom(this.resourceOf(holder), reference) ?? this.#findFrom(this.#index.root, reference);
    if (found === undefined) throw new UnresolvedReferenceError(`unable to resolve reference ${reference}`);
    return found;
  }

  /** The root or the innermost subschema with an `$id` that contains an object. */
  resourceOf(json: Json): Resource {
    const { root, resources } = this.#index;
    return resources.get(json) ?? root;
  }

  get #index(): Index {
    return (this.#indexed ??= indexOf(this.root));
  }

  #findFrom(base: Resource, reference: string): ReferencedSchema | undefined {
    const hash = reference.indexOf('#');
    const [address, fragment] = hash < 0 ? [reference, ''] : [reference.slice(0, hash), reference.slice(hash + 1)];
    const place = address === '' ? { json: base.json, document: this } : this.#at(address, base);
    if (place === undefined || fragment === '') return place;
    const json = place.document.#within(place.json, fragment);
    return json === undefined ? undefined : { json, document: place.document };
  }

  #at(address: string, base: Resource): ReferencedSchema | undefined {
    const { root, named } = this.#index;
    const uri = absolute(address, base.uri);
    const own = named.get(uri) ?? named.get(address);
    if (own !== undefined) return { json: own, document: this };
    this.#othersByUri ??= new Map([...this.#others].map(([name, other]) => [absolute(name, root.uri), other]));
    // Without an `$id`, `./a.json` and `../a.json` have the same URI.
    const other =
      (base === root ? this.#others.get(address) : undefined) ??
      this.#othersByUri.get(uri) ??
      this.#others.get(address.replace(/^\.\//, ''));
    return other && { json: other.root, document: other };
  }

  #within(json: Json, fragment: string): Json | undefined {
    const { resources, named } = this.#index;
    if (!fragment.startsWith('/')) return resources.get(json)?.anchors.get(fragment) ?? named.get(`#${fragment}`);
    const keys = decode(fragment)
      .slice(1)
      .split('/')
      .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
    const found = step(json, keys);
    // `$defs` also finds definitions under its older name, `definitions`.
    return found === undefined && keys[0] === '$defs' ? step(json, ['definitions', ...keys.slice(1)]) : found;
  }
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function step(json: Json, keys: readonly string[]): Json | undefined {
  let current: Json | undefined = json;
  for (const key of keys)
    current = isJsonObject(current) ? current.get(key) : isJsonArray(current) ? current[Number(key)] : undefined;
  return current;
}

function absolute(address: string, base: string): string {
  try {
    return new URL(address, base).href;
  } catch {
    return address;
  }
}

const idAt = (json: Json, key: string): string | undefined =>
  isJsonObject(json) ? stringAt(json, key)?.replace(/#$/, '') : undefined;

function indexOf(document: Json): Index {
  const idKey = idAt(document, '$schema')?.includes('draft-04') === true ? 'id' : '$id';
  const uri = absolute(idAt(document, '$id') ?? idAt(document, 'id') ?? '', DEFAULT_BASE);
  const index: Index = {
    root: { json: document, uri, anchors: new Map() },
    resources: new Map(),
    named: new Map([[uri, document]]),
  };
  const visit = (json: Json, outer: Resource): void => {
    if (isJsonArray(json)) for (const element of json) visit(element, outer);
    if (!isJsonObject(json)) return;
    const id = idAt(json, idKey) ?? '';
    const isResource = json !== document && id !== '' && !id.includes('#');
    const resource = isResource ? { json, uri: absolute(id, outer.uri), anchors: new Map<string, Json>() } : outer;
    index.resources.set(json, resource);
    for (const name of namesOf(json, json === document ? DEFAULT_BASE : outer.uri)) {
      if (name.startsWith('#')) resource.anchors.set(name.slice(1), json);
      if (!index.named.has(name)) index.named.set(name, json);
    }
    for (const value of json.values()) visit(value, resource);
  };
  visit(document, index.root);
  return index;
}

const namesOf = (json: JsonObject, base: string): string[] => [
  ...['$id', 'id'].flatMap((key) => idAt(json, key) ?? []).flatMap((id) => [id, absolute(id, base)]),
  ...['$anchor', '$dynamicAnchor'].flatMap((key) => stringAt(json, key) ?? []).map((anchor) => `#${anchor}`),
];
