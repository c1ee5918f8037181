import { nextTurn, within, type Clock } from '../base/index.ts';
import type { BrokerAccess } from '../client/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { DescribeShareGroupOffsets } from '../wire/messages/index.ts';

/** A share coordinator that is down delays a group by at most this time, ms. */
const MAX_WAIT_MS = 1_000;
const GROUPS_AT_ONCE = 4;
/** If some groups take longer, the following ones are requested without a wait, so that timeouts do not add up, ms. */
const PACING_MS = 250;

interface Sources {
  readonly access: BrokerAccess;
  readonly clock: Clock;
}

interface ShareLag {
  readonly topic: string;
  readonly partition: number;
  /** The start offset. */
  readonly committed: number;
  readonly lag: number;
}

/** The lags of share groups that this broker coordinates, by group. Requests no further groups once it has more than `maxOffsets`. */
export async function shareLags(
  groupIds: readonly string[],
  maxOffsets: number,
  sources: Sources,
): Promise<Map<string, ShareLag[]>> {
  const lags = new Map<string, ShareLag[]>();
  const rounds: Promise<unknown>[] = [];
  let collected = 0;
  const add = async (groupId: string): Promise<void> => {
    const found = await lagsOf(groupId, sources);
    lags.set(groupId, found);
    collected += found.length;
  };
  for (let at = 0, isPaced = true; at < groupIds.length && collected <= maxOffsets; at += GROUPS_AT_ONCE) {
    const round = Promise.all(groupIds.slice(at, at + GROUPS_AT_ONCE).map(add));
    rounds.push(round);
    const settled = Promise.allSettled([round]);
    isPaced &&= (await within(sources.clock, PACING_MS, settled, undefined)) !== undefined;
    await nextTurn(sources.clock);
  }
  await Promise.all(rounds);
  return lags;
}

/** None if they are not available in time. */
async function lagsOf(groupId: string, { access: { local, principal }, clock }: Sources): Promise<ShareLag[]> {
  const request = { groups: [{ groupId, topics: null }] };
  const answer = local.request(DescribeShareGroupOffsets, request, { clientId: 'ottla-metrics', principal });
  const response = await within(clock, MAX_WAIT_MS, answer, undefined);
  return (response?.groups[0]?.topics ?? []).flatMap(({ topicName: topic, partitions }) =>
    partitions
      .filter(({ errorCode, startOffset, lag }) => errorCode === ErrorCode.NONE && startOffset >= 0 && lag >= 0)
      .map(({ partitionIndex: partition, startOffset: committed, lag }) => ({ topic, partition, committed, lag })),
  );
}
