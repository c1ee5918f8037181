/** Three candidates on a store in memory, with simulated time. */
import { describe, expect, test } from '@jest/globals';
import { executeRebuild, planRebuild } from '../../../../src/metadata/rebuild/index.ts';
import { NodeClient } from '../../../../src/adapters/network/index.ts';
import { ErrorCode } from '../../../../src/wire/index.ts';
import {
  BrokerRegistration,
  CreateTopics,
  DescribeCluster,
  DescribeQuorum,
  Fetch,
} from '../../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from '../client.ts';
import { DISKS, simulateOn, type Machine } from '../cluster.ts';
import { Process } from '../process.ts';
import { runSeed, underLoad } from './failover-accidents.ts';
import { FailoverCluster, type FailoverOptions } from './failover-cluster.ts';
import { aclsFor, hasLargeConfig, largeConfigsFor } from './metadata-load.ts';

const SEEDS = Number(process.env['OTTLA_FAILOVER_SEEDS'] ?? 1);
const FIRST_SEED = Number(process.env['OTTLA_FAILOVER_FIRST_SEED'] ?? 1);
const [FOLDER] = DISKS;
/** Longer than a leader needs to resign and to report why. */
const LONG_MS = 16_000;
const QUORUM = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };

function run(options: Partial<FailoverOptions>, scenario: (cluster: FailoverCluster) => Promise<void>): Promise<void> {
  return simulateOn(new FailoverCluster({ seed: 1, isCombined: false, ...options }), 1, scenario);
}

async function leaderOf(cluster: FailoverCluster, other?: Machine): Promise<Machine> {
  await cluster.time.until('a candidate leads', () => ![undefined, other].includes(cluster.leader?.machine));
  return cluster.leader?.machine as Machine;
}

const problemsOf = ({ candidates }: FailoverCluster) => candidates.map(({ candidate }) => candidate.problem());
const standbysOf = (cluster: FailoverCluster) =>
  cluster.voters.filter((voter) => voter !== cluster.leader?.machine) as [Machine, Machine];
const topicsOf = ({ running }: Machine) => [...(running?.node.image().topics ?? [])].map(({ name }) => name);

async function createTopic(cluster: FailoverCluster, name: string, brokerId = 1): Promise<number | undefined> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  const request = { topics, timeoutMs: 60_000, validateOnly: false };
  return (await new SimulatedClient(cluster).send(brokerId, CreateTopics, request, undefined, 60_000))?.topics[0]
    ?.errorCode;
}

function rebuild(cluster: FailoverCluster, target: Machine): void {
  const sources = cluster.nodes.filter((node) => node !== target).map(({ fs }) => ({ fs, path: FOLDER }));
  const plan = planRebuild({ target: { fs: target.fs, path: FOLDER }, nodeId: target.nodeId, sources, without: [] });
  executeRebuild(plan, { clock: cluster.time.clock, random: cluster.random });
}

test('fetches of the metadata wait for the slow disk of the active controller', () =>
  run({}, async (cluster) => {
    (await leaderOf(cluster)).fs.busy = () => cluster.time.sleep(1_000);
    let fetches = 0;
    cluster.network.delayOf = (apiKey) => {
      if (apiKey === Fetch.request.apiKey) fetches++;
      return 0;
    };
    expect(await createTopic(cluster, 'a')).toBe(ErrorCode.NONE);
    await cluster.time.until('the brokers know the topic', () =>
      cluster.brokers.every((broker) => topicsOf(broker).includes('a')),
    );
    expect(fetches).toBeLessThan(30);
  }));

describe('with one accident after another', () => {
  test.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'no acknowledged change is lost, no epoch has two leaders, and no producer id is given twice (seed %i)',
    (seed) => runSeed(seed),
  );

  test('the checks fail if the store ignores the condition of writes', async () => {
    const VIOLATION = /has two leaders|was given twice|has lost the change/;
    const failureOf = (seed: number): Promise<string> =>
      underLoad({ seed, isCombined: false, ignoresCondition: true }, async ({ cluster }) => {
        const leader = await leaderOf(cluster);
        const others = standbysOf(cluster).map(({ host }) => host);
        cluster.network.separate(leader.host, others);
        leader.running?.process.clock.pause();
        await cluster.time.sleep(LONG_MS);
        leader.running?.process.clock.resume();
        await cluster.time.sleep(LONG_MS);
        cluster.network.heal();
      }).then(() => 'no failure', String);
    // With some seeds, the nodes notice the overwritten store and stop before a check sees the damage.
    let failure = '';
    for (let seed = 1; seed <= 10 && !VIOLATION.test(failure); seed++) failure = await failureOf(seed);
    expect(failure).toMatch(VIOLATION);
  });
});

describe('a takeover', () => {
  test.each<[string, number, (cluster: FailoverCluster, leader: Machine) => unknown]>([
    ['is killed', 2_500, (cluster, leader) => cluster.kill(leader)],
    ['stops', 1_500, (cluster, leader) => cluster.down(leader)],
    ['is frozen', 11_000, (_, leader) => leader.running?.process.clock.pause()],
    ['loses the store', 12_000, (cluster, leader) => cluster.quorum.cutOff.add(leader.nodeId)],
  ])('when the leader %s lets a waiting request end within %i simulated ms', (_, maxMs, fault) =>
    run({}, async (cluster) => {
      const { clock } = cluster.time;
      await cluster.time.sleep(2_000);
      await fault(cluster, await leaderOf(cluster));
      const startMs = clock.elapsed();
      expect(await createTopic(cluster, 'later')).toBe(ErrorCode.NONE);
      expect(clock.elapsed() - startMs).toBeLessThan(maxMs);
    }),
  );

  test.each<[string, (cluster: FailoverCluster) => Promise<void>]>([
    [
      'the store is absent for five seconds',
      async ({ quorum, time }) => {
        quorum.isAbsent = true;
        await time.sleep(5_000);
        quorum.isAbsent = false;
      },
    ],
    [
      'each call to the store takes two seconds',
      async ({ quorum }) => void (quorum.fault = () => ({ responseDelayMs: 2_000 })),
    ],
    [
      'all nodes are away for 2.5 s again and again, each at another time',
      async ({ voters, time }) => {
        const stalls = voters.map(async ({ running }, at) => {
          await time.sleep(at * 1_000);
          for (let left = 10; left > 0; left--) {
            running?.process.clock.pause();
            await time.sleep(2_500);
            running?.process.clock.resume();
            await time.sleep(500);
          }
        });
        await Promise.all(stalls);
      },
    ],
    [
      'the machine of all nodes stalls',
      async ({ nodes, time }) => {
        for (const { running } of nodes) running?.process.clock.pause();
        await time.sleep(LONG_MS);
        for (const { running } of [...nodes].reverse()) running?.process.clock.resume();
      },
    ],
  ])('does not happen when %s', (_, fault) =>
    run({}, async (cluster) => {
      const epoch = cluster.leader?.candidate.activeEpoch;
      await fault(cluster);
      await cluster.time.sleep(LONG_MS);
      expect(cluster.leader?.candidate.activeEpoch).toBe(epoch);
    }),
  );

  test('needs no other voter if the standby has seen the leader work', () =>
    run({}, async (cluster) => {
      await cluster.time.sleep(4_000);
      const [survivor] = standbysOf(cluster);
      for (const voter of cluster.voters) if (voter !== survivor) cluster.kill(voter);
      expect(await createTopic(cluster, 'later')).toBe(ErrorCode.NONE);
    }));

  test('replaces a leader that a restarted node no longer has among its voters', () =>
    run({ isCombined: true }, async (cluster) => {
      const former = await leaderOf(cluster);
      const [restarted] = standbysOf(cluster);
      await cluster.down(restarted);
      cluster.voters = cluster.voters.filter((voter) => voter !== former);
      await cluster.up(restarted);
      expect(cluster.leader?.machine).toBe(restarted);
    }));

  test('waits longer after it has replaced a leader that was only slow', () =>
    run({}, async (cluster) => {
      const epoch = Number(cluster.leader?.candidate.activeEpoch);
      for (let left = 6; left > 0; left--) {
        await cluster.time.sleep(3_000);
        const { running } = await leaderOf(cluster);
        running?.process.clock.pause();
        await cluster.time.sleep(7_500);
        running?.process.clock.resume();
      }
      expect(Number(cluster.leader?.candidate.activeEpoch) - epoch).toBeLessThanOrEqual(2);
    }));
});

test("a copy of the leader's folder ends, and leaves the cluster to the original", () =>
  run({}, async (cluster) => {
    const original = await leaderOf(cluster);
    const epoch = cluster.leader?.candidate.activeEpoch;
    const copy = Object.assign(cluster.newMachine(original.nodeId), { fs: original.fs.copy() });
    cluster.voters = cluster.voters.map((voter) => (voter === original ? copy : voter));
    await cluster.up(copy);
    await cluster.time.sleep(LONG_MS);
    expect(copy.failure?.message).toContain(`another process with node.id ${original.nodeId} is the active controller`);
    expect([cluster.leader?.machine, cluster.leader?.candidate.activeEpoch]).toEqual([original, epoch]);
  }));

test('the quorum lists all voters with their progress, and a standby names the leader', () =>
  run({}, async (cluster) => {
    const { clock } = cluster.time;
    const leader = await leaderOf(cluster);
    const [standby, killed] = standbysOf(cluster);
    await cluster.time.sleep(2_000);
    cluster.kill(killed);
    await cluster.time.sleep(LONG_MS);
    const quorum = (await new SimulatedClient(cluster).send(1, DescribeQuorum, QUORUM))?.topics[0]?.partitions[0];
    const late = quorum?.currentVoters.filter((voter) => voter.lastCaughtUpTimestamp < clock.now() - LONG_MS / 2);
    expect(quorum).toMatchObject({
      leaderId: leader.nodeId,
      currentVoters: [11, 12, 13].map((replicaId) => ({ replicaId })),
    });
    expect(late?.map(({ replicaId }) => replicaId)).toEqual([killed.nodeId]);
    const connect = cluster.network.connectFrom(new Process('client', clock));
    const client = new NodeClient({ host: standby.host, port: 9093, clientId: 'tool', connect, clock });
    const request = { includeClusterAuthorizedOperations: false, endpointType: 2 };
    const described = await client.send(DescribeCluster, request, { timeoutMs: 1_000 });
    expect(described).toMatchObject({
      controllerId: leader.nodeId,
      brokers: [11, 12, 13].map((brokerId) => ({ brokerId })),
    });
    expect((await client.send(DescribeQuorum, QUORUM, { timeoutMs: 1_000 })).errorCode).toBe(ErrorCode.NOT_CONTROLLER);
  }));

test('without the store, clients go on and combined nodes can stop', () =>
  run({ isCombined: true }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic([[1, 2, 3]]);
    expect(problemsOf(cluster)).toEqual([undefined, undefined, undefined]);
    cluster.quorum.isAbsent = true;
    // The leader has not resigned yet.
    await cluster.time.sleep(5_500);
    expect(problemsOf(cluster)).toEqual(Array(3).fill(expect.stringContaining('the store in memory')));
    await cluster.time.sleep(LONG_MS);
    expect(problemsOf(cluster)).toEqual(Array(3).fill('the store in memory cannot be reached'));
    expect((await client.produce(0, 'tea')).errorCode).toBe(ErrorCode.NONE);
    const stopped = Promise.all(cluster.nodes.map((node) => cluster.down(node))).then(() => 'stopped');
    expect(await Promise.race([stopped, cluster.time.sleep(LONG_MS)])).toBe('stopped');
  }));

test("a leader outlasts a stall of the voters' own etcd and reports it, until most voters are gone", () =>
  run({ needsVoters: true }, async (cluster) => {
    const epoch = cluster.leader?.candidate.activeEpoch;
    cluster.quorum.isAbsent = true;
    await cluster.time.sleep(60_000);
    const quorum = await new SimulatedClient(cluster).send(1, DescribeQuorum, QUORUM);
    expect(quorum?.topics[0]?.partitions[0]?.errorMessage).toContain('has taken no write');
    cluster.quorum.isAbsent = false;
    expect(await createTopic(cluster, 'later')).toBe(ErrorCode.NONE);
    expect(cluster.leader?.candidate.activeEpoch).toBe(epoch);
    expect(cluster.log.join()).not.toContain('is fenced');
    cluster.quorum.isAbsent = true;
    for (const standby of standbysOf(cluster)) cluster.kill(standby);
    await cluster.time.sleep(LONG_MS);
    expect(cluster.leader).toBeUndefined();
  }));

test('a broker registers although each response of the controller takes five seconds', () =>
  run({}, async (cluster) => {
    const [broker] = cluster.brokers;
    await cluster.down(broker);
    cluster.network.delayOf = (apiKey) => (apiKey === BrokerRegistration.request.apiKey ? 5_000 : 0);
    await cluster.up(broker);
    expect(cluster.image.brokers.get(broker.nodeId)?.fenced).toBe(false);
  }));

describe('no node accepts a store that', () => {
  test.each(['emptied', 'restored'] as const)('was %s, until the metadata is rebuilt', (how) =>
    underLoad({ seed: 1, isCombined: true }, async (accidents) => {
      await accidents.lostStore(how, { wipesVoter: true });
      expect(accidents.cluster.log.join('\n')).toContain(
        how === 'emptied' ? 'is empty, but this node has read' : 'is older than',
      );
    }),
  );

  test('is empty while the only voter with metadata is down', () =>
    run({}, async (cluster) => {
      for (const voter of cluster.voters) cluster.kill(voter);
      cluster.quorum.empty();
      for (const voter of cluster.voters.slice(0, 2)) {
        voter.fs.removeTree(FOLDER);
        await cluster.up(voter);
      }
      await cluster.time.sleep(LONG_MS);
      expect(cluster.quorum.peek('head')).toBeUndefined();
      expect(problemsOf(cluster)[0]).toContain('a new cluster needs all voters, and this node waits for voter 13');
    }));

  test('was restored while only a voter runs that has missed the same changes', () =>
    run({}, async (cluster) => {
      const [stale] = standbysOf(cluster);
      await cluster.time.sleep(2_000);
      cluster.kill(stale);
      const backup = cluster.quorum.backup();
      await createTopic(cluster, 'acknowledged');
      await cluster.time.sleep(2_000);
      for (const node of cluster.nodes) if (node !== stale) cluster.kill(node);
      cluster.quorum.restore(backup);
      await cluster.up(stale);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toEqual([expect.stringContaining('half of the voters must confirm')]);
      await cluster.up(cluster.voters.find((voter) => voter !== stale) as Machine);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toEqual(Array(2).fill(expect.stringContaining('is older than')));
    }));

  test('was restored from an older backup, even if new writes have made its log longer than the copy of the node', () =>
    run({}, async (cluster) => {
      const backup = cluster.quorum.backup();
      await createTopic(cluster, 'lost');
      await cluster.time.sleep(2_000);
      for (const node of cluster.nodes) cluster.kill(node);
      cluster.quorum.restore(backup);
      const [one, other, witness] = cluster.voters as [Machine, Machine, Machine];
      for (const wiped of [one, other]) {
        wiped.fs.removeTree(FOLDER);
        await cluster.up(wiped);
      }
      await leaderOf(cluster);
      await cluster.leader?.candidate.request(
        'createAcls',
        aclsFor(Array.from({ length: 50 }, (_, at) => `topic${at}`)),
      );
      await cluster.up(witness);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)[2]).toContain('is older than the metadata that this node has seen');
      expect(topicsOf(witness)).toEqual(['lost']);
    }));

  test('belongs to another cluster, or to another program', async () => {
    let foreign: ReturnType<FailoverCluster['quorum']['backup']> = { revision: 1, entries: [] };
    await run({ seed: 2 }, async ({ quorum }) => void (foreign = quorum.backup()));
    await run({}, async (cluster) => {
      cluster.quorum.restore(foreign);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toEqual(Array(3).fill(expect.stringContaining('has the metadata of the cluster')));
      cluster.quorum.restore({ revision: 1, entries: [{ key: 'head', revision: 1, value: Buffer.from('{}') }] });
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toEqual(Array(3).fill(expect.stringContaining('was written by another program')));
    });
  });
});

describe('a store that is newer than the folders', () => {
  /** Stops all nodes, and gives them their folders from before the topic `later`. */
  async function restoreFolders(cluster: FailoverCluster): Promise<void> {
    await cluster.time.sleep(2_000);
    for (const node of cluster.nodes) cluster.kill(node);
    const backups = cluster.nodes.map(({ fs }) => ({ fs: fs.copy() }));
    await cluster.start();
    await createTopic(cluster, 'later');
    for (const node of cluster.nodes) cluster.kill(node);
    for (const [at, node] of cluster.nodes.entries()) Object.assign(node, backups[at]);
  }

  test('of all voters is refused, until the operator fills an empty one from the backup', () =>
    run({}, async (cluster) => {
      await restoreFolders(cluster);
      for (const voter of cluster.voters) await cluster.up(voter);
      await cluster.time.sleep(2 * LONG_MS);
      expect(problemsOf(cluster)).toEqual(Array(3).fill(expect.stringContaining('To go back to a backup')));
      for (const voter of cluster.voters) await cluster.down(voter);
      cluster.quorum.empty();
      rebuild(cluster, cluster.voters[0] as Machine);
      await cluster.start();
      expect(await createTopic(cluster, 'later')).toBe(ErrorCode.NONE);
    }));

  test('of the running voters is used after a wait for the absent one', () =>
    run({}, async (cluster) => {
      await restoreFolders(cluster);
      for (const voter of cluster.voters.slice(1)) await cluster.up(voter);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toEqual(Array(2).fill(expect.stringContaining('waits up to 30 s for voter 11')));
      expect(topicsOf(await leaderOf(cluster))).toEqual(['later']);
    }));
});

test('an idle leader writes once in two seconds', () =>
  run({ configs: { 'metadata.max.idle.interval.ms': '500' } }, async ({ quorum, time }) => {
    await time.sleep(LONG_MS);
    const { revision } = quorum.backup();
    await time.sleep(60_000);
    expect(quorum.backup().revision - revision).toBeLessThanOrEqual(31);
  }));

test('a wiped voter reads a snapshot and a batch that each take several writes', () =>
  run({ configs: { 'metadata.log.max.record.bytes.between.snapshots': '1000000' } }, async (cluster) => {
    const [wiped] = standbysOf(cluster);
    cluster.kill(wiped);
    for (const [name, count] of Object.entries({ inSnapshot: 40, inLog: 20 })) {
      const names = Array.from({ length: count }, (_, at) => `${name}${at}`);
      await cluster.leader?.candidate.request('alterConfigs', largeConfigsFor(names));
      await cluster.time.sleep(2_000);
    }
    const keys = cluster.quorum.backup().entries.map(({ key }) => key);
    expect(keys.filter((key) => key.startsWith('snapshot/'))).toHaveLength(3);
    wiped.fs.removeTree(FOLDER);
    await cluster.up(wiped);
    await cluster.time.sleep(2_000);
    const image = wiped.running?.node.image();
    expect(['inSnapshot39', 'inLog19'].map((name) => image && hasLargeConfig(image, name))).toEqual([true, true]);
  }));

test('the only controller lists the voters that wait for its move as not caught up, until they are gone', () =>
  run({ startsNothing: true }, async (cluster) => {
    const [other, controller] = cluster.voters as [Machine, Machine];
    const lagging = async (): Promise<number[] | undefined> =>
      (await new SimulatedClient(cluster).send(1, DescribeQuorum, QUORUM))?.topics[0]?.partitions[0]?.currentVoters
        .filter(({ lastCaughtUpTimestamp }) => lastCaughtUpTimestamp === -1)
        .map(({ replicaId }) => replicaId);
    await cluster.upAlone(controller);
    await Promise.all(cluster.brokers.map((broker) => cluster.up(broker)));
    expect(await lagging()).toEqual([]);
    await cluster.up(other);
    await cluster.time.sleep(2_000);
    expect(await lagging()).toEqual([other.nodeId]);
    await cluster.down(other);
    await cluster.time.sleep(61_000);
    expect(await lagging()).toEqual([]);
  }));

test('the only controller moves into a store and out again, while its brokers run', () =>
  run({ startsNothing: true }, async (cluster) => {
    const [other, controller] = cluster.voters as [Machine, Machine];
    await cluster.upAlone(controller);
    await Promise.all(cluster.brokers.map((broker) => cluster.up(broker)));
    await new SimulatedClient(cluster).createTopic([[1, 2, 3]]);
    await cluster.down(controller);
    await Promise.all(cluster.voters.map((voter) => cluster.up(voter)));
    await cluster.time.sleep(3_000);
    cluster.kill(controller);
    expect(await createTopic(cluster, 'shared')).toBe(ErrorCode.NONE);
    for (const voter of cluster.voters) await cluster.down(voter);
    for (const voter of [controller, other])
      await expect(cluster.upAlone(voter)).rejects.toThrow('whose controllers share a store');
    rebuild(cluster, controller);
    await cluster.upAlone(controller);
    expect(await createTopic(cluster, 'alone')).toBe(ErrorCode.NONE);
    await cluster.time.sleep(3_000);
    expect(cluster.brokers.map((broker) => topicsOf(broker).sort())).toEqual(Array(3).fill(['alone', TOPIC, 'shared']));
  }));

describe('a rebuild from outdated copies', () => {
  /** Resolves to the rebuilt voter, which is stopped and lacks the topic `newer`. */
  async function outdated(cluster: FailoverCluster): Promise<Machine> {
    await leaderOf(cluster);
    const [target] = standbysOf(cluster);
    await cluster.down(target);
    const sources = cluster.brokers.map(({ fs }) => ({ fs: fs.copy(), path: FOLDER }));
    await createTopic(cluster, 'newer');
    await cluster.time.sleep(3_000);
    cluster.quorum.empty();
    const plan = planRebuild({ target: { fs: target.fs, path: FOLDER }, nodeId: target.nodeId, sources, without: [] });
    executeRebuild(plan, { clock: cluster.time.clock, random: cluster.random });
    return target;
  }

  test('does not fill the store beside a newer voter, and can be repeated', () =>
    run({}, async (cluster) => {
      const target = await outdated(cluster);
      await cluster.up(target);
      await cluster.time.sleep(LONG_MS);
      expect(problemsOf(cluster)).toContainEqual(expect.stringContaining('has newer metadata than this node'));
      await cluster.down(target);
      rebuild(cluster, target);
      await cluster.up(target);
      expect(await createTopic(cluster, 'newer')).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
    }));

  test('takes no topic from the brokers if the other voters start later, nor does a second rebuild', () =>
    run({}, async (cluster) => {
      const target = await outdated(cluster);
      const others = cluster.voters.filter((voter) => voter !== target);
      for (const voter of others) cluster.kill(voter);
      await cluster.up(target);
      await cluster.time.sleep(LONG_MS);
      for (const voter of others) await cluster.up(voter);
      await leaderOf(cluster);
      await cluster.time.sleep(LONG_MS);
      for (const broker of cluster.brokers) expect(topicsOf(broker)).toContain('newer');
      await cluster.down(target);
      expect(() => rebuild(cluster, target)).toThrow('contradict each other');
    }));
});

test('the last voter stops before it would resign, if the store has ended with the others', () =>
  run({ isCombined: true }, async (cluster) => {
    const leader = await leaderOf(cluster);
    for (const standby of standbysOf(cluster)) await cluster.down(standby);
    cluster.quorum.isAbsent = true;
    await cluster.down(leader);
    expect(cluster.log.join()).toContain('may still lead partitions');
    expect(cluster.log.join()).not.toContain('is no longer the active controller');
  }));
