/** The operations of the control API that need `--brokers`. */
import * as v from 'valibot';
import type { ClusterBroker, ClusterController, TestCluster } from '../api/index.ts';
import { UnknownIdError, type Subject } from './ids.ts';
import { operation, type Operation, type Operations } from './operation.ts';
import { about, boolean, duration, listOf, named, object, text, whole, type ObjectOf } from '../../input/index.ts';

const brokerProperties = { nodeId: whole, address: text, state: v.picklist(['running', 'paused', 'stopped']) };
const controllerProperties = { nodeId: whole, state: brokerProperties.state, isActive: boolean };
const node = named('ClusterNode', v.union([whole, v.picklist(['controller', 'store'])]));
const side = v.union([node, listOf(node)]);

const described = ({ nodeId, address, state }: ClusterBroker): ObjectOf<typeof brokerProperties> => ({
  nodeId,
  address,
  state,
});

function clusterOf(subject: Subject): TestCluster {
  if (!('brokers' in subject)) throw new Error('this operation needs a cluster: start the command with --brokers');
  return subject as TestCluster;
}

const onBroker = (method: 'kill' | 'stop' | 'restart' | 'pause' | 'resume', does: string): Operation =>
  operation({
    does,
    needs: { nodeId: whole },
    gives: brokerProperties,
    run: async (subject, { nodeId }) => {
      const broker = clusterOf(subject).brokers.find((each) => each.nodeId === nodeId);
      if (broker === undefined) throw new UnknownIdError(`no broker has the node id ${nodeId}`);
      await broker[method]();
      return described(broker);
    },
  });

const describedController = ({
  nodeId,
  state,
  isActive,
}: ClusterController): ObjectOf<typeof controllerProperties> => ({ nodeId, state, isActive });

const onController = (method: 'kill' | 'stop' | 'restart' | 'pause' | 'resume', does: string): Operation =>
  operation({
    does,
    needs: { nodeId: whole },
    gives: controllerProperties,
    run: async (subject, { nodeId }) => {
      const controller = clusterOf(subject).controllers.find((each) => each.nodeId === nodeId);
      if (controller === undefined) throw new UnknownIdError(`no controller has the node id ${nodeId}`);
      await controller[method]();
      return describedController(controller);
    },
  });

export const clusterOperations: Operations = {
  brokers: operation({
    does: 'Lists the brokers of a cluster',
    gives: { brokers: listOf(named('ClusterBroker', object(brokerProperties))) },
    run: (subject) => ({ brokers: clusterOf(subject).brokers.map(described) }),
  }),
  leader: operation({
    does: 'Waits until a partition has a running leader, and returns it',
    needs: { topic: text },
    takes: { partition: whole, timeout: duration },
    gives: brokerProperties,
    run: async (subject, { topic, partition, ...options }) =>
      described(await clusterOf(subject).leader(topic, partition, options)),
  }),
  waitForReplicas: operation({
    does: 'Waits until all replicas of a topic are in sync; by default, of all topics',
    takes: { topic: text, timeout: duration },
    run: (subject, { topic, ...options }) => clusterOf(subject).waitForReplicas(topic, options),
  }),
  'broker/kill': onBroker('kill', 'Ends a broker at once, like kill -9'),
  'broker/stop': onBroker('stop', 'Stops a broker after others have taken over its partitions'),
  'broker/restart': onBroker('restart', 'Starts a broker with its data, and stops it first if it runs'),
  'broker/pause': onBroker('pause', 'Suspends a broker with open connections, like kill -STOP'),
  'broker/resume': onBroker('resume', 'Lets a paused broker continue'),
  controllers: operation({
    does: 'Lists the controllers of a cluster',
    gives: { controllers: listOf(named('ClusterController', object(controllerProperties))) },
    run: (subject) => ({ controllers: clusterOf(subject).controllers.map(describedController) }),
  }),
  activeController: operation({
    does: 'Waits until a controller leads, and returns it',
    takes: { timeout: duration },
    run: async (subject, options) => describedController(await clusterOf(subject).activeController(options)),
    gives: controllerProperties,
  }),
  'controller/kill': onController('kill', 'Ends a controller at once, like kill -9'),
  'controller/stop': onController('stop', 'Stops a controller, and lets another one take over'),
  'controller/restart': onController('restart', 'Starts a controller with its data, and stops it first if it runs'),
  'controller/pause': onController('pause', 'Suspends a controller with open connections, like kill -STOP'),
  'controller/resume': onController('resume', 'Lets a paused controller continue'),
  cut: operation({
    does: 'Stops the traffic between nodes; clients still reach every broker',
    needs: { nodes: side },
    takes: { from: about('By default, all other nodes and the store', side) },
    run: (subject, { nodes, from }) => clusterOf(subject).cut(nodes, from),
  }),
  heal: operation({ does: 'Ends all cuts', run: (subject) => clusterOf(subject).heal() }),
};
