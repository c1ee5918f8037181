/** Starts a broker on data that released versions stored (`test/released-data/create.ts`), after a kill and a clean stop. */
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, systemClock } from '../../src/base/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { OPEN_TRANSACTION, read } from './contents.ts';
import { batchOf, fetchFrom, produceTo } from '../support/requests.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { WireClient } from '../support/wire-client.ts';
import { load, OF_NODES, releasesIn } from './stored-files.ts';

describe.each(releasesIn(OF_NODES))('the data of %s', (release) => {
  const stored = load(OF_NODES, release);

  test.each(['killed', 'stopped'] as const)('is complete if the released broker was %s', async (how) => {
    const fs = new MemoryFileSystem();
    for (const [path, content] of Object.entries(stored[how])) {
      fs.makeDirectory(dirname(join('/data', path)));
      fs.replaceFile(join('/data', path), Buffer.from(content, 'base64'));
    }
    const logger = new RecordingLogger();
    const { broker, port } = await startBrokerIn({ fs, clock: systemClock, logger });
    const wire = await WireClient.connect(port);
    expect(await read(wire)).toEqual(stored.contents);
    expect(await produceTo(wire, 'orders', batchOf(['new']))).toMatchObject({ errorCode: 0, baseOffset: 10 });

    // The coordinator aborts the open transaction when a new producer uses the same transactional id.
    expect((await fetchFrom(wire, 'payments', 0)).lastStableOffset).toBe(4);
    expect(await new TransactionalClient(wire, OPEN_TRANSACTION).init()).toBe(0);
    expect((await fetchFrom(wire, 'payments', 0)).lastStableOffset).toBe(6);
    expect(logger.lines.filter(({ level }) => level === 'error')).toEqual([]);
    wire.close();
    await broker.close();
  });
});
