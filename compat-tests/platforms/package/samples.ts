/** Small projects that use `ottla/testing`, one for each test runner and module system. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';

export interface Sample {
  readonly name: string;
  /** Content by file name. */
  readonly files: Readonly<Record<string, string>>;
  /** Arguments of `node`. It runs in the sample's folder; the packages are installed in its parent folder. */
  readonly command: readonly string[];
  /** The sample is a wrong test, which must fail with this text. */
  readonly failure?: string;
  /** Runs only with the newest version of Node. */
  readonly isForNewestNode?: boolean;
  /** The version of Node with which it runs without `--long`; by default, none. */
  readonly short?: 'oldest' | 'newest';
}

const jest = ['../node_modules/jest/bin/jest.js'];
const tsc = ['../node_modules/typescript/bin/tsc', '--noEmit'];

const readmeTest =
  readFileSync(join(repository, 'README.md'), 'utf8')
    .split(/```(?:js)?\n/)
    .find((part) => part.startsWith('import')) ?? '';

const commonJsImports = `
const assert = require('node:assert/strict');
const { Kafka } = require('kafkajs');
const { startBroker } = require('ottla/testing');`;

const esModuleImports = `
import assert from 'node:assert/strict';
import { Kafka } from 'kafkajs';
import { startBroker } from 'ottla/testing';`;

const codeCacheTests = `
beforeEach(() => jest.resetModules());

async function startAndCheck() {
  const broker = await require('ottla/testing').startBroker();
  expect(broker.addresses).toBeInstanceOf(Array);
  await expect(broker.restore({ id: 'unknown' })).rejects.toBeInstanceOf(Error);
  await broker.stop();
}

test.each(['writes', 'uses'])('the broker %s its code cache, and has the classes of the test', async () => {
  await startAndCheck();
  const folder = require('node:path').dirname(require.resolve('ottla/testing'));
  expect(require('node:fs').readdirSync(folder + '/../chunks')).toContain('testing.testing-' + process.version + '-' + process.arch + '.cache');
  expect(Object.keys(require.cache).filter((path) => path.endsWith('testing.cjs'))).toEqual([]);
});

test('the broker starts in a test that replaces readFileSync', async () => {
  const fs = { ...require('node:fs'), readFileSync: () => 'the content of a mock' };
  jest.doMock('node:fs', () => fs);
  await startAndCheck();
});
`;

interface FakeTimers {
  /** Statements that install fake timers whose time does not advance, by name. */
  readonly frozen: Readonly<Record<string, string>>;
  /** Statement that installs fake timers whose time advances by itself, because kafkajs consumers need timers. */
  readonly advancing: string;
  readonly uninstall: string;
}

/** The tests, which are the same for every test runner. */
function tests({ frozen, advancing, uninstall }: FakeTimers): string {
  const testsWithFrozenTimers = Object.entries(frozen).map(
    ([name, install]) => `
test('a broker starts, answers and stops with ${name} whose time does not advance', async () => {
  ${install};
  try {
    const broker = await startBroker({ schemaRegistry: true });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"schema":"[]"}' };
    assert.match(await (await fetch(broker.schemaRegistryUrl + '/subjects/a/versions', request)).text(), /"id":1/);
    const admin = new Kafka({ brokers: [broker.bootstrapServers] }).admin();
    await admin.connect();
    assert.equal((await admin.describeCluster()).brokers.length, 1);
    await admin.disconnect();
    await broker.stop();
  } finally {
    ${uninstall};
  }
});
`,
  );
  return `
const started = startBroker();
afterAll(async () => (await started).stop());

async function sendAndReceive(topic) {
  const kafka = new Kafka({ brokers: [(await started).bootstrapServers] });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ key: '1', value: 'coffee' }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const value = await new Promise((resolve) => {
    void consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
  });
  await consumer.disconnect();
  return value;
}

test('a record is produced and consumed', async () => {
  assert.equal(await sendAndReceive('orders'), 'coffee');
});

test('a record is produced and consumed with fake timers', async () => {
  ${advancing};
  try {
    assert.equal(await sendAndReceive('orders-later'), 'coffee');
  } finally {
    ${uninstall};
  }
});
${testsWithFrozenTimers.join('')}`;
}

const jestTests = tests({
  frozen: {
    'fake timers': 'jest.useFakeTimers()',
    'legacy fake timers': 'jest.useFakeTimers({ legacyFakeTimers: true })',
  },
  advancing: 'jest.useFakeTimers({ advanceTimers: true, now: 0 })',
  uninstall: 'jest.useRealTimers()',
});
const typedJestTests = jestTests.replace('(topic)', '(topic: string)');
const vitestTests = tests({
  frozen: { 'fake timers': 'vi.useFakeTimers()' },
  advancing: 'vi.useFakeTimers({ shouldAdvanceTime: true, now: 0 })',
  uninstall: 'vi.useRealTimers()',
});
const enable = (names: string): string => `mock.timers.enable({ apis: [${names}, 'Date'] })`;
const nodeTests = tests({
  frozen: { 'fake timers': enable("'setTimeout', 'setInterval', 'setImmediate'") },
  advancing: enable("'setInterval'"),
  uninstall: 'mock.timers.reset()',
});

const matcherTests = `
import { startBroker } from 'ottla/testing';

test('an order arrives', async () => {
  const broker = await startBroker();
  void broker.produce('orders', { key: '1', value: { drink: 'coffee' } });
  await expect(broker).toHaveRecord('orders', { value: { drink: 'coffee' } });
  await expect(broker).not.toHaveRecord('orders', { key: '2' });
  await expect(broker).toHaveRecords('orders', [{ key: 1, value: { drink: expect.any(String) } }]);
  await expect(broker).not.toHaveRecord('orders', { value: { drink: expect.any(Number) } });
  await broker.stop();
});
`;

/** A wrong test whose broker is never stopped. */
const misreading = `
async function misread() {
  const broker = await startBroker({ records: { orders: ['"tea"'] } });
  await broker.waitForRecords('orders', 'tea', { count: 0, exact: false });
}
`;
const unstopped = { failure: 'a read of orders', isForNewestNode: true };

const commonJs = JSON.stringify({ private: true });
const esModules = JSON.stringify({ private: true, type: 'module' });

const compilerOptions = {
  strict: true,
  target: 'es2022',
  esModuleInterop: true,
  skipLibCheck: false,
  types: ['jest', 'node'],
};

/** A project that only checks that the compiler finds the types. */
function types(name: string, packageJson: string, options: Readonly<Record<string, string>>): Sample {
  return {
    name: `TypeScript, ${name}`,
    files: {
      'package.json': packageJson,
      'tsconfig.json': JSON.stringify({ compilerOptions: { ...compilerOptions, ...options, types: [] } }),
      'types.ts': `
import { startBroker, type TestBroker, type TestBrokerOptions } from 'ottla/testing';
const options: TestBrokerOptions = { config: { 'num.partitions': '3' } };
export const port: Promise<number> = startBroker(options).then((broker: TestBroker) => broker.port);
// @ts-expect-error a port is a number
void startBroker({ port: '9092' });
`,
    },
    command: tsc,
    isForNewestNode: true,
  };
}

/** Returns the first example of a section of docs/testing/testing.md. */
function documented(section: string): string {
  const page = readFileSync(join(repository, 'docs/testing/testing.md'), 'utf8');
  const [, example] = /^```\w+\n(.*?)^```/ms.exec(page.split(`\n## ${section}\n`)[1] ?? '') ?? [];
  if (example === undefined) throw new Error(`docs/testing/testing.md has no example under "${section}"`);
  return example;
}

export const samples: readonly Sample[] = [
  {
    name: 'Jest, the example of docs/testing/testing.md',
    short: 'newest',
    files: { 'package.json': commonJs, 'orders.test.js': documented('Jest') },
    command: jest,
    isForNewestNode: true,
  },
  {
    name: 'Jest, CommonJS',
    short: 'oldest',
    files: { 'package.json': commonJs, 'orders.test.js': commonJsImports + jestTests },
    command: jest,
  },
  {
    name: 'Jest, the code cache',
    short: 'oldest',
    files: { 'package.json': commonJs, 'cache.test.js': codeCacheTests },
    command: jest,
  },
  {
    name: 'Jest, ES modules',
    short: 'newest',
    files: {
      'package.json': esModules,
      'orders.test.js': `${esModuleImports}\nimport { jest } from '@jest/globals';${jestTests}`,
    },
    command: ['--experimental-vm-modules', ...jest],
  },
  {
    name: 'ts-jest, CommonJS',
    files: {
      'package.json': JSON.stringify({ private: true, jest: { preset: 'ts-jest' } }),
      'tsconfig.json': JSON.stringify({
        compilerOptions: { ...compilerOptions, module: 'node16', isolatedModules: true },
      }),
      'orders.test.ts': esModuleImports + typedJestTests,
    },
    command: jest,
  },
  {
    name: 'Vitest',
    short: 'oldest',
    files: {
      'package.json': esModules,
      'orders.test.js': `${esModuleImports}\nimport { afterAll, test, vi } from 'vitest';${vitestTests}`,
    },
    command: ['../node_modules/vitest/vitest.mjs', 'run'],
  },
  {
    name: 'node:test, CommonJS',
    short: 'newest',
    files: {
      'package.json': commonJs,
      'orders.test.js': `${commonJsImports}\nconst { after: afterAll, mock, test } = require('node:test');${nodeTests}`,
    },
    command: ['--test'],
  },
  {
    name: 'node:test, ES modules',
    short: 'oldest',
    files: {
      'package.json': esModules,
      'orders.test.js': `${esModuleImports}\nimport { after as afterAll, mock, test } from 'node:test';${nodeTests}`,
    },
    command: ['--test'],
  },
  {
    name: 'ts-jest, matchers',
    short: 'newest',
    files: {
      'package.json': JSON.stringify({
        private: true,
        jest: { preset: 'ts-jest', setupFilesAfterEnv: ['ottla/testing/jest'] },
      }),
      'tsconfig.json': JSON.stringify({ compilerOptions: { ...compilerOptions, module: 'node16' } }),
      'orders.test.ts': `import 'ottla/testing/jest';${matcherTests}`,
    },
    command: jest,
    isForNewestNode: true,
  },
  {
    name: 'Vitest, matchers',
    short: 'newest',
    files: {
      'package.json': esModules,
      'tsconfig.json': JSON.stringify({ compilerOptions: { ...compilerOptions, module: 'node16' } }),
      'vitest.config.js': `export default { test: { setupFiles: ['ottla/testing/vitest'] } };`,
      'orders.test.ts': `import { expect, test } from 'vitest';${matcherTests}`,
    },
    command: ['../node_modules/vitest/vitest.mjs', 'run'],
    isForNewestNode: true,
  },
  {
    name: 'TypeScript, matchers of Vitest',
    short: 'newest',
    files: {
      'package.json': esModules,
      'tsconfig.json': JSON.stringify({
        compilerOptions: {
          ...compilerOptions,
          module: 'nodenext',
          target: 'esnext',
          skipLibCheck: false,
          types: ['node'],
        },
      }),
      'orders.test.ts': `import 'ottla/testing/vitest';\nimport { expect, test } from 'vitest';${matcherTests}`,
    },
    command: tsc,
    isForNewestNode: true,
  },
  {
    name: 'the test in the README',
    short: 'oldest',
    files: { 'orders.test.mjs': readmeTest },
    command: ['orders.test.mjs'],
  },
  {
    name: 'the test in the README, without idempotence',
    short: 'newest',
    files: { 'orders.test.mjs': readmeTest.replace('idempotent: true', 'idempotent: false') },
    command: ['orders.test.mjs'],
    failure: '2 == 1',
  },
  {
    name: 'a wait after a slow step fails before its test, Vitest',
    short: 'newest',
    failure: 'Vitest ends a test after 5000 ms, so the wait has ended early',
    files: {
      'package.json': esModules,
      'orders.test.js': `${esModuleImports}
import { test } from 'vitest';
test('waits', async () => {
  const broker = await startBroker({ topics: ['orders'] });
  await new Promise((done) => setTimeout(done, 1_500));
  await broker.waitForRecords('orders', 'tea').finally(() => broker.stop());
});`,
    },
    command: ['../node_modules/vitest/vitest.mjs', 'run'],
    isForNewestNode: true,
  },
  {
    ...unstopped,
    name: 'an unstopped broker, at the exit',
    short: 'newest',
    files: { 'orders.js': `${commonJsImports}${misreading}misread().then(() => process.exit(0));` },
    command: ['orders.js'],
  },
  {
    ...unstopped,
    name: 'an unstopped broker, Jest',
    files: {
      'package.json': JSON.stringify({ private: true, jest: { setupFilesAfterEnv: ['ottla/testing/jest'] } }),
      'orders.test.js': `${commonJsImports}${misreading}test('reads', misread);`,
    },
    command: [...jest, '--forceExit'],
  },
  {
    ...unstopped,
    name: 'an unstopped broker, Vitest',
    files: {
      'package.json': esModules,
      'vitest.config.js': `export default { test: { setupFiles: ['ottla/testing/vitest'] } };`,
      'orders.test.js': `${esModuleImports}\nimport { test } from 'vitest';${misreading}test('reads', misread);`,
    },
    command: ['../node_modules/vitest/vitest.mjs', 'run'],
  },
  types('moduleResolution node16, CommonJS', commonJs, { module: 'node16', moduleResolution: 'node16' }),
  {
    ...types('moduleResolution node16, ES modules', esModules, { module: 'node16', moduleResolution: 'node16' }),
    short: 'newest',
  },
  types('moduleResolution bundler', esModules, { module: 'esnext', moduleResolution: 'bundler' }),
];
