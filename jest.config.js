// No test downloads anything. Each child process would read these certificates, which can take longer than the start of a broker.
delete process.env.NODE_EXTRA_CA_CERTS;

/** Packages without a CommonJS build. Jest converts them like the sources. */
const ES_MODULES = [
  'just-bash',
  'commander',
  'cross-spawn',
  'path-key',
  'fast-check',
  'pure-rand',
  'hono',
  '@peculiar/[^/]+',
  'asn1js',
  '@hono/node-server',
  'hysnappy',
  'jose',
  'string-width',
  'strip-ansi',
  'ansi-regex',
  'get-east-asian-width',
];

/** All tests. The configs in test/ select the quick or the slow ones. */
export default {
  testEnvironment: '<rootDir>/test/support/jest-environment.cjs',
  roots: ['<rootDir>/src', '<rootDir>/test'],
  testMatch: ['**/*.test.ts'],
  // One more than the cores of CI, because many tests wait for timeouts.
  maxWorkers: 3,
  // For what hangs; a slow machine is no failure.
  testTimeout: 60_000,
  // A worker that holds much memory needs longer than the default of 500 ms to end when the machine is busy.
  workerGracefulExitTimeout: 10_000,
  // A worker with a larger heap is replaced after its test file: Node returns freed memory to the system late.
  workerIdleMemoryLimit: '500MB',
  transform: {
    '\\.[jt]s$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
        module: { type: 'commonjs' },
        sourceMaps: true,
      },
    ],
  },
  // The package exports this entry only to `import`.
  moduleNameMapper: { '^just-bash/browser$': '<rootDir>/node_modules/just-bash/dist/bundle/browser.js' },
  transformIgnorePatterns: [`/node_modules/(?!(${ES_MODULES.join('|')})/)`],
  coverageProvider: 'v8',
  collectCoverageFrom: ['src/**/*.ts', '!src/**/*-fixture.ts'],
  coverageReporters: ['text-summary', 'lcov'],
};
