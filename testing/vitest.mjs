import { afterAll, expect } from 'vitest';
import { matchers } from '../dist/testing/index.js';

expect.extend(matchers);

// For brokers that the file does not stop.
afterAll(() => globalThis[Symbol.for('ottla.uncheckedReads')]?.forEach((check) => check()));
