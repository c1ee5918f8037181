import { createRequire } from 'node:module';

/** Loads optional packages. */
export interface ModuleLoader {
  /** Returns the package, or null if it is not installed or does not run on this machine. */
  require(name: string): unknown;
  /** Like `require`, for packages that are only available as ES modules. */
  import(name: EsModule): Promise<unknown>;
}

// The names must be literals, so that the build includes these packages.
const esModules = { hysnappy: () => import('hysnappy') };

export type EsModule = keyof typeof esModules;

export const nodeModules: ModuleLoader = {
  require(name) {
    try {
      return createRequire(import.meta.url)(name) as unknown;
    } catch {
      return null;
    }
  },
  import: (name) => esModules[name]().catch(() => null),
};
