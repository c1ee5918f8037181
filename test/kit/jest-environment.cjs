/**
 * Jest's environment for Node, with fast built-ins. Each use of a global such as `Math` passes through a proxy of Jest's sandbox,
 * which takes 70 times as long as reading a constant. A constant of the same name hides the global from all modules.
 */
const { runInContext } = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

/** No test can replace these. */
const BUILT_INS = `
  Array, BigInt, Boolean, Error, JSON, Map, Math, Number, Object, Promise, Reflect, Set, String, Symbol,
  ArrayBuffer, Buffer, DataView, Float64Array, Int32Array, Uint8Array, Uint16Array, Uint32Array`;

module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${BUILT_INS} } = globalThis;`, this.getVmContext());
  }
};
