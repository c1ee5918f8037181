import { describe, expect, test } from '@jest/globals';
import { RecordingLogger, silentLogger } from '../../src/base/index.ts';
import { startCluster, type FaultRule, type TestBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  ApiVersions,
  FindCoordinator,
  Heartbeat,
  JoinGroup,
  OffsetCommit,
  Produce,
  SyncGroup,
} from '../../src/wire/messages/index.ts';
import { batchesOf } from '../../src/wire/records/index.ts';
import { batchOf, broker, client, fetchFrom, findCoordinator, produceTo } from '../support/broker.ts';
import { eventually } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

const topics = [{ name: 'orders', partitions: 2 }];

/** Sends Produce requests to alternating partitions. Returns the error code of each, or `closed`. */
async function outcomes(
  started: TestBroker,
  count: number,
  { clientId = 'shop', records = batchOf(['coffee']) } = {},
): Promise<(number | 'closed')[]> {
  const results: (number | 'closed')[] = [];
  let wire = await client(started);
  for (let i = 0; i < count; i++) {
    const topicData = [{ name: 'orders', partitionData: [{ index: i % 2, records }] }];
    const response = await wire
      .request(Produce, 9, { acks: -1, timeoutMs: 1_000, topicData }, clientId)
      .catch(() => {});
    results.push(response?.responses[0]?.partitionResponses[0]?.errorCode ?? 'closed');
    if (response === undefined) wire = await client(started);
  }
  return results;
}

describe('turbulence', () => {
  test('does the same for the same seed, whatever other clients do, and something else for another seed', async () => {
    const started = await broker({ topics, turbulence: { seed: 1 } });
    const alone = await outcomes(started, 24);
    expect(new Set(alone)).toEqual(
      new Set([0, 'closed', ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_ENOUGH_REPLICAS]),
    );
    started.startTurbulence({ seed: 1 });
    const together = await Promise.all(['a', 'b'].map((clientId) => outcomes(started, 24, { clientId })));
    expect(together).toEqual([alone, alone]);
    started.startTurbulence({ seed: 2 });
    expect(await outcomes(started, 24)).not.toEqual(alone);
  }, 60_000);

  test('is repeated by its list of fault rules, also as JSON from the transcript', async () => {
    const [turbulent, calm] = [await broker({ topics, turbulence: { seed: 13 } }), await broker({ topics })];
    const expected = await outcomes(turbulent, 24);
    const { seed, faults, omitted } = turbulent.stopTurbulence();
    const [, printed = ''] = turbulent.transcript().split(/Turbulence with the seed 13 has changed .*/);
    expect([seed, omitted, JSON.parse(printed)]).toEqual([13, 0, faults]);
    const added = faults.map((rule) => calm.addFault(rule));
    expect(await outcomes(calm, 24)).toEqual(expected);
    expect(added.map(({ count }) => count)).toEqual(faults.map(() => 1));
    expect((await calm.records('orders')).length).toBe((await turbulent.records('orders')).length);
  }, 60_000);

  test.each([
    ['shop-0f8fad5b-d9cb-469f-a165-70867728950e-1', 'shop-7c9e6679-7425-40de-944b-e07fc1f90ae7-1', 'shop-*-1'],
    ['aiokafka-0.12.0', 'aiokafka-0.13.0', 'aiokafka-*'],
    ['shop-4711', 'shop-52001', 'shop-*'],
  ])('has a list for %s that also fits %s', async (first, second, pattern) => {
    const [turbulent, calm] = [await broker({ topics, turbulence: { seed: 1 } }), await broker({ topics })];
    const expected = await outcomes(turbulent, 12, { clientId: first });
    const { faults } = turbulent.stopTurbulence();
    expect(new Set(faults.map(({ clientId }) => clientId))).toEqual(new Set([pattern]));
    for (const rule of faults) calm.addFault(rule);
    expect(await outcomes(calm, 12, { clientId: second })).toEqual(expected);
  });

  test('lets an application go on that takes a new client id after each failure', async () => {
    const started = await broker({ topics });
    const attempts = new Set<number>();
    for (let seed = 1; seed <= 20; seed++) {
      started.startTurbulence({ seed });
      const results = [];
      for (const clientId of ['a', 'b', 'c']) results.push(...(await outcomes(started, 1, { clientId })));
      attempts.add(results.indexOf(0) + 1);
    }
    expect(attempts).toEqual(new Set([1, 3]));
  }, 60_000);

  test('lets two requests pass after a failure, and becomes rarer', async () => {
    const started = await broker({ topics, turbulence: { seed: 8 } });
    const text = (await outcomes(started, 300)).map((outcome) => (outcome === 0 ? '.' : 'x')).join('');
    expect(text).not.toMatch(/x\.?x/);
    expect(text.slice(0, 100).split('x').length).toBeGreaterThan(text.slice(200).split('x').length);
  }, 60_000);

  test("never refuses a producer's first batch, which the second one could overtake", async () => {
    const started = await broker({ topics, turbulence: { seed: 4 } });
    await outcomes(started, 24, { records: batchOf(['coffee'], { producerId: 7, producerEpoch: 0, baseSequence: 0 }) });
    const { faults } = started.stopTurbulence();
    expect(faults.filter(({ error, event, close }) => (error ?? event ?? close ?? 'after') !== 'after')).toEqual([]);
  }, 60_000);

  test.each([
    ['apache-kafka-java', { event: 'coordinatorMoves' }, { error: 'NOT_COORDINATOR' }],
    ['confluent-kafka-python', { error: 'NOT_COORDINATOR' }, { event: 'coordinatorMoves' }],
  ])('with %s, a move of a group coordinator is %j', async (clientSoftwareName, done, spared) => {
    const started = await broker({ turbulence: { seed: 1 } });
    const wire = await client(started);
    await wire.request(ApiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' });
    for (let i = 0; i < 20; i++)
      await wire.request(Heartbeat, 4, { groupId: 'kitchen', generationId: 1, memberId: 'cook' });
    const { faults } = started.stopTurbulence();
    expect(faults).toContainEqual(expect.objectContaining(done));
    expect(faults).not.toContainEqual(expect.objectContaining(spared));
  });

  test.each([
    ['broker', broker, true],
    ['cluster', startCluster, false],
  ])(
    'of a %s closes the fetches of a client without a name',
    async (_, start, closes) => {
      const started = await start({ topics, turbulence: { seed: 1 }, logger: { ...silentLogger } });
      const address = closes ? started : await (started as TestCluster).leader('orders');
      for (let i = 0; i < 40; i++) await fetchFrom(await client(address), 'orders', 0).catch(() => {});
      const { faults } = started.stopTurbulence();
      await started.stop();
      expect(faults.some(({ close }) => close !== undefined)).toBe(closes);
    },
    60_000,
  );

  test('of a call ends with stopTurbulence or clear, and that of the option begins again', async () => {
    const started = await broker({ topics });
    expect(() => started.stopTurbulence()).toThrow('there is no turbulence');
    expect(started.startTurbulence()).toBe(started.stopTurbulence().seed);
    expect(new Set(await outcomes(started, 24))).toEqual(new Set([0]));
    started.startTurbulence({ seed: 1 });
    await started.clear();
    expect(new Set(await outcomes(started, 24))).toEqual(new Set([0]));

    const turbulent = await broker({ topics, turbulence: { seed: 1 } });
    const first = await outcomes(turbulent, 4);
    for (const between of [() => turbulent.clear(), () => turbulent.reset()]) {
      await between();
      expect(await outcomes(turbulent, 4)).toEqual(first);
    }
  }, 60_000);

  test('names a random seed at the start, and when a wait times out', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ turbulence: {}, logger });
    const { seed } = started.stopTurbulence();
    expect(logger.lines.map(({ message }) => message)).toContain(`turbulence has the random seed ${seed}`);
    await expect(started.waitForTopic('orders', { timeout: 1 })).rejects.toThrow(`turbulence with the seed ${seed}:`);
  });

  test.each([[{ seed: -1 }], [{ seed: 1.5 }], [{ seed: 2 ** 31 }], [{ seed: '7' }], [{ sead: 7 }], [7], [true]])(
    'refuses the option %j',
    async (turbulence) => {
      await expect(broker({ turbulence: turbulence as never })).rejects.toThrow(/seed|turbulence/);
    },
  );
});

describe('the fault', () => {
  const commit = async (wire: WireClient, member = {}): Promise<number | undefined> => {
    const offsets = [
      { name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] },
    ];
    const response = await wire.request(OffsetCommit, 8, {
      groupId: 'kitchen',
      memberId: '',
      topics: offsets,
      ...member,
    });
    return response.topics[0]?.partitions[0]?.errorCode;
  };

  test('maxBytes: 1 returns one batch', async () => {
    const started = await broker();
    for (const value of ['coffee', 'tea']) await started.produce('orders', value);
    started.addFault({ api: 'Fetch', maxBytes: 1, times: 1 });
    const wire = await client(started);
    const batches = async (): Promise<number> =>
      [...batchesOf((await fetchFrom(wire, 'orders', 0)).records as Buffer)].length;
    expect([await batches(), await batches()]).toEqual([1, 2]);
  });

  test('memberExpires removes the member before its commit', async () => {
    const started = await broker({ topics });
    const wire = await client(started);
    await findCoordinator(wire, 'group', 'kitchen');
    const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }];
    const join = {
      groupId: 'kitchen',
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'other',
      protocols,
    };
    const { memberId, generationId } = await wire.request(JoinGroup, 3, { ...join, memberId: '' });
    await wire.request(SyncGroup, 2, { groupId: 'kitchen', memberId, generationId, assignments: [] });
    started.addFault({ api: 'OffsetCommit', call: 2, event: 'memberExpires' });
    const member = { memberId, generationIdOrMemberEpoch: generationId };
    expect([await commit(wire, member), await commit(wire, member)]).toEqual([0, ErrorCode.UNKNOWN_MEMBER_ID]);
    expect(started.explain('kitchen')).toContain('a fault of the test lets it expire');
  });

  test('leaderMoves and coordinatorMoves move them in a cluster, and clear moves them back', async () => {
    const cluster = await startCluster({
      topics,
      config: { 'broker.session.timeout.ms': 60_000 },
      logger: { ...silentLogger },
    });
    try {
      await cluster.waitForReplicas(undefined, { timeout: '30 s' });
      const leader = await cluster.leader('orders');
      const wire = await client(leader);
      cluster.addFault({ api: 'Produce', event: 'leaderMoves', times: 1 });
      expect((await produceTo(wire, 'orders', batchOf(['coffee']))).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      // A slow move goes on after its request has got the error.
      await eventually(async () => expect(await cluster.leader('orders')).not.toBe(leader));

      const coordinator = (): Promise<{ port: number }> => wire.request(FindCoordinator, 3, { key: 'kitchen' });
      await findCoordinator(wire, 'group', 'kitchen');
      await cluster.waitForReplicas(undefined, { timeout: '30 s' });
      const first = await coordinator();
      cluster.addFault({ api: 'OffsetCommit', event: 'coordinatorMoves', times: 1 });
      expect(await commit(await client(first))).toBe(ErrorCode.NOT_COORDINATOR);
      await eventually(async () => expect((await coordinator()).port).not.toBe(first.port));

      await cluster.clear();
      expect(await cluster.leader('orders')).toBe(leader);
      await eventually(async () => expect((await coordinator()).port).toBe(first.port));
    } finally {
      await cluster.stop();
    }
  }, 60_000);

  test.each<[FaultRule, string]>([
    [{ maxBytes: 1 }, 'a fault with maxBytes needs the api Fetch'],
    [{ api: 'Fetch', maxBytes: 0 }, 'maxBytes is 0'],
    [{ api: 'Produce', event: 'memberExpires' }, 'a fault with memberExpires needs the api OffsetCommit'],
    [{ api: 'Produce', event: 'quake' as never }, 'event must be leaderMoves'],
  ])('%j is refused', async (rule, message) => {
    const started = await broker();
    expect(() => started.addFault(rule)).toThrow(message);
  });
});
