export default {
  testEnvironment: '<rootDir>/scripts/jest-environment.cjs',
  runtime: '<rootDir>/scripts/jest-runtime.cjs',
  roots: ['<rootDir>/src', '<rootDir>/test'],
  testMatch: ['**/*.test.ts'],
  maxWorkers: 2,
  // For what hangs; a slow machine is no failure.
  testTimeout: 60_000,
  // A worker that holds much memory needs longer than the default of 500 ms to end when the machine is busy.
  workerGracefulExitTimeout: 10_000,
  // A worker with a larger heap is replaced after its test file: Node returns freed memory to the system late.
  workerIdleMemoryLimit: '250MB',
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
        module: { type: 'commonjs' },
        sourceMaps: true,
      },
    ],
  },
};
