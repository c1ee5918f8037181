/** The properties of a cluster that its clients can notice, in the terms of the property `cluster`. */
import {
  asValue,
  describeCluster,
  describeConfigs,
  describeFeatures,
  apiVersionsOf,
  isKafkaError,
} from '../../../client/index.ts';
import type { Client, ConfigEntry, TopicDescription } from '../../../client/index.ts';
import {
  BrokerConfig,
  brokerConfigs,
  clusterProperties,
  configSource,
  definitionOf,
  IMITATED_RELEASE,
  isInRelease,
  mergeProperties,
  parseEndpoint,
  removedBrokerConfigs,
  removedTopicConfigs,
  splitList,
  standaloneProperties,
  topicSynonyms,
  type Properties,
  type TopicConfigName,
} from '../../../config/index.ts';
import { METADATA_VERSION } from '../../../metadata/index.ts';
import { closestRelease, defaultsOf, readImitation } from '../../../server/index.ts';
import type { SignInWay } from '../../../settings/index.ts';
import {
  apis,
  AddPartitionsToTxn,
  CreatePartitions,
  CreateTopics,
  DeleteGroups,
  DeleteRecords,
  DeleteTopics,
  IncrementalAlterConfigs,
  InitProducerId,
} from '../../../wire/messages/index.ts';
import { isDenied, reasonOf } from './rights-differences.ts';

export interface RulesSource {
  readonly client: Client;
  /** Those with which the client has signed in. */
  readonly properties: Properties;
  readonly note: (text: string) => void;
}

export interface ClusterRules {
  readonly as: string;
  /** Those that a start needs. */
  readonly brokers: number;
  /** As the client has signed in. Several mechanisms with a password are in `rules`. */
  readonly signIn: SignInWay;
  /** Whether the client has come through an open listener, and others are not open. */
  readonly hasOtherSignIn: boolean;
  /** The configs that a client can notice, as far as they are known. */
  readonly rules: Properties;
  /** All configs that the cluster shows. */
  readonly shown: Properties;
  /** The configs that an operator has set. The brokers hide the values of some. */
  readonly setNames: ReadonlySet<string>;
  /** Whether a managed service hides this rule from a user who may read configs. */
  readonly hides: (name: string) => boolean;
}

const MAX_BROKERS = 3;
export const MECHANISMS = 'sasl.enabled.mechanisms';
export const PROTOCOL = 'security.inter.broker.protocol';
const GROUP_PROTOCOLS = 'group.coordinator.rebalance.protocols';
const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

/** Every release has these, and applications use them. Some services lack one. */
const USUAL_APIS = [
  InitProducerId,
  AddPartitionsToTxn,
  CreateTopics,
  CreatePartitions,
  DeleteTopics,
  DeleteRecords,
  DeleteGroups,
  IncrementalAlterConfigs,
];

export const IS_OF_REPLICAS = /(\.replication\.factor|\.min\.isr|^min\.insync\.replicas)$/;
/** These name Java classes, racks or hosts of the source. */
const OF_SOURCE = /\.class(\.name)?$|\.overrides$/;

/** The configs of a start with this release and these brokers, where they are not Apache Kafka's defaults. */
export function startDefaults(as: string | undefined, brokers: number | undefined): Properties {
  const { settings } = readImitation(new Map([[IMITATED_RELEASE, as ?? '']]));
  const ofNodes = brokers === undefined ? new Map() : clusterProperties(brokers);
  return mergeProperties(standaloneProperties, ofNodes, defaultsOf(settings));
}

/** The value as DescribeConfigs shows it, or without `text` the default. */
export function canonical(name: string, text: string | undefined): string | undefined {
  const definition = definitionOf(name);
  const parsed = text === undefined ? undefined : definition?.parse(text);
  return parsed !== undefined && 'text' in parsed ? parsed.text : (text ?? definition?.defaultValue ?? undefined);
}

export async function readRules(source: RulesSource, topics: readonly TopicDescription[]): Promise<ClusterRules> {
  const { client, note } = source;
  const { brokers: all } = await describeCluster(client);
  const running = all.filter(({ isFenced }) => !isFenced);
  const [{ nodeId, port } = { nodeId: -1, port: -1 }] = running;
  const { features } = await describeFeatures(client, nodeId);
  const highest = features.find(({ name }) => name === METADATA_VERSION)?.max;
  const offered = await apiVersionsOf(client, nodeId, {});
  const { name: as, isExact } = await closestRelease(offered, highest);
  if (!isExact) note(`The cluster's APIs are not those of a release of Apache Kafka. The closest is ${as}.`);
  const lacking = USUAL_APIS.filter(({ request }) => !offered.some(({ apiKey }) => apiKey === request.apiKey));
  if (lacking.length > 0)
    note(
      `Not copied: the cluster lacks ${lacking.map(({ request }) => apis.get(request.apiKey)?.name).join(', ')}, which a start offers.`,
    );
  const { shown, setNames, hides } = await brokerConfigsOf(source, running, topics);
  const listener = splitList(shown.get('advertised.listeners') || (shown.get('listeners') ?? ''))
    .map((text) => parseEndpoint(text))
    .find((each) => each?.port === port)?.name;
  const valueOf = (name: string): string | undefined =>
    shown.get(`listener.name.${listener?.toLowerCase()}.${name}`) ?? shown.get(name);

  const rules = noticeable(valueOf, as, isExact, note);
  addFeatures(features, as, rules, note);

  const ofReplicas = [...rules].filter(([name]) => IS_OF_REPLICAS.test(name));
  const counts = [
    ...ofReplicas.map(([, value]) => Number(value)),
    ...topics.map(({ partitions }) => partitions[0]?.replicas.length ?? 1),
  ];
  const brokers = Math.min(
    counts.reduce((most, each) => Math.max(most, each), 1),
    all.length,
    MAX_BROKERS,
  );
  // If the source has enough brokers for a setting, the start must have enough too.
  for (const [name, value] of ofReplicas)
    if (Number(value) > brokers && Number(value) <= all.length) rules.set(name, String(brokers));
  const signIn = addSignIn(source, valueOf(MECHANISMS), rules);
  const others = splitList(shown.get('listener.security.protocol.map') ?? '').filter((entry) => {
    const [name, protocol] = entry.split(':');
    return (
      protocol !== 'PLAINTEXT' &&
      splitList(shown.get('advertised.listeners') ?? '').some((each) => each.startsWith(`${name}://`))
    );
  });
  const hasOtherSignIn = signIn === 'none' && others.some((entry) => !entry.startsWith(`${listener}:`));
  if (hasOtherSignIn)
    note(`Not copied: the listeners ${others.join(', ')}. To copy a way of signing in, connect through its listener.`);
  return { as, brokers, signIn, hasOtherSignIn, rules, shown, setNames, hides };
}

/** @param isExact otherwise the source can have configs that the release `as` lacks */
function noticeable(
  valueOf: (name: string) => string | undefined,
  as: string,
  isExact: boolean,
  note: RulesSource['note'],
): Map<string, string> {
  const rules = new Map<string, string>();
  // Older releases have the configs of previews, with other defaults.
  const hasPreview = (name: string): boolean =>
    Number(as) < ({ consumer: 4, share: 4.1, streams: 4.2 }[/^(?:group\.)?(\w+)/.exec(name)?.[1] ?? ''] ?? 0) &&
    !splitList(valueOf(GROUP_PROTOCOLS) ?? '').some((each) => name.startsWith(`group.${each}.`));
  for (const definition of [...brokerConfigs.values(), ...removedBrokerConfigs.values()]) {
    const { name, supported, affects } = definition;
    const exists = !isExact || isInRelease(definition, as);
    const value = affects === 'clients' && exists && !hasPreview(name) ? valueOf(name) : undefined;
    if (value === undefined) continue;
    if (supported && !OF_SOURCE.test(name)) rules.set(name, canonical(name, value) ?? value);
    else if (value !== '' && value !== canonical(name, undefined)) note(`Not copied: ${name}=${value}.`);
  }
  // It refuses a batch only if a request can be larger than a segment.
  if (
    Number(rules.get('log.segment.bytes')) >=
    Number(canonical('socket.request.max.bytes', rules.get('socket.request.max.bytes')))
  )
    rules.delete('log.segment.bytes');
  return rules;
}

/** An upgraded cluster keeps its features off until an operator enables them. A config has the same effect for two of them. */
function addFeatures(
  features: readonly { readonly name: string; readonly level: number; readonly max: number }[],
  as: string,
  rules: Map<string, string>,
  note: RulesSource['note'],
): void {
  for (const { name, level, max } of features) {
    const protocol = { 'group.version': 'consumer', 'streams.version': 'streams' }[name];
    const isUsual =
      Number(as) >=
      ({ 'group.version': 4, 'transaction.version': 4, 'share.version': 4.2, 'streams.version': 4.2 }[name] ??
        Infinity);
    if (!isUsual || level === max) continue;
    const protocols = splitList(canonical(GROUP_PROTOCOLS, rules.get(GROUP_PROTOCOLS)) ?? '');
    if (protocol !== undefined && level === 0)
      rules.set(GROUP_PROTOCOLS, protocols.filter((each) => each !== protocol).join());
    else note(`Not copied: the feature ${name} has the level ${level}, and ${max} in a start.`);
  }
}

/** Redpanda prints the -1 of `log.retention.bytes` without a sign. */
const signed = (value: string): string => (value === String(2n ** 64n - 1n) ? '-1' : value);

const valuesOf = (configs: readonly ConfigEntry[] = []): Map<string, string> =>
  new Map(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, signed(value)] as const])));

/** The rules that clients meet most often. */
const MAIN_RULES = [
  'auto.create.topics.enable',
  'delete.topic.enable',
  'num.partitions',
  'message.max.bytes',
  'min.insync.replicas',
  'group.max.session.timeout.ms',
  'transaction.max.timeout.ms',
];

/** Those of the first broker. A topic shows some of those that a service or a missing right hides. */
async function brokerConfigsOf(
  { client, note }: RulesSource,
  brokers: readonly { readonly nodeId: number }[],
  topics: readonly TopicDescription[],
): Promise<Pick<ClusterRules, 'shown' | 'setNames' | 'hides'>> {
  const resources = brokers.map(({ nodeId }) => ({ type: 'broker' as const, name: String(nodeId) }));
  const described = await describeConfigs(client, resources).catch(asValue);
  const error = isKafkaError(described) ? described : described.find((each) => each.error !== undefined)?.error;
  const reason =
    error === undefined ? 'the brokers do not show them' : reasonOf(error, 'DescribeConfigs on the cluster');
  const [entries = [], ...others] =
    isKafkaError(described) || error !== undefined ? [] : described.map(({ configs }) => configs);
  const first = valuesOf(entries);
  const otherBrokers = others.map(valuesOf);
  const differing = [...first.keys()].filter(
    (name) =>
      definitionOf(name)?.affects === 'clients' && otherBrokers.some((each) => each.get(name) !== first.get(name)),
  );
  if (differing.length > 0)
    note(`The brokers differ in ${differing.join(', ')}. Those of broker ${resources[0]?.name} count.`);
  const isComplete = MAIN_RULES.every((name) => first.has(name));
  const inherited = isComplete ? new Map<string, string>() : await inheritedConfigs(client, topics);
  // A topic shows these in milliseconds, also if they are the default in hours.
  const { config: defaults } = BrokerConfig.from(standaloneProperties);
  const isInHours = ([name, value]: [string, string]): boolean =>
    (name === 'log.retention.ms' || name === 'log.roll.ms') && value === String(defaults.get(name));
  const shown = new Map([...[...inherited].filter((entry) => !isInHours(entry)), ...first]);
  const isService = !isComplete && (error === undefined || !isDenied(error));
  if (!isComplete)
    note(
      `Unknown, because ${reason}: ${[...MAIN_RULES.filter((name) => !shown.has(name)), 'the other limits on groups, requests and connections'].join(', ')}.`,
    );
  return {
    shown,
    hides: (name) => isService && definitionOf(name)?.affects === 'clients' && !first.has(name) && !inherited.has(name),
    setNames: new Set(entries.filter((each) => each.configSource !== configSource.default).map(({ name }) => name)),
  };
}

async function inheritedConfigs(client: Client, topics: readonly TopicDescription[]): Promise<Properties> {
  const described = await describeConfigs(
    client,
    topics.map(({ name }) => ({ type: 'topic' as const, name })),
  ).catch(asValue);
  const entries = (isKafkaError(described) ? [] : described).flatMap(({ configs }) =>
    configs.filter((each) => each.configSource !== configSource.topic),
  );
  return new Map(
    [...valuesOf(entries)].flatMap(([name, value]) => {
      const synonym = removedTopicConfigs.has(name) ? `log.${name}` : topicSynonyms[name as TopicConfigName];
      return synonym === undefined ? [] : [[synonym, value] as const];
    }),
  );
}

/** Adds the configs for the listener that the client has used, and returns how clients sign in there. */
function addSignIn(
  { properties, note }: RulesSource,
  listed: string | undefined,
  rules: Map<string, string>,
): SignInWay {
  const protocol = properties.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
  const hasCertificate =
    protocol.endsWith('SSL') && (properties.has('ssl.keystore.location') || properties.has('ssl.keystore.key'));
  if (!protocol.startsWith('SASL_')) return protocol !== 'SSL' ? 'none' : hasCertificate ? 'mtls' : 'tls';
  if (hasCertificate) note('Not copied: client certificates beside SASL.');
  const own = properties.get('sasl.mechanism')?.toUpperCase() ?? 'PLAIN';
  const isKnown = splitList(listed ?? '').includes(own);
  if (!isKnown) note(`Unknown: whether the cluster has other SASL mechanisms than ${own}.`);
  const enabled = isKnown ? splitList(listed ?? '') : [own];
  // Amazon's libraries for other languages than Java send their signature as a token.
  const isIam =
    own === 'AWS_MSK_IAM' ||
    (own === 'OAUTHBEARER' &&
      (enabled.includes('AWS_MSK_IAM') || /\.IAM/.test(properties.get('sasl.login.callback.handler.class') ?? '')));
  const way = isIam ? 'aws-msk-iam' : own === 'OAUTHBEARER' ? 'oauthbearer' : undefined;
  const passwords = enabled.filter((each) => WITH_PASSWORD.includes(each));
  const copied = way === undefined ? passwords : isIam ? ['AWS_MSK_IAM', 'OAUTHBEARER'] : [own];
  const others = enabled.filter((each) => !copied.includes(each));
  if (others.length > 0)
    note(
      `Not copied: the sign-in with ${others.join(' and ')}.${others.includes(own) ? ' A start takes passwords in its place, for the same principals.' : ''}`,
    );
  if (way !== undefined && protocol === 'SASL_PLAINTEXT') note(`Not copied: ${own} without TLS. A start has TLS.`);
  if (way !== undefined) return way;
  if (protocol === 'SASL_PLAINTEXT') rules.set(PROTOCOL, protocol);
  if (passwords.length > 0) rules.set(MECHANISMS, passwords.join());
  return (passwords.includes(own) ? own : (passwords[0] ?? 'PLAIN')).toLowerCase() as SignInWay;
}
