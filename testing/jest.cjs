'use strict';
const { matchers } = require('../dist/testing/index.cjs');

// For `setupFilesAfterEnv`, where Jest has defined `expect`.
expect.extend(matchers);

// For brokers that the file does not stop.
afterAll(() => globalThis[Symbol.for('ottla.uncheckedReads')]?.forEach((check) => check()));
