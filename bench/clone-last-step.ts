/**
 * Measures the downtime of a migration: `ottla clone --execute` and `--verify` on a folder that was verified before. The source is a
 * broker in this process. Needs Linux and a build.
 *
 *   node bench/clone-last-step.ts [--partitions 10000] [--groups 300] [--mebibytes 1] [--new-records 0]
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { repository } from '../compat-tests/support/brokers.ts';
import { startBroker } from '../src/test-kit/index.ts';

const { values } = parseArgs({
  options: {
    partitions: { type: 'string', default: '10000' },
    groups: { type: 'string', default: '300' },
    mebibytes: { type: 'string', default: '1' },
    'new-records': { type: 'string', default: '0' },
  },
});
const RECORD_BYTES = 1000;
/** Each group has offsets in all partitions of the first topic. */
const partitions = Math.min(500, Number(values.partitions));
const topics = Array.from({ length: Number(values.partitions) / partitions }, (_, at) => ({
  name: `orders${at}`,
  partitions,
}));
const groups = Object.fromEntries(
  Array.from({ length: Number(values.groups) }, (_, at) => [`group${at}`, { orders0: 0 }]),
);
const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
const probe = join(folder, 'probe.cjs');
// `maxRSS` would include the memory of this process, from which the command is forked.
const status = "require('node:fs').readFileSync('/proc/self/status', 'utf8')";
writeFileSync(probe, `process.on('exit', () => console.error(${status}, JSON.stringify(process.resourceUsage())));`);

const source = await startBroker({ topics: topics.slice(0, 1), groups });
for (const topic of topics.slice(1)) await source.createTopics(topic);

/** Gives each partition at least one record. */
async function produce(count: number): Promise<void> {
  const length = Math.max(partitions, 100);
  const records = Array.from({ length }, (_, at) => ({ partition: at % partitions, value: 'x'.repeat(RECORD_BYTES) }));
  for (let done = 0; done < count; done += length * topics.length)
    for (const { name } of topics) await source.produce(name, records);
}

async function clone(what: string, flag: string): Promise<void> {
  const args = [
    '-r',
    probe,
    join(repository, 'dist/cli/main.js'),
    'clone',
    '-b',
    source.bootstrapServers,
    '-d',
    join(folder, 'data'),
    flag,
  ];
  const startedMs = performance.now();
  const { stderr } = await promisify(execFile)(process.execPath, args);
  const usage = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  const seconds = [(performance.now() - startedMs) / 1e3, (usage.userCPUTime + usage.systemCPUTime) / 1e6];
  console.log(
    `| ${what} \`${flag}\` | ${seconds.map((each) => `${each.toFixed(1)} s`).join(' | ')} | ${(Number(/VmHWM:\s+(\d+)/.exec(stderr)?.[1]) / 1024).toFixed(0)} MiB |`,
  );
}

await produce((Number(values.mebibytes) * 2 ** 20) / RECORD_BYTES);
console.log('| run | time | CPU | peak memory |\n| --- | --: | --: | --: |');
for (const flag of ['--execute', '--verify']) await clone('first', flag);
await produce(Number(values['new-records']));
for (const flag of ['--execute', '--verify']) await clone('last', flag);
await source.stop();
