/** A controller fences a broker whose process has ended, long before its session expires. */
import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from '../../src/base/index.ts';
import { BrokerWatch } from '../../src/broker/broker-watch.ts';
import { BrokerConfig, standaloneProperties } from '../../src/config/index.ts';
import type { ControllerRequests, MetadataImage } from '../../src/metadata/index.ts';
import { connectTcp, type Connect } from '../../src/adapters/network/index.ts';
import { ConnectionContext } from '../../src/server/connections/connection-context.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

test('a broker that ends without a word is fenced, and its next process registers', async () => {
  let isProbed = false;
  const connect: Connect = (to, events) => connectTcp(to, events).then((link) => ((isProbed = true), link));
  const active = await controller({ 'broker.session.timeout.ms': '3600000' }, { connect });
  const { broker } = await member(1, active, { configs: { 'controlled.shutdown.enable': 'false' } });
  await until(() => isProbed, 'the probe of the controller');
  await broker.close();
  await until(() => active.image().brokers.get(1)?.fenced === true, 'the fencing');
  await member(1, active);
  expect(active.image().brokers.get(1)?.fenced).toBe(false);
});

describe('the watch', () => {
  type Port = 'open' | 'ECONNREFUSED' | 'EHOSTUNREACH' | 'silent';

  function watching(first: Readonly<Record<string, Port>>, configs: Readonly<Record<string, string>> = {}) {
    const ports = { ...first };
    const clock = new SimulatedClock();
    const connect: Connect = async ({ host }) => {
      if (ports[host] === 'silent') await new Promise(() => {});
      if (ports[host] !== 'open') throw Object.assign(new Error(), { code: ports[host] });
      return { write: () => {}, close: () => {} };
    };
    const { config } = BrokerConfig.from(new Map([...standaloneProperties, ...Object.entries(configs)]));
    const watch = new BrokerWatch({ nodeId: 100, config, connect, clock });
    const reports: unknown[] = [];
    const leader = { request: async (_, request) => reports.push(request) } as ControllerRequests;
    const register = (epoch: number, fenced = false): void => {
      const endpoints = Object.keys(ports).map((host) => ({ listener: host, host, port: 9092 }));
      watch.update({ brokers: new Map([[1, { id: 1, epoch, fenced, endpoints }]]) } as unknown as MetadataImage);
    };
    const heartbeat = (): ConnectionContext => {
      const connection = new ConnectionContext({ id: 1, listener: 'CONTROLLER', clientAddress: '' });
      watch.heartbeat(1, connection);
      return connection;
    };
    const pass = async (steps = 20): Promise<void> => {
      for (let step = 0; step < steps; step++) {
        await new Promise(setImmediate);
        clock.advance(250);
      }
    };
    register(7);
    return { ports, reports, register, heartbeat, pass, watch, lead: () => watch.lead(leader) };
  }

  const REPORT = { brokerId: 1, brokerEpoch: 7 };

  test.each<[string, Port, Port, boolean, number]>([
    ['fences after a closed connection and a refused port', 'open', 'ECONNREFUSED', true, 1],
    ['waits while the connection is open', 'open', 'ECONNREFUSED', false, 0],
    ['waits while the port is open', 'open', 'open', true, 0],
    ['waits while the port is silent', 'open', 'silent', true, 0],
    ['waits while there is no route', 'open', 'EHOSTUNREACH', true, 0],
    ['ignores a port that has always refused', 'ECONNREFUSED', 'ECONNREFUSED', true, 0],
  ])('%s', async (_, before, after, closes, count) => {
    const { ports, reports, heartbeat, pass, lead } = watching({ kafka: before });
    lead();
    const connection = heartbeat();
    await pass();
    ports['kafka'] = after;
    if (closes) connection.closed();
    await pass();
    expect(reports).toEqual(Array(count).fill(REPORT));
  });

  test.each([
    ['false', [REPORT]],
    ['true', []],
  ])('a new leader checks the ports that it has found open as a standby; ottla.strict=%s', async (strict, expected) => {
    const { ports, reports, pass, lead } = watching(
      { localhost: 'open', outside: 'ECONNREFUSED', kafka: 'open' },
      { 'ottla.strict': strict },
    );
    await pass();
    ports['kafka'] = 'ECONNREFUSED';
    await pass();
    expect(reports).toEqual([]);
    lead();
    await pass();
    expect(reports).toEqual(expected);
  });

  test("a port that is also this node's own says nothing about the broker", async () => {
    const { ports, reports, pass, watch, lead } = watching({ kafka: 'ECONNREFUSED', localhost: 'open' });
    const broker = (id: number, hosts: readonly string[]) =>
      [
        id,
        { id, epoch: 8, fenced: false, endpoints: hosts.map((host) => ({ listener: host, host, port: 9092 })) },
      ] as const;
    const brokers = new Map([broker(1, ['kafka', 'localhost']), broker(100, ['localhost'])]);
    watch.update({ brokers } as unknown as MetadataImage);
    lead();
    await pass();
    Object.assign(ports, { kafka: 'open', localhost: 'ECONNREFUSED' });
    await pass();
    expect(reports).toEqual([]);
    ports['kafka'] = 'ECONNREFUSED';
    await pass();
    expect(reports).toEqual([{ brokerId: 1, brokerEpoch: 8 }]);
  });

  test('only the connection of the latest heartbeat counts', async () => {
    const { ports, reports, heartbeat, pass, lead } = watching({ kafka: 'open' });
    lead();
    const earlier = heartbeat();
    heartbeat();
    await pass();
    ports['kafka'] = 'ECONNREFUSED';
    earlier.closed();
    await pass();
    expect(reports).toEqual([]);
  });

  describe('of two brokers', () => {
    async function watchingBoth() {
      const all = watching({ kafka1: 'open', kafka2: 'open' });
      const list = (...fencedIds: number[]): void => {
        const brokers = [1, 2].map((id) => {
          const endpoints = [{ listener: 'BROKER', host: `kafka${id}`, port: 9092 }];
          return [id, { id, epoch: 8, fenced: fencedIds.includes(id), endpoints }] as const;
        });
        all.watch.update({ brokers: new Map(brokers) } as unknown as MetadataImage);
      };
      list();
      all.lead();
      await all.pass();
      return { ...all, list };
    }

    test('fences none if both ports refuse connections, as behind a proxy that restarts', async () => {
      const { ports, reports, pass } = await watchingBoth();
      Object.assign(ports, { kafka1: 'ECONNREFUSED', kafka2: 'ECONNREFUSED' });
      await pass();
      expect(reports).toEqual([]);
    });

    test('fences the second only when the first has returned', async () => {
      const { ports, reports, pass, list } = await watchingBoth();
      ports['kafka1'] = 'ECONNREFUSED';
      await pass(4);
      list(1);
      Object.assign(ports, { kafka1: 'open', kafka2: 'ECONNREFUSED' });
      await pass();
      expect(reports).toMatchObject([{ brokerId: 1 }]);
      list();
      await pass(4);
      expect(reports).toMatchObject([{ brokerId: 1 }, { brokerId: 2 }]);
    });
  });

  test('a broker that returns after its fencing is fenced early again, and so is its next process', async () => {
    const { ports, reports, register, heartbeat, pass, lead } = watching({ kafka: 'open' });
    lead();
    for (const epoch of [7, 7, 8]) {
      ports['kafka'] = 'open';
      register(epoch);
      const connection = heartbeat();
      await pass();
      ports['kafka'] = 'ECONNREFUSED';
      connection.closed();
      await pass();
      register(epoch, true);
    }
    expect(reports).toEqual([REPORT, REPORT, { brokerId: 1, brokerEpoch: 8 }]);
  });
});
