import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { compileFunction } from 'node:vm';

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];

/**
 * Loads a new instance of a CommonJS file and of the files that it requires by relative paths, so that no other code shares their
 * state. Deleting entries of `require.cache` would have no effect in Jest.
 */
export function privateModule(entryPath: string): unknown {
  const loaded = new Map<string, { exports: unknown }>();
  const load = (path: string): unknown => {
    const known = loaded.get(path);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    loaded.set(path, module);
    const shared = createRequire(path);
    const require = (name: string): unknown => (name.startsWith('.') ? load(shared.resolve(name)) : shared(name));
    const body = compileFunction(readFileSync(path, 'utf8'), PARAMETERS, { filename: path });
    body.call(module.exports, module.exports, require, module, path, dirname(path));
    return module.exports;
  };
  return load(entryPath);
}
