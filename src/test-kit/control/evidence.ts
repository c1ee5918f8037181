/** The files that `ottla run --evidence` gets of a cluster. Recordings hide passwords. */
import { holdProcess, messageOf, systemClock, within } from '../../base/index.ts';
import { groupLags } from '../../admin/index.ts';
import { groupIdsOf } from '../../operations/target/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { recordingText, transcript, withoutRepetitions } from '../recording/recording-files.ts';

const SHOWN_REQUESTS = 200;
/** The test may have left brokers stopped or cut off. */
const GROUPS_MS = 5_000;

export async function evidenceOf(kit: Kit): Promise<Record<string, string>> {
  const { frames } = kit.traffic.recorder;
  const requests = {
    'requests.txt': `${transcript(withoutRepetitions(frames, SHOWN_REQUESTS))}\n`,
    'requests.jsonl': recordingText(frames),
  };
  const asking = groupsOf(kit).catch((error: unknown) => ({ error: messageOf(error) }));
  const groups = await holdProcess(within(systemClock, GROUPS_MS, asking, { error: 'the brokers did not answer' }));
  return { ...requests, 'groups.json': `${JSON.stringify(groups, undefined, 2)}\n` };
}

async function groupsOf({ nodes, traffic }: Kit): Promise<object> {
  const lags = await groupLags(nodes.client, await groupIdsOf(nodes));
  const groups = lags.map(({ groupId, type, state, error, members, partitions }) => ({
    groupId,
    type,
    state,
    error: error?.message,
    members: members.map(({ memberId, clientId }) => ({ memberId, clientId })),
    partitions: partitions.map(({ topic, partition, committed, end, lag, member, error }) => {
      return {
        topic,
        partition,
        committed: committed?.offset,
        end,
        lag,
        member: member?.memberId,
        error: error?.message,
      };
    }),
    history: traffic.history.explain(groupId),
  }));
  return { groups };
}
