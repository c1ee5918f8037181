import all from '../jest.config.js';

export default {
  ...all,
  rootDir: '..',
  testMatch: ['**/*.slow.test.ts'],
  testSequencer: '<rootDir>/test/support/jest-sequencer.cjs',
};
