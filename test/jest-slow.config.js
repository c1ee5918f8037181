import quick, { SLOW_TESTS } from './jest-quick.config.js';

export default { ...quick, testPathIgnorePatterns: [`<rootDir>/(?!${SLOW_TESTS.join('|')})`] };
