/** Describes a container and runs its commands: its ports, files, programs and shell, and the servers that it stands for. Compose and the Docker API are its front ends. */
export { UNKNOWN, type Answer, type Call, type Listener, type Live, type Trace } from './model/calls.ts';
export { mountedBytes, mountedText } from './model/mounts.ts';
export { zooKeeperReply } from './model/replies.ts';
export { namesOfHost, type ContainerSpec, type Mount, type PublishedPort } from './model/spec.ts';
export { hostsIn, refusedLine, shortened, valuesOf } from './model/words.ts';
export {
  mainCommand,
  mainTrace,
  NO_TRACE,
  OTHER_PRODUCER,
  runCommand,
  serverStart,
  traceOf,
} from './programs/commands.ts';
export { ADDRESS_FLAGS, withoutConnection } from './programs/connection.ts';
export { REHEARSAL, runProgram, type Network, type ReachedCluster } from './programs/table.ts';
export { commandConfigs, dataMount, initScriptsOf } from './servers/broker.ts';
export {
  note,
  readCluster,
  readNodes,
  unreadVariables,
  unsetNotes,
  type BrokerNode,
  type Notes,
  type PlannedCluster,
} from './servers/cluster.ts';
export { publishedAs } from './servers/host-listeners.ts';
export { portsIn, readRedpanda, type Redpanda } from './servers/redpanda.ts';
export {
  clusterKey,
  compatibilityOf,
  FIRST_GENERATED_ID,
  httpPortsOf,
  isBroker,
  isConfluentLocal,
  registryConfigsOf,
  roleOf,
  zooKeeperPortOf,
  type Member,
} from './servers/roles.ts';

export const loadInterpreter = () => import('./shell/interpreter.ts');
