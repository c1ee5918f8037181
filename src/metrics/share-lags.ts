import { within, type Clock } from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { DescribeShareGroupOffsets } from '../wire/messages/index.ts';

/** A share coordinator that is down delays a scrape by at most this time, ms. */
const MAX_WAIT_MS = 1_000;

/** The start offsets and lags of a share group that this broker coordinates; none if they are not available in time. */
export async function shareLags(
  groupId: string,
  { access: { local, principal }, clock }: { readonly access: BrokerAccess; readonly clock: Clock },
) {
  const request = { groups: [{ groupId, topics: null }] };
  const answer = local.request(DescribeShareGroupOffsets, request, { clientId: 'ottla-metrics', principal });
  const response = await within(clock, MAX_WAIT_MS, answer, undefined);
  return (response?.groups[0]?.topics ?? []).flatMap(({ topicName: topic, partitions }) =>
    partitions
      .filter(({ errorCode, startOffset, lag }) => errorCode === ErrorCode.NONE && startOffset >= 0 && lag >= 0)
      .map(({ partitionIndex: partition, startOffset: committed, lag }) => ({ topic, partition, committed, lag })),
  );
}
