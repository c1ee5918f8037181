/** kafka-metadata-quorum (Kafka's MetadataQuorumCommand). */
import { addressText, ZERO_UUID } from '../../../base/index.ts';
import {
  addVoter,
  describeCluster,
  describeQuorum,
  removeVoter,
  unregisterController,
  type QuorumDescription,
} from '../../../client/index.ts';
import { readMetaFields } from '../../../storage/index.ts';
import { connectToNodes, NODE_FLAGS } from '../connecting.ts';
import { fail } from '../failures.ts';
import { table, type Column } from '../java/table.ts';
import { parseUuid } from '../java/text.ts';
import { scriptWithCommands, type Command } from '../script.ts';
import { controllerEndpoints, readNodeConfig } from '../storage/node-config.ts';

type Replica = QuorumDescription['observers'][number];
type Endpoint = QuorumDescription['nodes'][number]['listeners'][number];

const DRY_RUN = { 'dry-run': 'only prints the change' };

const describe: Command = {
  purpose: 'Prints the state of the quorum.',
  flags: {
    status: 'the leader, the voters and the observers',
    replication: 'the progress of each node',
    'human-readable': 'with --replication: ages instead of timestamps',
  },
  async run(options, session) {
    const view = options.exactlyOne('status', 'replication');
    options.needs('human-readable', 'replication');
    const client = await connectToNodes(options, session);
    const quorum = await describeQuorum(client);
    if (view === 'status') session.printAll(statusLines((await describeCluster(client)).clusterId, quorum));
    else session.printAll(replicationLines(quorum, options.has('human-readable') ? session.clock.now() : undefined));
  },
};

const addController: Command = {
  purpose: 'Makes a controller a voter. --command-config is the server.properties of that controller.',
  flags: DRY_RUN,
  async run(options, session) {
    const config = readNodeConfig(session, options.required('command-config'));
    const [voterId, directory, listeners] = [
      config.get('node.id'),
      config.get('metadata.log.dir'),
      controllerEndpoints(config),
    ];
    const voterDirectoryId =
      readMetaFields(session.fs, directory)?.get('directory.id') ??
      fail(`${directory} has no directory id: format it with kafka-storage`);
    const client = await connectToNodes(options, session);
    if (!options.has('dry-run')) await addVoter(client, { voterId, voterDirectoryId, listeners });
    const done = options.has('dry-run') ? 'DRY RUN of adding' : 'Added';
    session.print(
      `${done} controller ${voterId} with directory id ${voterDirectoryId} and endpoints: ${listeners.map(endpointText).join(', ')}`,
    );
  },
};

const removeController: Command = {
  purpose: 'Removes a voter.',
  flags: {
    'controller-id <id>': 'required',
    'controller-directory-id <id>': 'as describe prints it; required',
    unregister: 'also removes the registration of the controller',
    ...DRY_RUN,
  },
  aliases: { i: 'controller-id', d: 'controller-directory-id' },
  async run(options, session) {
    const voterId = options.integer('controller-id') ?? options.missing('controller-id');
    if (voterId < 0) fail(`--controller-id ${voterId} is negative`);
    const voterDirectoryId = parseUuid(options.required('controller-directory-id'));
    const client = await connectToNodes(options, session);
    if (!options.has('dry-run')) await removeVoter(client, { voterId, voterDirectoryId });
    const done = options.has('dry-run') ? 'DRY RUN of removing' : 'Removed';
    session.print(`${done} KRaft controller ${voterId} with directory id ${voterDirectoryId}`);
    if (!options.has('unregister')) return;
    if (!options.has('dry-run')) await unregisterController(client, voterId);
    session.print(
      `${options.has('dry-run') ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${voterId}`,
    );
  },
};

export const kafkaMetadataQuorum = scriptWithCommands(
  { purpose: 'Describes and changes the quorum of the controllers.', flags: NODE_FLAGS },
  { describe, 'add-controller': addController, 'remove-controller': removeController },
);

const endpointText = ({ name, host, port }: Endpoint): string => `${name}://${addressText({ host, port })}`;

const leaderOf = ({ currentVoters, leaderId }: QuorumDescription): Replica =>
  currentVoters.find(({ replicaId }) => replicaId === leaderId) ?? fail(`The leader ${leaderId} is not a voter`);

function statusLines(clusterId: string, quorum: QuorumDescription): string[] {
  const leader = leaderOf(quorum);
  const slowest = quorum.currentVoters.reduce((last, each) => (each.logEndOffset < last.logEndOffset ? each : last));
  const [ahead, behind] = [leader.lastCaughtUpTimestamp, slowest.lastCaughtUpTimestamp];
  const listed = (replicas: readonly Replica[]): string =>
    `[${replicas.map((each) => replicaText(each, quorum)).join(', ')}]`;
  return Object.entries({
    ClusterId: clusterId,
    LeaderId: quorum.leaderId,
    LeaderEpoch: quorum.leaderEpoch,
    HighWatermark: quorum.highWatermark,
    MaxFollowerLag: leader.logEndOffset - slowest.logEndOffset,
    MaxFollowerLagTimeMs: slowest !== leader && Math.min(ahead, behind) < 0 ? -1 : ahead - behind,
    CurrentVoters: listed(quorum.currentVoters),
    CurrentObservers: listed(quorum.observers),
  }).map(([label, value]) => `${label}:`.padEnd(24) + value);
}

function replicaText({ replicaId, replicaDirectoryId }: Replica, { nodes }: QuorumDescription): string {
  const endpoints =
    nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners.map((each) => `"${endpointText(each)}"`) ?? [];
  const directory = replicaDirectoryId === ZERO_UUID ? '' : `, "directoryId": "${replicaDirectoryId}"`;
  return `{"id": ${replicaId}${directory}${endpoints.length === 0 ? '' : `, "endpoints": [${endpoints.join(', ')}]`}}`;
}

/** @param now if given, times are printed as ages */
function replicationLines(quorum: QuorumDescription, now: number | undefined): string[] {
  const leader = leaderOf(quorum);
  const time = (ms: number): string | number => (now === undefined || ms < 0 ? ms : `${now - ms} ms ago`);
  const column = (title: string, cell: Column<Replica>[2]): Column<Replica> => [title, { atLeast: title.length }, cell];
  const columns = [
    column('NodeId', (each) => each.replicaId),
    column('DirectoryId', (each) => each.replicaDirectoryId),
    column('LogEndOffset', (each) => each.logEndOffset),
    column('Lag', (each) => leader.logEndOffset - each.logEndOffset),
    column('LastFetchTimestamp', (each) => time(each.lastFetchTimestamp)),
    column('LastCaughtUpTimestamp', (each) => time(each.lastCaughtUpTimestamp)),
    column('Status', (each) =>
      each === leader ? 'Leader' : quorum.observers.includes(each) ? 'Observer' : 'Follower',
    ),
  ];
  return table([...new Set([leader, ...quorum.currentVoters, ...quorum.observers])], columns, '\t').map(
    (line) => `${line}\t`,
  );
}
