import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker } from '../../compat-tests/brokers.ts';
import { WireClient } from '../../test/kit/wire-client.ts';
import { startProbe, takeLongest, watchedNode } from './turns.ts';
import { startWords, type Figures } from './workload.ts';

/** For the work that follows a start or a response. */
const SETTLE_MS = 1_500;

export const ONLY_KAFKA = ['--no-metrics', '--no-schema-registry', '--no-console'];

/** Notes the longest turn of the broker during `send` and shortly after it. */
export type Watch = (what: string, send: (wire: WireClient) => Promise<unknown>) => Promise<void>;

export async function longestTurns(
  checkout: string,
  flags: readonly string[],
  run: (watch: Watch, broker: Broker) => Promise<void>,
): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
  const file = join(folder, 'broker');
  const broker = await Broker.startOther([...watchedNode(file), ...startWords(checkout), ...flags]);
  const idle = startProbe(join(folder, 'idle'));
  await sleep(SETTLE_MS);
  await idle.take();
  const figures: Record<string, number> = {};
  const watch: Watch = async (what, send) => {
    const wire = await WireClient.connect(broker.port);
    await takeLongest(broker.pid, file);
    await send(wire);
    await sleep(SETTLE_MS);
    figures[`${what}, ms`] = (await takeLongest(broker.pid, file)).turnMs;
    wire.close();
  };
  await run(watch, broker);
  figures['longest pause of an idle process, ms'] = (await idle.take()).turnMs;
  idle.stop();
  await broker.kill();
  await broker.dispose();
  rmSync(folder, { recursive: true });
  return figures;
}
