/** The source of `dist/testing/index.cjs`. Every test file loads the broker anew, so it comes from V8's code cache. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { isContext, runInContext, runInThisContext, type Context } from 'node:vm';
import { ChunkLoader, isBun } from '../base/index.ts';
import type * as Testing from './index.ts';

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

const isMainRealm = runInThisContext('globalThis') === globalThis;
const context = isMainRealm ? undefined : ownContext();
const folder = join(__dirname, '../chunks');

function load(): { broker: typeof Testing; loader?: ChunkLoader } {
  if (!isBun && (isMainRealm || context !== undefined)) {
    const loader = new ChunkLoader(folder, 'testing', context);
    if (loader.canRead('./testing.cjs')) return { broker: loader.require('./testing.cjs') as typeof Testing, loader };
  }
  return { broker: createRequire(__filename)(join(folder, 'testing.cjs')) as typeof Testing };
}

const { broker, loader } = load();

/** After a start, the caches have the functions that the next one needs. */
function keepCache<T>(started: T): T {
  loader?.keepCaches();
  return started;
}

export const attachBroker: typeof Testing.attachBroker = broker.attachBroker;
export const matchers: typeof Testing.matchers = broker.matchers;
export const replay: typeof Testing.replay = broker.replay;
export const startBroker: typeof broker.startBroker = (options) => broker.startBroker(options).then(keepCache);
export const startCluster: typeof broker.startCluster = (options) => broker.startCluster(options).then(keepCache);
