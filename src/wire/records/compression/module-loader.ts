import { createRequire } from 'node:module';
import { privateModule } from '../../../base/index.ts';

/** Loads optional packages. */
export interface ModuleLoader {
  /** Returns the package, or null if it is not installed or does not run on this machine. */
  require(name: string): unknown;
  /** Like `require`, but returns a new instance that nothing else uses. */
  requirePrivate(name: string): unknown;
  /** Like `require`, for packages that are only available as ES modules. */
  import(name: EsModule): Promise<unknown>;
}

// The names must be literals, so that the bundler of `ottla/testing` includes these packages. Jest does not support `import()`.
const esModules = { hysnappy: () => import('hysnappy') };

export type EsModule = keyof typeof esModules;

let require: NodeJS.Require | undefined;

function orNull(load: (require: NodeJS.Require) => unknown): unknown {
  require ??= createRequire(import.meta.url);
  try {
    return load(require);
  } catch {
    return null;
  }
}

export const nodeModules: ModuleLoader = {
  require: (name) => orNull((require) => require(name)),
  requirePrivate: (name) => orNull((require) => privateModule(require.resolve(name))),
  import: (name) => esModules[name]().catch(() => null),
};
