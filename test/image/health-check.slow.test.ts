/** The health check of the image, against the port for metrics. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { health, MetricsListener, type HealthSources } from '../../src/metrics/index.ts';
import { newFolder } from '../support/kafka-script.ts';

const SCRIPT = fileURLToPath(new URL('../../docker/bin/health-check', import.meta.url));

const WELL: HealthSources = {
  offlineDirectories: () => [],
  damagedReplicas: () => 0,
  lost: () => undefined,
  isShuttingDown: () => false,
  isFenced: () => false,
  controllerProblem: () => undefined,
  standbyProblem: () => undefined,
};
const DAMAGED: HealthSources = { ...WELL, damagedReplicas: () => 1 };

async function exitCodeFor(sources: HealthSources): Promise<unknown> {
  const listener = new MetricsListener({
    listener: { host: '127.0.0.1', port: 0 },
    page: () => Promise.reject(new Error('the check reads no metrics')),
    health: () => health(sources),
    reasonsNotReady: () => [],
    clock: systemClock,
    logger: silentLogger,
  });
  const state = join(newFolder(), 'state');
  writeFileSync(state, `127.0.0.1:${await listener.open()}\n\n`);
  try {
    const check = spawn('bash', [SCRIPT], { env: { PATH: process.env['PATH'], OTTLA_IMAGE_STATE: state } });
    return (await once(check, 'close'))[0];
  } finally {
    await listener.close();
  }
}

(process.platform === 'linux' ? describe : describe.skip)('the health check of the image', () => {
  test('passes for a broker that serves', async () => expect(await exitCodeFor(WELL)).toBe(0));

  test('passes if a log has lost records, as after a power cut', async () =>
    expect(await exitCodeFor(DAMAGED)).toBe(0));

  test.each<[string, Partial<HealthSources>]>([
    ['is fenced', { isFenced: () => true }],
    ['has no controller', { controllerProblem: () => 'no connection' }],
    ['has an offline directory', { offlineDirectories: () => ['/data'] }],
  ])('fails for a broker that %s, with or without a damaged log', async (_, problem) => {
    for (const sources of [WELL, DAMAGED]) expect(await exitCodeFor({ ...sources, ...problem })).toBe(1);
  });
});
