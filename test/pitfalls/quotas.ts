/** Quotas and SASL on a listener without security. */
import assert from 'node:assert/strict';
import { AlterClientQuotas, ApiVersions, Produce, SaslHandshake } from '../../src/wire/messages/index.ts';
import { until } from '../support/until.ts';
import { batch } from './batches.ts';
import { row, type Row } from './row.ts';
import { timed } from './stage.ts';

export const quotas: readonly Row[] = [
  row('C-48', 'SaslHandshake on a listener without SASL is ILLEGAL_SASL_STATE', async (stage) => {
    const wire = await stage.connect();
    assert.equal((await stage.request(SaslHandshake, 1, { mechanism: 'PLAIN' }, wire)).errorCode, 34);
  }),
  row('C-49', 'a throttled client gets its response before it is muted', async (stage) => {
    const topic = await stage.topic();
    const clientId = stage.name('client');
    const entity = [{ entityType: 'client-id', entityName: clientId }];
    // 55,000 bytes in a window of 10 s are 10 % above 5,000 bytes per second: about a second of pause.
    const ops = [{ key: 'producer_byte_rate', value: 5000, remove: false }];
    await stage.request(AlterClientQuotas, 1, { entries: [{ entity, ops }], validateOnly: false });
    const wire = await stage.connect();
    const produce = (bytes: number) =>
      wire.request(
        Produce,
        9,
        {
          transactionalId: null,
          acks: 1,
          timeoutMs: 1000,
          topicData: [{ name: topic.name, partitionData: [{ index: 0, records: batch(['x'.repeat(bytes)]) }] }],
        },
        clientId,
      );
    // Apache Kafka applies a new quota a moment after its response.
    await until(async () => (await produce(55_000)).throttleTimeMs > 0, 'the quota applies');
    const { throttleTimeMs } = await produce(1);
    const mutedMs = await timed(() => wire.request(ApiVersions, 0, {}, clientId));
    assert.ok(throttleTimeMs > 100, `the response names the pause: ${throttleTimeMs} ms`);
    assert.ok(mutedMs > throttleTimeMs / 2, `the next one waits ${throttleTimeMs} ms, not ${mutedMs} ms`);
  }),
];
