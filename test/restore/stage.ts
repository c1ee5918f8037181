/** Test brokers with remote storage in a folder, and `ottla restore`. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect } from '@jest/globals';
import type { RecordingLogger } from '../../src/base/index.ts';
import { startBroker, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { endAll, ottla } from '../support/command.ts';
import { disconnectAll } from '../support/kafkajs-clients.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-restore-'));
let folders = 0;
export const newFolder = (): string => join(root, String(++folders));

/** Each batch gets its own segment. */
export const TIERED = { 'remote.storage.enable': true, 'internal.segment.bytes': 150, 'local.retention.bytes': 1 };
export const FAST = {
  'remote.log.manager.task.interval.ms': 50,
  'rlmm.config.remote.log.metadata.topic.num.partitions': 2,
};
export const valueAt = (offset: number): string => `record ${offset}`.padEnd(40, '.');
export const valuesAt = (...offsets: number[]): string[] => offsets.map(valueAt);

export const running: TestBroker[] = [];
afterEach(async () => {
  await disconnectAll();
  await Promise.all([endAll(), ...running.splice(0).map((broker) => broker.stop())]);
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

export async function start(remoteStorage: string, options: TestBrokerOptions = {}): Promise<TestBroker> {
  const broker = await startBroker({ ...options, remoteStorage, config: { ...FAST, ...options.config } });
  running.push(broker);
  return broker;
}

export const filesIn = (folder: string): string[] =>
  existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort() : [];
export const objectsOf = (store: string, topic: string, suffix = '.rsm-manifest'): string[] =>
  filesIn(store).filter((name) => name.startsWith(`${topic}-`) && name.endsWith(suffix));

export async function append(broker: TestBroker, topic: string, offsets: readonly number[]): Promise<void> {
  for (const offset of offsets) await broker.produce(topic, { value: valueAt(offset), partition: 0 });
}

export const valuesOf = async (broker: TestBroker, topic: string): Promise<unknown[]> =>
  (await broker.records(topic)).map(({ value }) => value);

export async function restore(
  store: string,
  dataDir: string,
  ...flags: string[]
): Promise<{ code: unknown; output: string }> {
  const run = ottla(['restore', '--remote-storage', store, '--data-dir', dataDir, ...flags]);
  return { code: await run.ended, output: run.output() };
}

/** Returns the new data folder and the preview. */
export async function restored(store: string, ...flags: string[]): Promise<{ dataDir: string; output: string }> {
  const dataDir = newFolder();
  const { code, output } = await restore(store, dataDir, '--execute', ...flags);
  expect({ code, output }).toMatchObject({ code: 0, output: expect.stringContaining('Restored cluster') });
  return { dataDir, output };
}

export function savedAt(store: string): number {
  const name = '_cluster/heartbeat.json';
  return filesIn(store).includes(name) ? (JSON.parse(readFileSync(join(store, name), 'utf8')) as { at: number }).at : 0;
}

export const warnings = (logger: RecordingLogger): string => logger.lines.map(({ message }) => message).join('\n');
