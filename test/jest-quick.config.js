import { readFileSync } from 'node:fs';
import all from '../jest.config.js';

/** Patterns for the files with simulations, kills, long waits, large data or shell scripts, and for the others that need the most CPU time. */
export const SLOW_TESTS = JSON.parse(readFileSync(new URL('slow-tests.json', import.meta.url), 'utf8'));

export default { ...all, rootDir: '..', testPathIgnorePatterns: SLOW_TESTS.map((pattern) => `<rootDir>/${pattern}`) };
