/** Incidents of a controller and two brokers. */
import { equal } from 'node:assert/strict';
import { join } from 'node:path';
import { batchOf, produceTo } from '../../../test/support/requests.ts';
import { eventually } from '../../../test/support/until.ts';
import { CreateTopics } from '../../../src/wire/messages/index.ts';
import { freePort } from '../../support/brokers.ts';
import type { Incident } from './alerts.ts';
import { Node } from './node.ts';

export async function startCluster(folder: string): Promise<{ metricsPorts: number[]; incidents: Incident[] }> {
  const controllerPort = await freePort();
  const common = (id: number) => ({
    'node.id': id,
    'log.dirs': join(folder, `node-${id}`),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `9@127.0.0.1:${controllerPort}`,
    // A frozen broker leaves the ISR long before its session ends.
    'broker.session.timeout.ms': 60_000,
    'broker.heartbeat.interval.ms': 500,
    'replica.lag.time.max.ms': 3_000,
  });
  const controller = new Node(controllerPort, {
    ...common(9),
    'process.roles': 'controller',
    listeners: `CONTROLLER://127.0.0.1:${controllerPort}`,
  });
  const metricsPorts: number[] = [];
  const broker = async (id: number): Promise<Node> => {
    const port = await freePort();
    metricsPorts.push(await freePort());
    return new Node(port, {
      ...common(id),
      'process.roles': 'broker',
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      'ottla.metrics.listener': `127.0.0.1:${metricsPorts.at(-1)}`,
      'ottla.metrics.kafka.names': 'true',
    });
  };
  const first = await broker(1);
  const second = await broker(2);
  await Promise.all([controller, first, second].map((node) => node.start()));
  await createTopic(first, 'strict', [1, 2], { 'min.insync.replicas': '2' });
  await createTopic(first, 'risky', [1, 2], { 'unclean.leader.election.enable': 'true' });
  await createTopic(first, 'on-second', [2]);

  const incidents: Incident[] = [
    {
      what: 'a follower freezes',
      alerts: ['OttlaTargetDown', 'OttlaSlowFollower', 'OttlaUnderReplicated', 'OttlaUnderMinIsr'],
      cause: () => second.signal('SIGSTOP'),
      keepUp: () => first.with((wire) => produceTo(wire, 'strict', batchOf(['one']), { acks: 1 })),
      mend: () => second.signal('SIGCONT'),
    },
    {
      what: 'the controller dies',
      alerts: ['OttlaNoController', 'OttlaBrokerUnhealthy'],
      cause: () => controller.stop('SIGKILL'),
      mend: () => controller.start(),
    },
    {
      what: 'a broker stops',
      alerts: ['OttlaBrokerFenced', 'OttlaOfflinePartitions'],
      cause: () => second.stop(),
      mend: () => second.start(),
    },
    {
      what: 'only a replica outside the ISR returns',
      alerts: ['OttlaUncleanElection'],
      async cause() {
        await second.stop();
        await first.stop();
        await second.start();
      },
      mend: () => first.start(),
    },
  ];
  return { metricsPorts, incidents };
}

function createTopic(node: Node, name: string, brokerIds: number[], configs: Record<string, string> = {}) {
  const topic = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
  };
  return eventually(async () => {
    const { topics } = await node.with((wire) => wire.request(CreateTopics, 7, { topics: [topic] }));
    equal(topics[0]?.errorCode, 0);
  });
}
