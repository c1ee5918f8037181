/** In the built command, the console and the broker use the same compression libraries. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { batchesOf, prepareCompression, recordsOf } from '../../src/wire/records/index.ts';
import { batchOf, client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { endAll, ottla, printed, ready } from '../support/command.ts';

afterEach(endAll);

test.each(['zstd', 'snappy', 'lz4'] as const)(
  'the broker stores readable %s records after the console has shown some',
  async (codec) => {
    const run = ottla([
      'start',
      '--memory',
      '--port',
      '0',
      '--console-port',
      '0',
      '--no-metrics',
      '--no-schema-registry',
    ]);
    const wire = await client({ port: await ready(run) });
    const [url] = await printed(run, /http:\/\/[\w.]+:\d+/);
    await createTopic(wire, 'orders', 1, { 'compression.type': codec });
    await produceTo(wire, 'orders', batchOf(['before']));
    const shown = await fetch(`${url}/api/records`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic: 'orders', limit: 50, order: 'newest' }),
    });
    expect(await shown.text()).toContain('before');
    // WebAssembly is compiled in the background.
    await sleep(300);
    await produceTo(wire, 'orders', batchOf(['after']));
    await prepareCompression(codec);
    const batches = [...batchesOf((await fetchFrom(wire, 'orders', 0)).records!)];
    const records = batches.flatMap((batch) => recordsOf(batch, { maxBytes: 1_000 }));
    expect(records.map(({ value }) => String(value))).toEqual(['before', 'after']);
  },
);
