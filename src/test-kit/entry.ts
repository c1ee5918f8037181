/** The source of `dist/testing/index.cjs`. Every test file loads the broker anew, so it comes from V8's code cache. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isContext, runInContext, runInThisContext, type Context } from 'node:vm';
import { CachedScript, codeCacheName, isBun, moduleScript } from '../base/index.ts';
import type * as Testing from './index.ts';

/** The size of `broker.cjs`, and a function that loads it without a cache; set by scripts/bundles.mjs. */
declare const BROKER_BYTES: number;
declare const requireBroker: () => typeof Testing;

/**
 * The context in which a test runner, such as Jest, runs this module. The broker must run there too, because tests compare its
 * arrays and errors with their own. Node has no function for this, but it calls a getter of the global object on the context.
 */
function ownContext(): Context | undefined {
  const key = Symbol('context');
  const candidates: Context[] = [globalThis];
  Reflect.defineProperty(globalThis, key, {
    configurable: true,
    get(this: Context) {
      return candidates.push(this);
    },
  });
  Reflect.get(globalThis, key);
  Reflect.deleteProperty(globalThis, key);
  return candidates.find((each) => isContext(each) && runInContext('globalThis', each) === globalThis);
}

/** Undefined if the file is changed or gone: a test has replaced `fs`, or a bundler has moved this module. */
function compile(): CachedScript | undefined {
  try {
    const folder = fileURLToPath(new URL('.', import.meta.url).href);
    return new CachedScript(join(folder, 'broker.cjs'), join(folder, codeCacheName('broker')), (source) => {
      if (source.length !== BROKER_BYTES) throw new Error('the bundle has changed');
      return moduleScript(source);
    });
  } catch {
    return undefined;
  }
}

const isMainRealm = runInThisContext('globalThis') === globalThis;
const context = isMainRealm ? undefined : ownContext();
const script = !isBun && (isMainRealm || context !== undefined) ? compile() : undefined;
const broker = script === undefined ? requireBroker() : (script.runAsModule(context) as typeof Testing);

/** After a start, the cache has the functions that the next one needs. */
function keepCache<T>(started: T): T {
  script?.keepCache();
  return started;
}

export const attachBroker: typeof Testing.attachBroker = broker.attachBroker;
export const matchers: typeof Testing.matchers = broker.matchers;
export const replay: typeof Testing.replay = broker.replay;
export const startBroker: typeof broker.startBroker = (options) => broker.startBroker(options).then(keepCache);
export const startCluster: typeof broker.startCluster = (options) => broker.startCluster(options).then(keepCache);
