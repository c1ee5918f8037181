/** The files that a Protobuf schema can import without a reference. */
import protobuf, { type INamespace, type NamespaceBase, type Root } from 'protobufjs';
import api from 'protobufjs/google/protobuf/api.json' with { type: 'json' };
import descriptor from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' };
import sourceContext from 'protobufjs/google/protobuf/source_context.json' with { type: 'json' };
import types from 'protobufjs/google/protobuf/type.json' with { type: 'json' };
import { COMMON_TYPE_FILES } from '../../protobuf-files/index.ts';
import { withoutGroupsInOneofs } from './protobuf-groups.ts';

/** protobufjs has these as files, and the other well-known types in `protobuf.common`. */
const JSON_FILES = new Map<string, INamespace>([
  ['google/protobuf/api.proto', api],
  ['google/protobuf/descriptor.proto', descriptor],
  ['google/protobuf/source_context.proto', sourceContext],
  ['google/protobuf/type.proto', types],
]);

const builtIn = (path: string): INamespace | null => JSON_FILES.get(path) ?? protobuf.common.get(path);

/** Adds the types of `google.protobuf` that are missing; some files of protobufjs repeat the types that they import. */
function addBuiltIn(root: Root, file: INamespace): void {
  const { nested = {} } = (file.nested?.['google'] as INamespace).nested?.['protobuf'] as INamespace;
  const namespace = root.define('google.protobuf');
  namespace.addJSON(Object.fromEntries(Object.entries(nested).filter(([name]) => namespace.get(name) === null)));
}

/** Two references can contain the same type. The first definition counts. */
function addMissing(target: NamespaceBase, source: NamespaceBase): void {
  for (const nested of [...source.nestedArray]) {
    const isPackage = Object.getPrototypeOf(nested) === protobuf.Namespace.prototype;
    if (isPackage) addMissing(target.define(nested.name), nested as NamespaceBase);
    else if (target.get(nested.name) === null) target.add(nested);
  }
}

/** An Any can hold these without an import. */
const WELL_KNOWN = 'duration empty field_mask struct timestamp wrappers'.split(' ');

/** Adds files and their imports. An unknown file is skipped, which matters only if a field has one of its types. */
export function addImports(root: Root, paths: readonly string[], references: ReadonlyMap<string, string>): void {
  const all = new Set([...paths, ...references.keys()]);
  for (const path of all) {
    // ProtoJSON needs the well-known types as protobufjs defines them, even if a client has registered them.
    const file = builtIn(path);
    const text = references.get(path) ?? COMMON_TYPE_FILES.get(path);
    if (path === 'google/protobuf/any.proto') for (const name of WELL_KNOWN) all.add(`google/protobuf/${name}.proto`);
    if (file !== null) addBuiltIn(root, file);
    else if (text !== undefined) {
      const {
        root: own,
        imports = [],
        weakImports = [],
      } = protobuf.parse(withoutGroupsInOneofs(text), { keepCase: true });
      addMissing(root, own);
      for (const imported of [...imports, ...weakImports]) all.add(imported);
    }
  }
}
