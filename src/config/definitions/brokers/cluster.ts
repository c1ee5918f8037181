import { boolean, int, list, long, string } from '../definition.ts';
import { bootstrapServers, quorumVoters } from '../value-checks.ts';

/** The role of a node in the cluster: identity, process roles, controller quorum, metadata log. */
export const clusterConfigs = {
  'node.id': int({
    required: true,
    min: 0,
    supported: true,
    doc: 'The id of this node, unique in the cluster; required when process.roles is set.',
  }),
  'broker.id': int({ default: -1, supported: true, doc: 'The older name of node.id; always shown equal to it.' }),
  'broker.rack': string({
    default: null,
    supported: true,
    doc: 'The rack or zone of this broker, used to spread replicas and to let consumers fetch from the nearest one.',
  }),
  'process.roles': list({
    required: true,
    values: ['broker', 'controller'],
    nonEmpty: true,
    supported: true,
    doc: 'The roles of this process: broker, controller, or both.',
  }),
  'initial.broker.registration.timeout.ms': int({
    default: 60000,
    supported: true,
    doc: 'How long a starting broker tries to register with the controllers before it stops.',
  }),
  'broker.heartbeat.interval.ms': int({
    default: 2000,
    supported: true,
    doc: 'Interval of the heartbeats that a broker sends to the controller.',
  }),
  'broker.session.timeout.ms': int({
    default: 9000,
    supported: true,
    doc: 'The controller fences a broker that sends no heartbeat for this long.',
  }),
  'controlled.shutdown.enable': boolean({
    default: true,
    supported: true,
    doc: 'Move leadership to other brokers before stopping.',
  }),
  'controller.listener.names': list({
    required: true,
    nonEmpty: true,
    supported: true,
    doc: 'Names of the listeners for controllers; brokers connect to the first.',
  }),
  'controller.socket.timeout.ms': int({
    default: 30000,
    supported: true,
    doc: 'Socket timeout of connections between controller and brokers.',
  }),
  'controller.quorum.voters': list({
    default: [],
    verbatim: true,
    check: quorumVoters,
    supported: true,
    doc: 'The static set of controllers, as id@host:port entries.',
  }),
  'controller.quorum.bootstrap.servers': list({
    default: [],
    verbatim: true,
    check: bootstrapServers,
    supported: true,
    doc: 'Addresses, as host:port, at which a node finds the controller quorum.',
  }),
  'controller.quorum.auto.join.enable': boolean({
    default: false,
    doc: 'Let a controller add itself to the voters of the quorum when it starts.',
  }),
  'controller.quorum.append.linger.ms': int({
    default: 25,
    min: 0,
    doc: 'How long the quorum leader collects records into a batch before it writes them.',
  }),
  'controller.quorum.election.timeout.ms': int({
    default: 1000,
    min: 0,
    doc: 'An election starts when the quorum leader cannot be reached for this long.',
  }),
  'controller.quorum.election.backoff.max.ms': int({
    default: 1000,
    min: 0,
    doc: 'Maximum delay between elections without a winner; the delay grows exponentially.',
  }),
  'controller.quorum.fetch.timeout.ms': int({
    default: 2000,
    min: 0,
    doc: 'Time without a successful fetch after which a voter becomes a candidate, and a leader without followers resigns.',
  }),
  'controller.quorum.fetch.max.bytes': int({
    default: 1048576,
    min: 1,
    supported: true,
    doc: 'Maximum number of bytes requested in one fetch of the metadata log; a larger batch is returned whole.',
  }),
  'controller.quorum.fetch.snapshot.max.bytes': int({
    default: 1048576,
    min: 1,
    supported: true,
    doc: 'Maximum number of bytes requested in one fetch of a metadata snapshot.',
  }),
  'controller.quorum.request.timeout.ms': int({
    default: 2000,
    min: 0,
    supported: true,
    doc: 'Timeout of requests within the quorum.',
  }),
  'controller.quorum.retry.backoff.ms': int({
    default: 20,
    min: 0,
    supported: true,
    doc: 'Initial delay before a request within the quorum is retried.',
  }),
  'controller.performance.sample.period.ms': long({
    default: 60000,
    min: 100,
    internal: true,
    doc: 'Interval at which the controller logs how long its events take.',
  }),
  'controller.performance.always.log.threshold.ms': long({
    default: 2000,
    min: 0,
    internal: true,
    doc: 'The controller always logs events slower than this.',
  }),
  'metadata.log.dir': string({
    default: null,
    supported: true,
    doc: 'Directory of the metadata log; by default the first of log.dirs.',
  }),
  'metadata.log.segment.bytes': int({
    default: 1073741824,
    min: 8388608,
    supported: true,
    doc: 'Size at which a segment of the metadata log is closed.',
  }),
  'metadata.log.segment.ms': long({
    default: 604800000,
    supported: true,
    doc: 'Age at which a segment of the metadata log is closed.',
  }),
  'metadata.log.max.record.bytes.between.snapshots': long({
    default: 20971520,
    min: 1,
    supported: true,
    doc: 'Bytes of metadata records after which a snapshot is taken.',
  }),
  'metadata.log.max.snapshot.interval.ms': long({
    default: 3600000,
    min: 0,
    supported: true,
    doc: 'A snapshot is taken when records not yet in one are this old; 0 means only the size counts.',
  }),
  'metadata.max.idle.interval.ms': int({
    default: 500,
    supported: true,
    min: 0,
    doc: 'How often an idle active controller writes a no-op record; 0 disables it.',
  }),
  'metadata.max.retention.bytes': long({
    default: 104857600,
    supported: true,
    doc: 'Size of the metadata log above which a new snapshot deletes the oldest segments before it; -1 means no limit.',
  }),
  'metadata.max.retention.ms': long({
    default: 604800000,
    supported: true,
    doc: 'Age after which a new snapshot deletes the metadata segments before it; -1 means no limit.',
  }),
  'internal.metadata.log.segment.bytes': int({
    default: null,
    internal: true,
    doc: 'For tests: segment size of the metadata log, below the usual minimum.',
  }),
  'internal.metadata.max.batch.size.in.bytes': int({
    default: 8388608,
    internal: true,
    doc: 'For tests: maximum size of a batch in the metadata log.',
  }),
  'internal.metadata.delete.delay.millis': long({
    default: 60000,
    internal: true,
    doc: 'For tests: delay before a metadata file is removed from the disk.',
  }),
  'server.max.startup.time.ms': long({
    default: 9223372036854775807n,
    min: 0,
    internal: true,
    doc: 'For tests: maximum time for the server to start.',
  }),
  'unstable.api.versions.enable': boolean({
    default: false,
    internal: true,
    doc: 'For developers: enable API versions that are not stable yet.',
  }),
  'unstable.feature.versions.enable': boolean({
    default: false,
    internal: true,
    doc: 'For developers: allow feature levels that are not stable yet.',
  }),
};
