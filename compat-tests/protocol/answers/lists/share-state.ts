import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';

type Batch = readonly [firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number];

const [AVAILABLE, ACKNOWLEDGED, ARCHIVING, ARCHIVED] = [0, 2, 3, 4];

/** The life of one share partition at its coordinator, as other brokers drive it. */
async function life(talk: Talk): Promise<void> {
  const { topicId } = await talk.topic('topic');
  const groupId = talk.name('group');
  const request = (fields: Fields = {}): Fields => ({
    groupId,
    topics: [{ topicId, partitions: [{ partition: 0, ...fields }] }],
  });
  const ask = (label: string, api: string, fields?: Fields) => talk.ask(label, api, request(fields));
  // Apache Kafka's share coordinator gets the metadata of a new topic after the leaders do.
  await talk.until('the topic at the share coordinator', async () => {
    const answer = await talk.askUnrecorded('ReadShareGroupStateSummary', request());
    return pick(answer, 'results', 0, 'partitions', 0, 'errorCode') === 0;
  });
  const look = async (label: string, leaderEpoch = 3): Promise<void> => {
    await ask(`${label}: read`, 'ReadShareGroupState', { leaderEpoch });
    await ask(`${label}: summary`, 'ReadShareGroupStateSummary');
  };
  const write = async (label: string, fields: Fields, ...batches: readonly Batch[]): Promise<void> => {
    const stateBatches = batches.map(([firstOffset, lastOffset, deliveryState, deliveryCount]) => ({
      ...{ firstOffset, lastOffset, deliveryState, deliveryCount },
    }));
    const defaults = { stateEpoch: 2, leaderEpoch: 3, startOffset: -1, deliveryCompleteCount: 4 };
    await ask(label, 'WriteShareGroupState', { ...defaults, stateBatches, ...fields });
    await look(label);
  };
  await write('before the initialization', {});
  await ask('initialize', 'InitializeShareGroupState', { stateEpoch: 2, startOffset: -1 });
  await ask('initialized: summary', 'ReadShareGroupStateSummary');
  await write('first', { startOffset: 10 }, [10, 19, AVAILABLE, 1], [30, 39, ACKNOWLEDGED, 1]);
  await write('overlapping', {}, [15, 32, AVAILABLE, 2], [12, 13, ARCHIVING, 1], [38, 45, AVAILABLE, 1]);
  await write('adjacent', {}, [12, 13, ARCHIVED, 1], [33, 35, AVAILABLE, 2]);
  await write('a higher start offset', { startOffset: 17 }, [5, 18, ARCHIVED, 3]);
  await write('an older leader', { leaderEpoch: 2 }, [50, 50, ARCHIVED, 1]);
  await write('an older state', { stateEpoch: 1 }, [50, 50, ARCHIVED, 1]);
  await write('no epochs', { stateEpoch: -1, leaderEpoch: -1 }, [50, 50, ARCHIVED, 1]);
  await look('an older leader', 2);
  await look('no leader epoch', -1);
  await ask('an older initialization', 'InitializeShareGroupState', { stateEpoch: 1, startOffset: 0 });
  await ask('a newer initialization', 'InitializeShareGroupState', { stateEpoch: 3, startOffset: 5 });
  await look('initialized again');
  await ask('an unknown partition', 'InitializeShareGroupState', { partition: 1 });
  for (const label of ['delete', 'delete again']) await ask(label, 'DeleteShareGroupState');
  await look('deleted');
}

export const shareStateConversations: readonly Conversation[] = [
  conversation('WriteShareGroupState', 'the life of a share partition', life),
  conversation('ReadShareGroupStateSummary', 'the life of a share partition', life, { versions: [0] }),
];
