const asyncHooks = require('node:async_hooks');
const Module = require('node:module');
const { join } = require('node:path');
const { default: JestRuntime } = require('jest-runtime');

/** Modules in this folder are loaded again for each test file, because some of them register hooks of Jest. */
const helpers = join(__dirname, '../test/');

/** The exports of `@jest/globals` for the current test file. */
const globals = {};
const globalsPath = require.resolve('@jest/globals');
require.cache[globalsPath] = Object.assign(new Module(globalsPath), { exports: globals, loaded: true });

const sourceMaps = new Map();
let transform;
Module._extensions['.ts'] = (module, path) => {
  const { code, sourceMapPath } = transform(path);
  sourceMaps.set(path, sourceMapPath);
  module._compile(code, path);
};

function forget(isForgotten) {
  for (const path of Object.keys(require.cache)) if (isForgotten(path)) delete require.cache[path];
}
const isSource = (path) => path.endsWith('.ts');
const isOfOneFile = (path) => path.endsWith('.test.ts') || path.startsWith(helpers);

/**
 * Context of the current test for jest-circus. With `AsyncLocalStorage`, Node 20 would call a hook for every promise, which takes
 * a tenth of the time of all tests. This class supports only sequential tests, so `test.concurrent` is not available.
 */
class TestContext {
  #context;

  getStore() {
    return this.#context;
  }

  async run(context, work) {
    const outer = this.#context;
    this.#context = context;
    try {
      return await work();
    } finally {
      this.#context = outer;
    }
  }
}

/**
 * Loads modules with Node's `require`, so that the test files of a worker share the modules of `src` and packages. Jest's own
 * runtime would load some 500 modules again for each file, which takes more time than most tests.
 */
module.exports = class SharedRuntime extends JestRuntime {
  #testPath;
  #isWatching;

  constructor(config, environment, resolver, transformer, cacheFS, coverageOptions, testPath, globalConfig) {
    super(config, environment, resolver, transformer, cacheFS, coverageOptions, testPath, globalConfig);
    this.#testPath = testPath;
    this.#isWatching = globalConfig.watch || globalConfig.watchAll;
    transform = (path) => transformer.transform(path, { ...coverageOptions, supportsStaticESM: false });
  }

  requireModule(from, name = from) {
    return Module.createRequire(from)(name);
  }

  /** Loads jest-circus again for each test file, because it keeps the state of one file. */
  requireInternalModule(path) {
    delete require.cache[path];
    const { AsyncLocalStorage } = asyncHooks;
    asyncHooks.AsyncLocalStorage = TestContext;
    try {
      return this.requireModule(path);
    } finally {
      asyncHooks.AsyncLocalStorage = AsyncLocalStorage;
    }
  }

  setGlobalsForRuntime(values) {
    super.setGlobalsForRuntime(values);
    const { jest, ...others } = this.requireModuleOrMock(this.#testPath, '@jest/globals');
    // Other functions, such as `mock` and `useFakeTimers`, would affect the modules and timers that test files share.
    const { fn, spyOn, restoreAllMocks, setTimeout, isolateModulesAsync } = jest;
    Object.assign(globals, others, { jest: { fn, spyOn, restoreAllMocks, setTimeout, isolateModulesAsync } });
  }

  /** Calls `load` with an empty module cache. No other code gets the modules that it imports. */
  async isolateModulesAsync(load) {
    const shared = { ...require.cache };
    forget(isSource);
    try {
      await load();
    } finally {
      forget(isSource);
      Object.assign(require.cache, shared);
    }
  }

  getSourceMaps() {
    return sourceMaps;
  }

  teardown() {
    forget(this.#isWatching ? isSource : isOfOneFile);
    super.teardown();
  }
};
