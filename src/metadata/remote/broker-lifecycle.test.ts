import { describe, expect, test } from '@jest/globals';
import { RecordingLogger, SeededRandom, SimulatedClock } from '../../base/index.ts';
import { NodeUnavailableError } from '../../adapters/network/index.ts';
import { ErrorCode, type Infer, type Message, type MessagePair } from '../../wire/index.ts';
import type { Broker } from '../brokers.ts';
import { emptyImage } from '../image.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';
import { lacksDirectories } from './remote-cluster.ts';

const HEARTBEAT = { throttleTimeMs: 0, errorCode: 0, isCaughtUp: true, isFenced: true, shouldShutDown: false };

/** A controller whose responses the test chooses, and a broker that is connected to it. */
function cluster(options: { previousBrokerEpoch?: number } = {}) {
  const clock = new SimulatedClock();
  const logger = new RecordingLogger();
  const controller = {
    registration: { throttleTimeMs: 0, errorCode: 0 as number, brokerEpoch: 7 },
    heartbeat: HEARTBEAT,
    isUp: true,
    requests: [] as Record<string, unknown>[],
    unreported: [] as string[],
  };
  const channel = {
    async send<Q extends Message, P extends Message>(api: MessagePair<Q, P>, body: unknown): Promise<Infer<P>> {
      controller.requests.push({ api: api.request.name, ...(body as object) });
      if (!controller.isUp) throw new NodeUnavailableError('timed out', 'nobody answers');
      const isRegistration = api.request.name === 'BrokerRegistrationRequest';
      return (isRegistration ? controller.registration : controller.heartbeat) as Infer<P>;
    },
  };
  const lifecycle = new BrokerLifecycle({
    nodeId: 2,
    clusterId: 'EQwzzqGbRfymgv3BSpszpw',
    endpoints: [{ listener: 'PLAINTEXT', host: 'b', port: 9092, securityProtocol: 0 }],
    rack: 'r',
    logDirectoryIds: ['tzM7AAGGBF9n1V_pcJNrlA'],
    cordonedDirectoryIds: [],
    previousBrokerEpoch: options.previousBrokerEpoch,
    heartbeatIntervalMs: 2_000,
    registrationTimeoutMs: 60_000,
    directoryFailureTimeoutMs: 30_000,
    onUnreported: (error) => controller.unreported.push(error.message),
    channel,
    registrationChannel: channel,
    controllerProblem: () => undefined,
    metadataOffset: () => 6,
    features: () =>
      new Map([
        ['metadata.version', 33],
        ['share.version', 3],
      ]),
    clock,
    random: new SeededRandom(1),
    logger,
  });
  const pass = async (ms: number): Promise<void> => {
    await settled();
    clock.advance(ms);
    await settled();
  };
  return { lifecycle, controller, pass, logger };
}

const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
};

async function running(options?: { previousBrokerEpoch?: number }) {
  const world = cluster(options);
  const joined = world.lifecycle.join();
  await world.pass(0);
  await joined;
  const served = world.lifecycle.serve();
  world.controller.heartbeat = { ...HEARTBEAT, isFenced: false };
  await world.pass(0);
  await served;
  world.controller.requests.length = 0;
  return world;
}

describe('a broker that joins a cluster', () => {
  test('registers, stays fenced while it opens its logs, then is unfenced', async () => {
    const { lifecycle, controller, pass } = cluster({ previousBrokerEpoch: 5 });
    const joined = lifecycle.join();
    await pass(0);
    await joined;
    expect(controller.requests).toMatchObject([
      { api: 'BrokerRegistrationRequest', brokerId: 2, previousBrokerEpoch: 5, rack: 'r' },
      {
        api: 'BrokerHeartbeatRequest',
        brokerEpoch: 7,
        currentMetadataOffset: 6,
        wantFence: true,
        cordonedLogDirs: null,
      },
    ]);
    const served = lifecycle.serve();
    controller.heartbeat = { ...HEARTBEAT, isFenced: false };
    await pass(0);
    await served;
    expect(controller.requests.at(-1)).toMatchObject({ wantFence: false, cordonedLogDirs: [] });
  });

  test('supports every feature that a new cluster of Apache Kafka has', async () => {
    const { lifecycle, controller, pass } = cluster();
    void lifecycle.join();
    await pass(0);
    const { features } = controller.requests[0] as { features: { name: string; maxSupportedVersion: number }[] };
    expect(Object.fromEntries(features.map(({ name, maxSupportedVersion: max }) => [name, max]))).toEqual({
      'metadata.version': 33,
      'kraft.version': 1,
      'transaction.version': 2,
      'group.version': 1,
      'eligible.leader.replicas.version': 1,
      'share.version': 2,
      'streams.version': 1,
    });
  });

  test('tries again while the session of its previous process lasts', async () => {
    const { lifecycle, controller, pass, logger } = cluster();
    controller.registration = {
      throttleTimeMs: 0,
      errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION,
      brokerEpoch: -1,
    };
    const joined = lifecycle.join();
    await pass(0);
    await pass(2_000);
    await pass(2_000);
    expect(controller.requests).toHaveLength(3);
    controller.registration = { throttleTimeMs: 0, errorCode: 0, brokerEpoch: 9 };
    await pass(2_000);
    await pass(0);
    await joined;
    expect(lifecycle.epoch).toBe(9);
    expect(logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  });

  test.each([
    ['another cluster', ErrorCode.INCONSISTENT_CLUSTER_ID, /belong to another cluster/],
    [
      'a cluster with later features',
      ErrorCode.UNSUPPORTED_VERSION,
      /not support \(share.version 3\): lower them with kafka-features/,
    ],
    ['a copied log directory', ErrorCode.INVALID_REGISTRATION, /is a copy/],
  ])('gives up after a minute for %s, with the reason in the error', async (_, errorCode, reason) => {
    const { lifecycle, controller, pass } = cluster();
    controller.registration = { throttleTimeMs: 0, errorCode, brokerEpoch: -1 };
    const joined = expect(lifecycle.join()).rejects.toThrow(reason);
    await pass(0);
    await pass(60_000);
    await joined;
    const before = controller.requests.length;
    await pass(60_000);
    expect(controller.requests).toHaveLength(before);
  });
});

describe('a running broker', () => {
  test('sends the next heartbeat one interval after the response', async () => {
    const { controller, pass } = await running();
    await pass(1_999);
    expect(controller.requests).toHaveLength(0);
    await pass(1);
    expect(controller.requests).toHaveLength(1);
  });

  test('keeps sending heartbeats when no controller responds', async () => {
    const { controller, pass } = await running();
    controller.isUp = false;
    await pass(2_000);
    await pass(2_000);
    controller.isUp = true;
    await pass(2_000);
    expect(controller.requests).toHaveLength(3);
  });

  test('reports a failed log directory at once, and with every later heartbeat', async () => {
    const { lifecycle, controller, pass } = await running();
    lifecycle.directoryFailed('tzM7AAGGBF9n1V_pcJNrlA');
    await pass(0);
    await pass(2_000);
    expect(controller.requests).toMatchObject([
      { offlineLogDirs: ['tzM7AAGGBF9n1V_pcJNrlA'] },
      { offlineLogDirs: ['tzM7AAGGBF9n1V_pcJNrlA'] },
    ]);
  });

  test('stops if it cannot report a failed log directory within log.dir.failure.timeout.ms', async () => {
    const { lifecycle, controller, pass } = await running();
    lifecycle.directoryFailed('tzM7AAGGBF9n1V_pcJNrlA');
    await pass(0);
    controller.isUp = false;
    lifecycle.directoryFailed('SZwzzqGbRfymgv3BSpszpw');
    await pass(29_999);
    expect(controller.unreported).toEqual([]);
    await pass(1);
    expect(controller.unreported).toEqual([expect.stringContaining('log.dir.failure.timeout.ms')]);
  });

  test('is not stopped by a failed log directory after it has left the cluster', async () => {
    const { lifecycle, controller, pass } = await running();
    lifecycle.close();
    lifecycle.directoryFailed('tzM7AAGGBF9n1V_pcJNrlA');
    await pass(30_000);
    expect(controller.unreported).toEqual([]);
  });

  test('registers again after an upgrade of metadata.version, because its registration lacks the log directories', async () => {
    const { lifecycle, controller, pass } = await running();
    lifecycle.registerAgain();
    await pass(0);
    await pass(0);
    const ofBroker = { brokerId: 2, incarnationId: expect.any(String), logDirs: ['tzM7AAGGBF9n1V_pcJNrlA'] };
    expect(controller.requests).toMatchObject([ofBroker, { api: 'BrokerHeartbeatRequest', brokerEpoch: 7 }]);
    const image = (level: number, directories: readonly string[]) => ({
      ...emptyImage('c'),
      features: new Map([['metadata.version', level]]),
      brokers: new Map([[2, { directories } as Broker]]),
    });
    expect(lacksDirectories(image(17, []), 2)).toBe(true);
    expect(lacksDirectories(image(16, []), 2)).toBe(false);
    expect(lacksDirectories(image(17, ['tzM7AAGGBF9n1V_pcJNrlA']), 2)).toBe(false);
    expect(lacksDirectories(image(17, []), 3)).toBe(false);
  });

  test('leaves when the controller has moved its leaders away', async () => {
    const { lifecycle, controller, pass } = await running();
    let hasLeft = false;
    void lifecycle.leave().then(() => (hasLeft = true));
    await pass(0);
    expect(controller.requests).toMatchObject([{ wantShutDown: true, wantFence: false }]);
    await pass(50);
    expect([controller.requests.length, hasLeft]).toEqual([2, false]);
    controller.heartbeat = { ...HEARTBEAT, shouldShutDown: true };
    await pass(100);
    expect(hasLeft).toBe(true);
    await pass(10_000);
    expect(controller.requests).toHaveLength(3);
  });
});
