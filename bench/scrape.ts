/**
 * Measures how long scrapes with both sets of names delay the requests of a client. The broker has 10,000 partitions, in each of
 * which a group lags.
 *
 *   npm run build && node --import tsx bench/scrape.ts [TOPICS] [GROUPS]
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from '../compat-tests/brokers.ts';
import { killAtExit } from '../compat-tests/children.ts';
import { ApiVersions, OffsetCommit, Produce } from '../src/wire/messages/index.ts';
import { batchOf, createTopic, findCoordinator } from '../test/kit/requests.ts';
import { WireClient } from '../test/kit/wire-client.ts';

const PARTITIONS = 10_000;
const SCRAPES = 6;
const [topics = 1_000, groups = 100] = process.argv.slice(2).map(Number);

const port = await freePort();
const metricsPort = await freePort();
const flags = ['--memory', '--host', '127.0.0.1', '--port', `${port}`, '--metrics-port', `${metricsPort}`];
const command = ['dist/cli/main.js', 'start', ...flags, '--no-schema-registry', '--no-console'];
const broker = killAtExit(
  spawn(process.execPath, [...command, '-c', 'ottla.metrics.kafka.names=true'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  }),
);
await once(broker.stdout, 'data');
const wire = await WireClient.connect(port);
await findCoordinator(wire, 'group', 'any');
for (let index = 0; index < topics; index++) {
  const name = `topic-${index}`;
  const partitions = Array.from({ length: PARTITIONS / topics }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 0,
    committedMetadata: '',
  }));
  await createTopic(wire, name, partitions.length);
  const partitionData = partitions.map(({ partitionIndex }) => ({ index: partitionIndex, records: batchOf(['one']) }));
  await wire.request(Produce, 9, {
    transactionalId: null,
    acks: 1,
    timeoutMs: 60_000,
    topicData: [{ name, partitionData }],
  });
  await wire.request(OffsetCommit, 8, {
    groupId: `group-${index % groups}`,
    memberId: '',
    topics: [{ name, partitions }],
  });
}

/** The longest time of the requests that follow each other while `work` runs, ms. */
async function longestRequestMs(work: Promise<unknown>): Promise<number> {
  const state = { isDone: false };
  void work.finally(() => (state.isDone = true));
  let longest = 0;
  while (!state.isDone) {
    const startMs = performance.now();
    await wire.request(ApiVersions, 0, {});
    longest = Math.max(longest, performance.now() - startMs);
  }
  return longest;
}

// For comparison, because the broker's periodic work and this process delay requests too.
console.log(`no scrape: longest request ${(await longestRequestMs(sleep(3_000))).toFixed(1)} ms`);

// Another process reads the page, so that this one is free to measure.
const curl = ['-sf', '-o', '/dev/null', '-w', '%{size_download} bytes in %{time_total} s'];
for (let scrape = 1; scrape <= SCRAPES; scrape++) {
  const scraped = promisify(execFile)('curl', [...curl, `http://127.0.0.1:${metricsPort}/metrics`]);
  const longest = await longestRequestMs(scraped);
  console.log(`scrape ${scrape}: ${(await scraped).stdout}, longest request ${longest.toFixed(1)} ms`);
}
process.exit();
