import { afterEach } from '@jest/globals';
import { MemoryFileSystem, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { readNodeSettings, startController, type Controller, type Environment } from '../../src/broker/index.ts';
import { startBrokerIn, type RunningBroker } from './broker-in.ts';

const opened: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).reverse()) await close();
});

/** A controller in memory that is stopped at the end of the test. */
export async function controller(
  configs: Readonly<Record<string, string>> = {},
  {
    fs = new MemoryFileSystem(),
    clock = systemClock,
    ...network
  }: Partial<Pick<Environment, 'fs' | 'clock' | 'connect'>> = {},
): Promise<Controller> {
  const given = {
    'process.roles': 'controller',
    'node.id': '100',
    listeners: 'CONTROLLER://127.0.0.1:0',
    'log.dirs': '/data',
    ...configs,
  };
  const { config, controllerListeners } = readNodeSettings(new Map(Object.entries(given)), {
    wildcardHost: 'localhost',
  });
  const environment = { fs, clock, random: systemRandom, logger: silentLogger, ...network };
  const started = await startController(config, controllerListeners, environment);
  opened.push(() => started.close());
  return started;
}

export interface MemberOptions extends Partial<Environment> {
  readonly configs?: Readonly<Record<string, string>>;
}

/** A broker that uses this controller. It is stopped at the end of the test. */
export async function member(
  nodeId: number,
  { port }: Pick<Controller, 'port'>,
  { configs = {}, clock = systemClock, ...environment }: MemberOptions = {},
): Promise<RunningBroker> {
  const started = await startBrokerIn(
    { ...environment, clock },
    {
      'process.roles': 'broker',
      'node.id': String(nodeId),
      'controller.quorum.bootstrap.servers': `127.0.0.1:${port}`,
      'broker.heartbeat.interval.ms': '100',
      'offsets.topic.num.partitions': '3',
      ...configs,
    },
  );
  // The test may have stopped the controller already.
  opened.push(() => started.broker.close({ handsOver: false }));
  return started;
}
