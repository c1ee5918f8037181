/** After a crash, release 0.1.0 leaves zeros behind the last batch of a fast-growing log, as does Apache Kafka with `preallocate`. */
import { beforeEach, describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../base/index.ts';
import { append, LogFixture, read, values } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const ZEROS = 600_000;

describe('a segment that ends with zeros', () => {
  let kit: LogFixture;
  let log: PartitionLog;

  beforeEach(() => {
    kit = new LogFixture();
    log = kit.open({ segmentMs: 1_000 });
  });

  const send = (value: string): number => {
    const batch = kit.batch([value]);
    append(log, batch);
    kit.endTurn();
    return batch.length;
  };
  const path = (): string => `${kit.directory}/${'0'.repeat(20)}.log`;
  const fileSize = (): number | undefined => kit.fs.info(path())?.size;
  const write = (bytes: Buffer, position: number): void => kit.fs.open(path()).write([bytes], position);

  test('ends after its last batch after a crash, without a warning', () => {
    const sent = send('a') + send('b');
    kit.kill(log);
    write(Buffer.alloc(ZEROS), sent);
    const logger = new RecordingLogger();
    log = kit.open({}, { cleanShutdown: false, logger });
    expect([log.sizeInBytes, fileSize(), logger.lines]).toEqual([sent, sent, []]);
    expect(values(read(log))).toEqual(['a', 'b']);
  });

  test('is recovered together with the segments after it', () => {
    const sent = send('a') + send('b');
    kit.clock.advance(2_000);
    send('c');
    log.writeQueued();
    kit.kill(log);
    write(Buffer.alloc(ZEROS), sent);
    log = kit.open({}, { cleanShutdown: false });
    expect([fileSize(), values(read(log))]).toEqual([sent, ['a', 'b', 'c']]);
  });

  test('is continued after a clean stop, and loses the zeros at the next one', () => {
    let sent = send('a') + send('b');
    log.close();
    write(Buffer.alloc(ZEROS), sent);
    log = kit.open({}, { recoveryPoint: 2 });
    sent += send('c');
    log.close();
    expect([fileSize(), values(read(kit.open()))]).toEqual([sent, ['a', 'b', 'c']]);
  });

  test('cannot be opened if another byte follows the zeros', () => {
    const sent = send('a');
    log.close();
    write(Buffer.of(1), sent + ZEROS);
    expect(() => kit.open({}, { recoveryPoint: 1 })).toThrow(path());
  });

  test('cannot be opened if the zeros have replaced synced batches', () => {
    const [sent, lost] = [send('a'), send('b')];
    log.close();
    write(Buffer.alloc(lost), sent);
    expect(() => kit.open({}, { recoveryPoint: 2 })).toThrow(/zeros instead of batches up to offset 2/);
  });
});
