/** Runs the list of known incompatibilities; compat-tests/clients/pitfalls runs it against Apache Kafka. */
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { brokerConfig, rows, Stage } from './index.ts';

jest.setTimeout(30_000);

/**
 * Tested in other files: C-13 needs several brokers (brokers-of-a-quorum.test.ts); C-24 and C-38 take minutes of broker time
 * (pitfalls-in-time.test.ts).
 */
const elsewhere = ['C-13', 'C-24', 'C-38'];
const LAST = 51;

let broker: TestBroker;
let stage: Stage;
beforeAll(async () => {
  // Some rows check how long a fetch waits.
  broker = await startBroker({ config: { ...brokerConfig, 'ottla.test.pace': false } });
  stage = new Stage(broker.port);
});
afterEach(() => stage.closeAll());
afterAll(() => broker.stop());

describe('pitfalls', () => {
  test.each(rows.map((row) => [`${row.id} ${row.what}`, row] as const))('%s', (_, row) => row.run(stage));

  test('each row has a test', () => {
    const accounted = new Set(rows.map(({ id }) => id).concat(elsewhere));
    const all = Array.from({ length: LAST }, (_, i) => `C-${i + 1}`);
    expect(all.filter((id) => !accounted.has(id))).toEqual([]);
  });
});
