/** Clients keep schema ids in their caches and records, so an id must not get a second schema. */
import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, systemClock } from '../../src/base/index.ts';
import { startBrokerIn } from '../kit/broker-in.ts';

async function register(url: string | undefined, type: string): Promise<unknown> {
  const response = await fetch(`${url}/subjects/${type}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', connection: 'close' },
    body: JSON.stringify({ schema: `"${type}"` }),
  });
  return response.json();
}

test('a schema id survives a power loss', async () => {
  let fs = new MemoryFileSystem({ simulateCrashes: true });
  const configs = { 'ottla.schema.registry.listener': '127.0.0.1:0' };
  for (const [index, type] of ['int', 'long', 'string'].entries()) {
    const { broker } = await startBrokerIn({ clock: systemClock, fs }, configs);
    const answer = await register(`http://127.0.0.1:${broker.schemaRegistryPort}`, type);
    fs = fs.afterPowerLoss(new SeededRandom(index));
    await broker.close();
    expect(answer).toMatchObject({ id: index + 1 });
  }
});
