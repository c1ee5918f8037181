import { setTimeout as sleep } from 'node:timers/promises';
import { batch } from '../batches.ts';
import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import type { Talk } from '../talk.ts';
import { timed } from '../timed.ts';

interface Target {
  readonly name: string;
  readonly topicId: string;
}

const unknownId = '0123456789abcdefABCDEg';

/** Returns a topic of a Fetch request. */
function requested(topic: Target, ...partitions: readonly Fields[]): Fields {
  return {
    topic: topic.name,
    topicId: topic.topicId,
    partitions: partitions.map((each) => ({ partitionMaxBytes: 1_000_000, ...each })),
  };
}

const whole = { maxWaitMs: 0, minBytes: 0, maxBytes: 10_000_000 } as const;

/** Creates a topic with three batches in its first partition: offsets 0-1, 2, 3-5. */
async function filled(talk: Talk, what = 'filled', partitions = 2): Promise<Target> {
  const topic = await talk.topic(what, { partitions });
  for (const values of [['a', 'b'], ['c'], ['d', 'e', 'f']]) await append(talk, topic, values);
  return topic;
}

async function append(talk: Talk, topic: Target, values: readonly string[], index = 0): Promise<void> {
  const topicData = [{ name: topic.name, partitionData: [{ index, records: batch(values) }] }];
  await talk.askUnrecorded('Produce', { acks: -1, timeoutMs: 5000, topicData }, { version: 9 });
}

export const fetchConversations: readonly Conversation[] = [
  conversation('Fetch', 'offsets and limits', async (talk) => {
    const topic = await filled(talk);
    await talk.ask('default values', 'Fetch', {});
    for (const fetchOffset of [0, 1, 2, 5, 6, 7, -1, 2 ** 40])
      await talk.ask(`from ${fetchOffset}`, 'Fetch', { ...whole, topics: [requested(topic, { fetchOffset })] });
    for (const maxBytes of [0, 1, 70, 150, 200, 250, -1, 2147483647])
      await talk.ask(`at most ${maxBytes} bytes`, 'Fetch', { ...whole, maxBytes, topics: [requested(topic, {})] });
    for (const partitionMaxBytes of [0, 1, 70, 150, 200, 250, -1, 2147483647])
      await talk.ask(`at most ${partitionMaxBytes} bytes of a partition`, 'Fetch', {
        ...whole,
        topics: [requested(topic, { partitionMaxBytes })],
      });
    await append(talk, topic, ['x', 'y'], 1);
    await talk.ask('two partitions, one batch too large for both', 'Fetch', {
      ...whole,
      topics: [requested(topic, { partitionMaxBytes: 1 }, { partition: 1, partitionMaxBytes: 1 })],
    });
    await talk.ask('two partitions, response full after the first', 'Fetch', {
      ...whole,
      maxBytes: 1,
      topics: [requested(topic, {}, { partition: 1 })],
    });
    await talk.ask('the second partition first', 'Fetch', {
      ...whole,
      maxBytes: 1,
      topics: [requested(topic, { partition: 1 }, {})],
    });
    await talk.ask('an empty one before a full one', 'Fetch', {
      ...whole,
      maxBytes: 1,
      topics: [requested(topic, { fetchOffset: 6 }, { partition: 1, partitionMaxBytes: 1 })],
    });
    await talk.ask('the same partition twice', 'Fetch', {
      ...whole,
      topics: [requested(topic, {}, { fetchOffset: 3 })],
    });
    await talk.ask('the same topic twice', 'Fetch', {
      ...whole,
      topics: [requested(topic, {}), requested(topic, { partition: 1 })],
    });
  }),
  conversation('Fetch', 'unknown topics and partitions', async (talk) => {
    const topic = await filled(talk);
    await talk.ask('unknown partition', 'Fetch', { ...whole, topics: [requested(topic, { partition: 2 })] });
    await talk.ask('negative partition', 'Fetch', { ...whole, topics: [requested(topic, { partition: -1 })] });
    const none = { name: talk.name('none'), topicId: unknownId };
    await talk.ask('unknown topic', 'Fetch', { ...whole, topics: [requested(none, {})] });
    await talk.ask('known and unknown', 'Fetch', {
      ...whole,
      topics: [requested(none, {}), requested(topic, { partition: 9 }, {})],
    });
    await talk.ask('no topic', 'Fetch', {
      ...whole,
      topics: [requested({ name: '', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }, {})],
    });
    await talk.ask('invalid name', 'Fetch', { ...whole, topics: [requested({ name: 'a/b', topicId: unknownId }, {})] });
    await talk.ask('no partitions', 'Fetch', { ...whole, topics: [requested(topic)] });
    await talk.ask('an unknown replica', 'Fetch', {
      ...whole,
      replicaId: 7,
      replicaState: { replicaId: 7, replicaEpoch: -1 },
      topics: [requested(topic, {})],
    });
    await talk.ask('a replica with an epoch', 'Fetch', {
      ...whole,
      replicaId: 1,
      replicaState: { replicaId: 1, replicaEpoch: 12345 },
      topics: [requested(topic, {})],
    });
    await talk.ask('the debugging consumer', 'Fetch', {
      ...whole,
      replicaId: -2,
      replicaState: { replicaId: -2, replicaEpoch: -1 },
      topics: [requested(topic, {})],
    });
    await talk.ask('replica -3', 'Fetch', {
      ...whole,
      replicaId: -3,
      replicaState: { replicaId: -3, replicaEpoch: -1 },
      topics: [requested(topic, {})],
    });
    await talk.ask('an unknown isolation level', 'Fetch', {
      ...whole,
      isolationLevel: 7,
      topics: [requested(topic, {})],
    });
    await talk.ask('a wrong cluster id', 'Fetch', { ...whole, clusterId: 'wrong', topics: [requested(topic, {})] });
    await talk.ask('a rack', 'Fetch', { ...whole, rackId: 'rack', topics: [requested(topic, {})] });
  }),
  conversation('Fetch', 'leader epochs', async (talk) => {
    const topic = await filled(talk);
    for (const currentLeaderEpoch of [-2, -1, 0, 1, 100])
      await talk.ask(`current leader epoch ${currentLeaderEpoch}`, 'Fetch', {
        ...whole,
        topics: [requested(topic, { currentLeaderEpoch })],
      });
    for (const lastFetchedEpoch of [-2, -1, 0, 1, 100])
      for (const fetchOffset of [0, 3, 6, 9])
        await talk.ask(`last fetched epoch ${lastFetchedEpoch} at ${fetchOffset}`, 'Fetch', {
          ...whole,
          topics: [requested(topic, { lastFetchedEpoch, fetchOffset })],
        });
    const empty = await talk.topic('empty');
    for (const lastFetchedEpoch of [-1, 0, 1])
      await talk.ask(`last fetched epoch ${lastFetchedEpoch} of an empty log`, 'Fetch', {
        ...whole,
        topics: [requested(empty, { lastFetchedEpoch })],
      });
    for (const logStartOffset of [-1, 0, 3])
      await talk.ask(`log start offset ${logStartOffset}`, 'Fetch', {
        ...whole,
        topics: [requested(topic, { logStartOffset })],
      });
  }),
  conversation('Fetch', 'isolation', async (talk) => {
    const topic = await filled(talk);
    for (const isolationLevel of [0, 1]) {
      await talk.ask(`level ${isolationLevel}`, 'Fetch', { ...whole, isolationLevel, topics: [requested(topic, {})] });
      await talk.ask(`level ${isolationLevel}, at the end`, 'Fetch', {
        ...whole,
        isolationLevel,
        topics: [requested(topic, { fetchOffset: 6 })],
      });
      await talk.ask(`level ${isolationLevel}, out of range`, 'Fetch', {
        ...whole,
        isolationLevel,
        topics: [requested(topic, { fetchOffset: 60 })],
      });
    }
  }),
  conversation('Fetch', 'waiting', async (talk) => {
    const topic = await filled(talk);
    const end = requested(topic, { fetchOffset: 6 });
    const fetch = (label: string, value: Fields): Promise<Fields> => talk.ask(label, 'Fetch', { ...whole, ...value });
    await timed(talk, 'no wait', 0, 1500, () => fetch('no wait', { minBytes: 1, topics: [end] }));
    await timed(talk, 'negative wait', 0, 1500, () =>
      fetch('negative wait', { maxWaitMs: -5, minBytes: 1, topics: [end] }),
    );
    await timed(talk, 'minBytes 0', 0, 1500, () => fetch('minBytes 0', { maxWaitMs: 2000, topics: [end] }));
    await timed(talk, 'no new records', 290, 2000, () =>
      fetch('no new records', { maxWaitMs: 300, minBytes: 1, topics: [end] }),
    );
    await timed(talk, 'not enough', 290, 2000, () =>
      fetch('not enough', { maxWaitMs: 300, minBytes: 100_000, topics: [requested(topic, {})] }),
    );
    await timed(talk, 'more than the response may have', 0, 1500, () =>
      fetch('more than the response may have', {
        maxWaitMs: 3000,
        minBytes: 100_000,
        maxBytes: 150,
        topics: [requested(topic, {})],
      }),
    );
    await timed(talk, 'no topics', 0, 1500, () => fetch('no topics', { maxWaitMs: 2000, minBytes: 1 }));
    await timed(talk, 'an unknown topic', 290, 2000, () =>
      fetch('an unknown topic', {
        maxWaitMs: 300,
        minBytes: 1,
        topics: [requested(topic, { fetchOffset: 6 }, { partition: 9 })],
      }),
    );
    await timed(talk, 'out of range', 0, 1500, () =>
      fetch('out of range', { maxWaitMs: 2000, minBytes: 1, topics: [requested(topic, { fetchOffset: 99 })] }),
    );
    const waiting = timed(talk, 'records arrive', 100, 4000, () =>
      fetch('records arrive', { maxWaitMs: 5000, minBytes: 1, topics: [end] }),
    );
    await sleep(150);
    await append(talk.another(), topic, ['late']);
    await waiting;
  }),
  conversation('Fetch', 'several waiting requests', async (talk) => {
    const topic = await filled(talk);
    const end = requested(topic, { fetchOffset: 6 });
    const fetch = (who: Talk, label: string, value: Fields): Promise<Fields> =>
      who.ask(label, 'Fetch', { ...whole, maxWaitMs: 5000, minBytes: 1, ...value });
    const waits = ['one', 'two', 'three'].map((label) =>
      timed(talk, label, 100, 4000, () => fetch(talk.another(), label, { topics: [end] })),
    );
    const forTwo = timed(talk, 'for two batches', 250, 4000, () =>
      fetch(talk.another(), 'for two batches', { minBytes: 100, topics: [end] }),
    );
    const elsewhere = timed(talk, 'without new records', 590, 4000, () =>
      fetch(talk.another(), 'without new records', { maxWaitMs: 600, topics: [requested(topic, { partition: 1 })] }),
    );
    await timed(talk, 'for later records', 0, 1500, () =>
      fetch(talk.another(), 'for later records', { topics: [requested(topic, { fetchOffset: 7 })] }),
    );
    await sleep(300);
    await append(talk, topic, ['late']);
    await Promise.all(waits);
    await sleep(150);
    await append(talk, topic, ['later']);
    await Promise.all([forTwo, elsewhere]);
    const gone = await filled(talk, 'removed');
    const forGone = timed(talk, 'for a topic that is deleted', 100, 4000, () =>
      fetch(talk.another(), 'for a topic that is deleted', { topics: [requested(gone, { fetchOffset: 6 })] }),
    );
    await sleep(150);
    await talk.askUnrecorded('DeleteTopics', { topics: [{ name: gone.name }], timeoutMs: 10_000 }, { version: 6 });
    await forGone;
  }),
  conversation(
    'Fetch',
    'waiting in a session, and the order of partitions',
    async (talk) => {
      const topic = await filled(talk, 'one', 3);
      await append(talk, topic, ['x'], 1);
      await append(talk, topic, ['y'], 2);
      const ask = (label: string, sessionId: number, sessionEpoch: number, value: Fields = {}): Promise<Fields> =>
        talk.ask(label, 'Fetch', { ...whole, maxBytes: 1, sessionId, sessionEpoch, ...value });
      const all = { topics: [requested(topic, {}, { partition: 1 }, { partition: 2 })] };
      const id = Number(pick(await ask('begin', 0, 0, all), 'sessionId') ?? 0);
      for (const turn of [1, 2, 3, 4]) await ask(`turn ${turn}`, id, turn);
      const consumed = {
        maxBytes: 1_000_000,
        topics: [
          requested(topic, { fetchOffset: 6 }, { partition: 1, fetchOffset: 1 }, { partition: 2, fetchOffset: 1 }),
        ],
      };
      await ask('all is consumed', id, 5, consumed);
      await timed(talk, 'no new records', 290, 2000, () =>
        ask('no new records', id, 6, { maxWaitMs: 300, minBytes: 1 }),
      );
      const waiting = timed(talk, 'records arrive', 100, 4000, () =>
        ask('records arrive', id, 7, { maxWaitMs: 5000, minBytes: 1 }),
      );
      await sleep(150);
      await append(talk.another(), topic, ['late'], 1);
      await waiting;
      await talk.another().ask('from another connection', 'Fetch', { ...whole, sessionId: id, sessionEpoch: 8 });
      await ask('the next epoch', id, 8);
    },
    { versions: [7, 12, 13, 18] },
  ),
  conversation(
    'Fetch',
    'sessions',
    async (talk) => {
      const topic = await filled(talk, 'one', 3);
      const second = await filled(talk, 'two', 1);
      const ask = (label: string, sessionId: number, sessionEpoch: number, value: Fields = {}): Promise<Fields> =>
        talk.ask(label, 'Fetch', { ...whole, sessionId, sessionEpoch, ...value });
      const everything = { topics: [requested(topic, { fetchOffset: 6 }, { partition: 1 }), requested(second, {})] };
      await ask('unknown session', 123, 1);
      await ask('unknown session, with topics', 123, 7, everything);
      await ask('epoch without session', 0, 1, everything);
      await ask('epoch -2', 0, -2, everything);
      await ask('close an unknown session', 123, -1, everything);
      await ask('begin again with an unknown session', 123, 0, everything);
      await ask('begin without topics', 0, 0);
      const begun = await ask('begin', 0, 0, everything);
      const id = Number(pick(begun, 'sessionId') ?? 0);
      await ask('nothing new except the unread batch', id, 1);
      await ask('the second advances', id, 2, { topics: [requested(second, { fetchOffset: 6 })] });
      await ask('nothing new', id, 3);
      await ask('wrong epoch', id, 3);
      await ask('epoch too high', id, 9);
      await append(talk, topic, ['new'], 1);
      await ask('new records in one partition', id, 4);
      await ask('consumed', id, 5, { topics: [requested(topic, { partition: 1, fetchOffset: 1 })] });
      const forgotten = (each: Target, ...partitions: number[]): Fields => ({
        topic: each.name,
        topicId: each.topicId,
        partitions,
      });
      await ask('forget one and add one', id, 6, {
        topics: [requested(topic, { partition: 2 })],
        forgottenTopicsData: [forgotten(second, 0)],
      });
      await append(talk, second, ['not requested']);
      await ask('forgotten partitions are omitted', id, 7);
      await ask('add an unknown partition', id, 8, { topics: [requested(topic, { partition: 77 })] });
      await ask('the unknown one again', id, 9);
      await ask('out of range in a session', id, 10, { topics: [requested(topic, { fetchOffset: 1000 })] });
      await ask('still out of range', id, 11);
      await ask('back in range', id, 12, { topics: [requested(topic, { fetchOffset: 6 })] });
      await ask('forget an unknown partition', id, 13, { forgottenTopicsData: [forgotten(topic, 55)] });
      await ask('add and forget the same', id, 14, {
        topics: [requested(second, {})],
        forgottenTopicsData: [forgotten(second, 0)],
      });
      await ask('forget all', id, 15, {
        forgottenTopicsData: [forgotten(topic, 0, 1, 2, 77), forgotten(second, 0)],
      });
      await ask('after all is forgotten', id, 16);
      const again = Number(pick(await ask('begin again', 0, 0, everything), 'sessionId') ?? 0);
      await ask('replace the session', again, 0, everything);
      await ask('the replaced session', again, 1);
      const last = Number(pick(await ask('and once more', 0, 0, everything), 'sessionId') ?? 0);
      await ask('close, fetching', last, -1, { topics: [requested(second, {})] });
      await ask('closed', last, 1);
    },
    { versions: [7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18] },
  ),
  conversation(
    'Fetch',
    'sessions with deleted and created topics',
    async (talk) => {
      const topic = await filled(talk, 'stays', 1);
      const gone = await filled(talk, 'goes', 1);
      const ask = (label: string, sessionId: number, sessionEpoch: number, value: Fields = {}): Promise<Fields> =>
        talk.ask(label, 'Fetch', { ...whole, sessionId, sessionEpoch, ...value });
      const none = { name: talk.name('none'), topicId: unknownId };
      const all = {
        topics: [requested(topic, { fetchOffset: 6 }), requested(gone, { fetchOffset: 6 }), requested(none, {})],
      };
      const id = Number(pick(await ask('begin with an unknown one', 0, 0, all), 'sessionId') ?? 0);
      await ask('still unknown', id, 1);
      await talk.askUnrecorded('DeleteTopics', { topics: [{ name: gone.name }], timeoutMs: 10_000 }, { version: 6 });
      await talk.until('the topic to be deleted', async () => {
        const wanted = { topics: [{ name: gone.name }], allowAutoTopicCreation: false };
        const answer = await talk.askUnrecorded('Metadata', wanted, { version: 12 });
        return pick(answer, 'topics', 0, 'errorCode') === 3;
      });
      await ask('one is deleted', id, 2);
      await ask('one is deleted, again', id, 3);
    },
    { versions: [7, 12, 13, 18] },
  ),
  conversation(
    'Fetch',
    'a session with topic names used with topic ids, and vice versa',
    async (talk) => {
      const topic = await filled(talk, 'both', 1);
      for (const [first, then] of [
        [12, 13],
        [13, 12],
      ] as const) {
        const begun = await talk.ask(
          `begin with v${first}`,
          'Fetch',
          { ...whole, sessionEpoch: 0, topics: [requested(topic, {})] },
          { version: first },
        );
        const id = Number(pick(begun, 'sessionId') ?? 0);
        await talk.ask(
          `continue with v${then}`,
          'Fetch',
          { ...whole, sessionId: id, sessionEpoch: 1 },
          { version: then },
        );
        await talk.ask(
          `continue with v${then} and topics`,
          'Fetch',
          { ...whole, sessionId: id, sessionEpoch: 1, topics: [requested(topic, {})] },
          { version: then },
        );
      }
    },
    { versions: [13] },
  ),
];
