import { describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../../wire/index.ts';
import { assigned, Controller, directoryOfBroker } from './controller-fixture.ts';

const SESSION_MS = 9_000;

/** Advances the clock while these brokers send heartbeats. */
function pass(controller: Controller, ms: number, alive: readonly number[]): void {
  for (let passed = 0; passed < ms; passed += 2_000) {
    for (const id of alive) controller.heartbeat(id, 'in');
    controller.wait(Math.min(2_000, ms - passed));
  }
}

const isFenced = (controller: Controller, id: number): boolean | undefined => controller.image.brokers.get(id)?.fenced;

describe('a broker that stops sending heartbeats', () => {
  test('is fenced after its session timeout, and others lead its partitions', () => {
    const controller = new Controller({}, [1, 2, 3]);
    controller.create({ name: 'orders', assignments: assigned([1, 2, 3], [2, 1, 3]) });
    pass(controller, SESSION_MS - 500, [2, 3]);
    expect(isFenced(controller, 1)).toBe(false);
    pass(controller, 2_000, [2, 3]);
    expect([1, 2, 3].map((id) => isFenced(controller, id))).toEqual([true, false, false]);
    expect(controller.partition('orders', 0)).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 1 });
    expect(controller.partition('orders', 1)).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 0 });
  });

  test('is unfenced by its next heartbeat under the same epoch, and its session begins again', () => {
    const controller = new Controller({}, [1, 2]);
    const epoch = controller.image.brokers.get(1)?.epoch;
    pass(controller, 2 * SESSION_MS, [2]);
    controller.heartbeat(1, 'in');
    expect(controller.image.brokers.get(1)).toMatchObject({ fenced: false, epoch });
    pass(controller, 2 * SESSION_MS, [2]);
    expect(isFenced(controller, 1)).toBe(true);
  });

  test('stays unfenced if the controller itself was suspended', () => {
    const controller = new Controller({}, [1, 2]);
    controller.wait(1_000);
    controller.elapsedMs += 60_000;
    controller.wait(1_000);
    controller.heartbeat(1, 'in');
    controller.heartbeat(2, 'in');
    controller.wait(5_000);
    expect([1, 2].map((id) => isFenced(controller, id))).toEqual([false, false]);
  });
});

describe('a registration', () => {
  test('with the id of a broker that is alive is refused until its session ends', () => {
    const controller = new Controller({}, [1, 2]);
    const other = { incarnationId: 'another-incarnation-AA' };
    expect(controller.registration(1, other).errorCode).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
    pass(controller, SESSION_MS + 2_000, [2]);
    expect(controller.registration(1, other).errorCode).toBe(ErrorCode.NONE);
  });

  test('of the same process again keeps its epoch and state', () => {
    const controller = new Controller({}, [1]);
    const before = controller.image.brokers.get(1);
    expect(controller.registration(1, { rack: 'b' })).toMatchObject({ brokerEpoch: before?.epoch });
    expect(controller.image.brokers.get(1)).toEqual({ ...before, rack: 'b' });
  });

  test('needs log directories with valid ids that no other broker has', () => {
    const controller = new Controller({}, [1]);
    const codeFor = (...logDirs: string[]) => controller.registration(2, { logDirs }).errorCode;
    expect(codeFor()).toBe(ErrorCode.INVALID_REGISTRATION);
    expect(codeFor('AAAAAAAAAAAAAAAAAAAAAQ')).toBe(ErrorCode.INVALID_REGISTRATION);
    expect(codeFor(directoryOfBroker(2), directoryOfBroker(2))).toBe(ErrorCode.INVALID_REGISTRATION);
    expect(codeFor(directoryOfBroker(1))).toBe(ErrorCode.INVALID_REGISTRATION);
    expect(codeFor(directoryOfBroker(2))).toBe(ErrorCode.NONE);
  });

  test('needs support for each finalized feature of the cluster', () => {
    const controller = new Controller({}, [1]);
    const codeFor = (...features: [name: string, min: number, max: number][]) =>
      controller.registration(2, {
        features: features.map(([name, min, max]) => ({ name, minSupportedVersion: min, maxSupportedVersion: max })),
      }).errorCode;
    const others: [string, number, number][] = [
      ['transaction.version', 0, 2],
      ['group.version', 0, 1],
      ['eligible.leader.replicas.version', 0, 1],
      ['share.version', 0, 2],
      ['streams.version', 0, 1],
    ];
    expect(codeFor(...others)).toBe(ErrorCode.INVALID_REGISTRATION);
    expect(codeFor(['metadata.version', 7, 29], ...others)).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(codeFor(['metadata.version', 7, 33], ...others.slice(1))).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(codeFor(['metadata.version', 7, 33], ['share.version', 1, 1], ...others)).toBe(
      ErrorCode.UNSUPPORTED_VERSION,
    );
    expect(codeFor(['metadata.version', 7, 33], ...others)).toBe(ErrorCode.NONE);
  });
});

describe('a controlled shutdown', () => {
  test('is granted when all active brokers have applied the new leaders', () => {
    const controller = new Controller({}, [1, 2, 3]);
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    const shutDown = () => controller.beat(1, 'shut down');
    expect(shutDown()).toMatchObject({ shouldShutDown: false, isFenced: false });
    expect(controller.partition('orders')).toMatchObject({ leader: 2, isr: [2] });
    controller.heartbeat(2, 'in');
    expect(shutDown()).toMatchObject({ shouldShutDown: false });
    controller.heartbeat(3, 'in');
    expect(shutDown()).toMatchObject({ shouldShutDown: true, isFenced: true });
    expect(controller.registration(1, { incarnationId: 'another-incarnation-AA' }).errorCode).toBe(ErrorCode.NONE);
  });

  test('is granted at once to a broker that leads nothing', () => {
    expect(new Controller({}, [1, 2]).beat(2, 'shut down')).toMatchObject({ shouldShutDown: true, isFenced: true });
  });
});

describe('periodically, the controller', () => {
  test('returns partitions to their preferred leaders', () => {
    const controller = new Controller({ 'leader.imbalance.check.interval.seconds': '60' }, [1, 2]);
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    controller.heartbeat(1, 'fence');
    controller.heartbeat(1, 'in');
    controller.setIsr('orders', 0, [2, 1]);
    expect(controller.partition('orders').leader).toBe(2);
    pass(controller, 62_000, [1, 2]);
    expect(controller.partition('orders').leader).toBe(1);
  });

  test('elects a replica out of sync if the topic allows unclean elections', () => {
    const controller = new Controller({ 'unclean.leader.election.interval.ms': '5000' }, [1, 2]);
    controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    controller.heartbeat(2, 'fence');
    controller.heartbeat(2, 'in');
    controller.heartbeat(1, 'fence');
    expect(controller.partition('orders').leader).toBe(-1);
    controller.alter(2, 'orders', 'unclean.leader.election.enable', 0, 'true');
    pass(controller, 6_000, [2]);
    expect(controller.partition('orders')).toMatchObject({ leader: 2, isr: [2], leaderRecoveryState: 1 });
  });

  test('writes a no-op record when it is idle, so that lagging brokers can be detected', () => {
    const controller = new Controller({}, [1, 2]);
    const before = controller.log.length;
    controller.wait(2_000);
    expect(controller.log.slice(before).map(({ type }) => type)).toEqual(Array(4).fill('NoOpRecord'));
  });
});
