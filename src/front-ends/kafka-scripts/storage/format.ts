/** `kafka-storage format` (Kafka's Formatter). It checks all input before it writes the first file. */
import { parseAddress, randomUuid } from '../../../base/index.ts';
import type { BrokerConfig } from '../../../config/index.ts';
import { KRAFT_VERSION, METADATA_VERSION, writeBootstrapFiles, type MetadataRecord } from '../../../metadata/index.ts';
import { readMetaFields, writeMetaProperties } from '../../../storage/index.ts';
import type { UserScramCredentialRecord, VotersRecord } from '../../../wire/messages/index.ts';
import { fail } from '../failures.ts';
import { inNameOrder } from '../java/order.ts';
import { parseUuid, split } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';
import type { Command } from '../script.ts';
import type { Session } from '../session.ts';
import { controllerEndpoints, directoriesOf, isController, readNodeConfig } from './node-config.ts';
import {
  defaultLevels,
  LATEST_STABLE_LEVEL,
  neededRelease,
  parseFeature,
  releaseLevel,
  releaseName,
} from './releases.ts';
import { scramRecord } from './scram-argument.ts';

const flags = {
  'config <file>': 'the server.properties of the node; required',
  'cluster-id <id>': 'the same id for all nodes, from random-uuid; required',
  'add-scram <credential>': 'adds a user: SCRAM-SHA-256=[name=alice,password=secret]; repeatable',
  'ignore-formatted': 'skips directories that are formatted',
  'release-version <release>': 'starts with the features of this release, such as 4.1',
  'feature <name=level>': 'starts with this level of a feature; repeatable',
  standalone: 'makes this node the only voter of a dynamic quorum',
  'no-initial-controllers': 'prepares a node that joins a dynamic quorum',
  'initial-controllers <voters>': 'the voters of a dynamic quorum: id@host:port:directory-id,…',
} as const;

type Options = OptionsOf<typeof flags>;
type Voter = VotersRecord['voters'][number];
type Levels = readonly (readonly [name: string, level: number])[];

/** The first level of metadata.version with SCRAM records (KIP-900). */
const SCRAM_LEVEL = 11;

export const format: Command = {
  purpose: 'Prepares the directories of a node for a new cluster.',
  flags,
  aliases: {
    c: 'config',
    t: 'cluster-id',
    S: 'add-scram',
    g: 'ignore-formatted',
    r: 'release-version',
    f: 'feature',
    s: 'standalone',
    N: 'no-initial-controllers',
    I: 'initial-controllers',
  },
  run: formatDirectories,
};

function formatDirectories(options: Options, session: Session): void {
  const { fs, clock, random } = session;
  const givenId = options.required('cluster-id');
  if (!/^[!-[\]-~]+$/.test(givenId)) fail(`"${givenId}" is not a cluster id: get one from kafka-storage random-uuid`);
  const config = readNodeConfig(session, options.required('config'));
  const clusterId = keptClusterId(givenId, options, config, session);
  const nodeId = config.get('node.id');
  const voters = initialVoters(options, config, session);
  const { release, levels } = initialFeatures(options, config);
  const users = options.values('add-scram').map((text) => scramRecord(text, random));
  if (users.length > 0 && release < SCRAM_LEVEL) fail(`--add-scram needs release ${releaseName(SCRAM_LEVEL)} or later`);
  const fresh = directoriesOf(config).filter((path) => !isFormatted(path, { clusterId, nodeId }, options, session));
  if (fresh.length === 0) return session.print('All of the log directories are already formatted.');
  session.print(`Bootstrap metadata: ${bootstrapText(release, levels, users)}`);
  const records: MetadataRecord[] = [
    ...levels.map(([name, featureLevel]) => ({ type: 'FeatureLevelRecord' as const, value: { name, featureLevel } })),
    ...users.map((value) => ({ type: 'UserScramCredentialRecord' as const, value })),
  ];
  for (const path of inNameOrder(fresh, String)) {
    const hasMetadata = path === config.get('metadata.log.dir');
    const votersHere = hasMetadata ? voters : [];
    const self = votersHere.find(({ voterId }) => voterId === nodeId);
    const kind = [votersHere.length > 0 && 'dynamic', hasMetadata ? 'metadata' : 'data', self && 'voter'];
    session.print(
      `Formatting ${kind.filter(Boolean).join(' ')} directory ${path} with metadata.version ${releaseName(release)}.`,
    );
    writeBootstrapFiles(fs, path, { records, voters: votersHere, now: clock.now() });
    // Written last, because it marks the directory as formatted.
    writeMetaProperties(fs, path, { clusterId, nodeId, directoryId: self?.voterDirectoryId ?? randomUuid(random) });
  }
}

/** In the image, a folder keeps its id: start scripts for Confluent's image before 7.4 pass a random one at each start. */
function keptClusterId(given: string, options: Options, config: BrokerConfig, session: Session): string {
  if (session.environment['OTTLA_IMAGE_STATE'] === undefined || !options.has('ignore-formatted')) return given;
  const [kept = given] = directoriesOf(config).flatMap(
    (path) => readMetaFields(session.fs, path)?.get('cluster.id') ?? [],
  );
  if (kept !== given)
    session.warn(`The data folder keeps its cluster id ${kept}; ${given} applies only to new folders.`);
  return kept;
}

function isFormatted(
  path: string,
  expected: { clusterId: string; nodeId: number },
  options: Options,
  { fs }: Session,
): boolean {
  const fields = readMetaFields(fs, path);
  if (fields === undefined) return false;
  for (const [name, value] of [
    ['cluster.id', expected.clusterId],
    ['node.id', String(expected.nodeId)],
  ] as const)
    if (fields.get(name) !== value)
      fail(`Invalid ${name} in: ${path}/meta.properties. Expected ${value}, but read ${fields.get(name) ?? 'none'}`);
  return (
    options.has('ignore-formatted') ||
    fail(`Log directory ${path} is already formatted. With --ignore-formatted, it is skipped.`)
  );
}

const hasStaticVoters = (config: BrokerConfig): boolean => config.get('controller.quorum.voters').length > 0;

/** The voters of a dynamic quorum (KIP-853); empty if the configs list them, or if the node learns them from the leader. */
function initialVoters(options: Options, config: BrokerConfig, { random }: Session): Voter[] {
  const flag = options.atMostOne('standalone', 'initial-controllers', 'no-initial-controllers');
  if (flag === undefined && isController(config) && !hasStaticVoters(config))
    fail(
      'A controller without controller.quorum.voters needs --standalone, --initial-controllers or --no-initial-controllers',
    );
  if (flag === undefined || flag === 'no-initial-controllers') return [];
  if (hasStaticVoters(config))
    fail(`--${flag} needs controller.quorum.bootstrap.servers instead of controller.quorum.voters`);
  if (flag === 'standalone')
    return [voter(config.get('node.id'), randomUuid(random), controllerEndpoints(config).slice(0, 1))];
  const [listener = ''] = config.get('controller.listener.names');
  const voters = split(options.required(flag), ',').map((text) => parseVoter(text.trim(), listener));
  if (new Set(voters.map(({ voterId }) => voterId)).size < voters.length) fail(`--${flag} names a node twice`);
  return voters.sort((one, other) => one.voterId - other.voterId);
}

function parseVoter(text: string, name: string): Voter {
  const [, id, rest = '', directory = ''] = /^\+?(\d{1,9})@(.+):([^:]+)$/.exec(text) ?? [];
  const address = parseAddress(rest.replace(':+', ':'));
  if (!address?.host) fail(`The voter "${text}" is not of the form id@host:port:directory-id`);
  return voter(Number(id), parseUuid(directory), [{ name, ...address }]);
}

const voter = (voterId: number, voterDirectoryId: string, endpoints: Voter['endpoints']): Voter => ({
  voterId,
  voterDirectoryId,
  endpoints,
  kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
});

/** The level of metadata.version, and the features that get a record. */
function initialFeatures(options: Options, config: BrokerConfig): { release: number; levels: Levels } {
  const given = new Map(options.values('feature').map(parseFeature));
  const named = options.value('release-version');
  if (named !== undefined && given.has(METADATA_VERSION))
    fail(`--release-version excludes --feature ${METADATA_VERSION}`);
  const release = named === undefined ? (given.get(METADATA_VERSION) ?? LATEST_STABLE_LEVEL) : releaseLevel(named);
  if (release > LATEST_STABLE_LEVEL) fail(`${METADATA_VERSION} ${releaseName(release)} is not stable`);
  if (given.get(KRAFT_VERSION) === (hasStaticVoters(config) ? 1 : 0))
    fail(`${KRAFT_VERSION} must be 0 with controller.quorum.voters, and 1 without`);
  for (const [name, level] of given) {
    const needed = neededRelease(name, level) ?? 0;
    if (release < needed) fail(`${name}=${level} needs release ${releaseName(needed)} or later`);
  }
  const others = [...new Map([...defaultLevels(release), ...given])].filter(
    ([name, level]) => level > 0 && name !== METADATA_VERSION && name !== KRAFT_VERSION,
  );
  return { release, levels: [[METADATA_VERSION, release], ...others.sort()] };
}

/** Kafka's `BootstrapMetadata.toString`, without the keys of the users: they allow guessing passwords offline. */
function bootstrapText(release: number, levels: Levels, users: readonly UserScramCredentialRecord[]): string {
  const records = [
    ...levels.map(([name, level]) => `FeatureLevelRecord(name='${name}', featureLevel=${level})`),
    ...users.map(
      ({ name, mechanism, iterations }) =>
        `UserScramCredentialRecord(name='${name}', mechanism=${mechanism}, iterations=${iterations})`,
    ),
  ].map((record) => `ApiMessageAndVersion(${record} at version 0)`);
  return `BootstrapMetadata(records=[${records.join(', ')}], metadataVersionLevel=${release}, source=format command)`;
}
