/** Jest's environment for Node, without two costs that every test file would pay. It also records the time of each file. */
const { randomUUID } = require('node:crypto');
const { appendFileSync, readFileSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join, relative } = require('node:path');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

/**
 * Each use of a global such as `Math` passes through a proxy of Jest's sandbox, which takes 70 times as long as reading a constant.
 * A constant of the same name hides the global from all modules. No test can replace these.
 */
const BUILT_INS = `
  Array, BigInt, Boolean, Error, JSON, Map, Math, Number, Object, Promise, Reflect, Set, String, Symbol,
  ArrayBuffer, Buffer, DataView, Float64Array, Int32Array, Uint8Array, Uint16Array, Uint32Array`;

const { compileFunction } = vm;
/** The modules that this worker has compiled, by their path. */
const compiled = new Map();

/**
 * Jest compiles each module again for each test file, and a test of a broker loads a thousand. A script keeps its bytecode, and
 * each test file still gets its own instance of the module.
 */
function compileOnce(source, parameters, options) {
  const { filename, parsingContext } = options ?? {};
  if (parsingContext === undefined) return compileFunction(source, parameters, options);
  const text = `(function (${parameters.join(', ')}) {\n${source}\n})`;
  if (compiled.get(filename)?.text !== text)
    compiled.set(filename, { text, script: new vm.Script(text, { filename, lineOffset: -1 }) });
  return compiled.get(filename).script.runInContext(parsingContext);
}

/** The file in which `.ci/run` collects times. */
const TIMES = process.env.OTTLA_TEST_TIMES;

/** Of this worker and the children that it has waited for: the fields 14 to 17 of Linux's `stat`, in hundredths of a second. */
function cpuSeconds() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(11, 15);
  return fields.reduce((sum, each) => sum + Number(each), 0) / 100;
}

module.exports = class extends TestEnvironment {
  #start;
  /** Where `ottla start` leaves its record, so that no test finds the broker of the user or of another file. */
  #state = join(tmpdir(), `ottla-state-${randomUUID()}`);

  constructor(config, context) {
    super(config, context);
    process.env.XDG_STATE_HOME = this.global.process.env.XDG_STATE_HOME = this.#state;
    if (TIMES !== undefined)
      this.#start = {
        file: relative(config.projectConfig.rootDir, context.testPath),
        ms: Date.now(),
        cpu: cpuSeconds(),
      };
    // V8's coverage counts characters from the start of the script.
    if (!config.globalConfig.collectCoverage) vm.compileFunction = compileOnce;
  }

  async setup() {
    await super.setup();
    vm.runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
  }

  async teardown() {
    await super.teardown();
    rmSync(this.#state, { recursive: true, force: true, maxRetries: 3 });
    if (TIMES === undefined) return;
    const { file, ms, cpu } = this.#start;
    appendFileSync(
      TIMES,
      `file\t${file}\t${Math.round((Date.now() - ms) / 1000)}\t${(cpuSeconds() - cpu).toFixed(1)}\n`,
    );
  }
};
