/** The images that Ottla stands for. The facts of each row are from the Dockerfile, the scripts and the log of that image. */

export type Role = 'kafka' | 'redpanda' | 'registry' | 'proxy' | 'zookeeper' | 'ryuk' | 'other';

export interface Image {
  /** Matches the end of a repository, so that a mirror counts too. */
  readonly names: RegExp;
  /** What it runs without a command. */
  readonly role: Role;
  /** Those of EXPOSE. */
  readonly ports: readonly number[];
  /** A script that runs the command as it is, or that passes it to `entryProgram`. */
  readonly entryPoint?: string;
  /** Gets the words of the command, which the entry point splits at white space. */
  readonly entryProgram?: string;
  /** That of CMD. */
  readonly command?: readonly string[];
  readonly logStream?: 'stderr';
  /** The lines of its start for which suites wait. `{name}` stands for a value. */
  readonly startLines?: readonly string[];
  /** A file that its server reads at the start. */
  readonly configFile?: string;
  /** Whether its makers publish it for other uses than Kafka too. */
  readonly isGeneral?: true;
}

export const KAFKA_LINES = [
  'Awaiting socket connections on {listener}',
  'Ready to serve as the new controller',
  'Transition from STARTING to STARTED',
  '[KafkaServer id={id}] started (kafka.server.KafkaServer)',
  'Transitioning from RECOVERY to RUNNING',
  'Kafka version: {version}',
  'Kafka startTimeMs: {ms}',
  'Creating new log file: {zooKeeperLog}',
  'Checking need to trigger auto leader balancing{withZooKeeper}',
  '[KafkaRaftServer nodeId={id}] Kafka Server started (kafka.server.KafkaRaftServer)',
];
export const ZOOKEEPER_LINES = ['binding to port 0.0.0.0/0.0.0.0:{port}'];

const named = (...all: string[]): RegExp => new RegExp(`(^|/)(${all.join('|')})$`);
const KAFKA = { role: 'kafka', ports: [9092], startLines: KAFKA_LINES } as const;
const REGISTRY = {
  role: 'registry',
  ports: [8081],
  startLines: ['Server started, listening for requests...'],
} as const;
const ZOOKEEPER = { role: 'zookeeper', ports: [2181, 2888, 3888] } as const;
const OF_CONFLUENT = { command: ['/etc/confluent/docker/run'] };

/** The first row that matches applies. */
const IMAGES: readonly Image[] = [
  {
    names: named('apache/kafka(-native)?'),
    ...KAFKA,
    entryPoint: '/__cacert_entrypoint.sh',
    command: ['/etc/kafka/docker/run'],
  },
  { names: named('cp-(enterprise-)?kafka', 'cp-server'), ...KAFKA, ...OF_CONFLUENT },
  { names: named('confluent-local'), ...KAFKA, ...OF_CONFLUENT, ports: [9092, 8082] },
  {
    names: named('bitnami\\w*/kafka'),
    ...KAFKA,
    entryPoint: '/opt/bitnami/scripts/kafka/entrypoint.sh',
    command: ['/opt/bitnami/scripts/kafka/run.sh'],
  },
  { names: named('wurstmeister/kafka'), ...KAFKA, ports: [], command: ['start-kafka.sh'] },
  { names: named('ottla'), ...KAFKA },
  {
    names: named('(redpandadata|vectorized)/redpanda'),
    role: 'redpanda',
    ports: [8081, 8082, 9092, 9644],
    entryPoint: '/entrypoint.sh',
    entryProgram: 'rpk',
    command: ['redpanda', 'start', '--overprovisioned'],
    logStream: 'stderr',
    startLines: [
      'Started Kafka API server listening at {listener}',
      'Initialized cluster_id to {clusterId}',
      'Successfully started Redpanda!',
    ],
    configFile: '/etc/redpanda/redpanda.yaml',
  },
  { names: named('cp-schema-registry'), ...REGISTRY, ...OF_CONFLUENT },
  { names: /schema-registry$/, ...REGISTRY },
  { names: /kafka-rest$/, role: 'proxy', ports: [8082] },
  { names: named('cp-zookeeper'), ...ZOOKEEPER, ...OF_CONFLUENT },
  { names: named('wurstmeister/zookeeper'), ...ZOOKEEPER },
  { names: /zookeeper$/, ...ZOOKEEPER, isGeneral: true },
  { names: named('ryuk'), role: 'ryuk', ports: [8080], startLines: ['Started!'] },
];
const OTHER: Image = { names: /^/, role: 'other', ports: [] };

/** A mirror can keep an image under its own path. Only Confluent uses these names. */
const NAME_OF_CONFLUENT = named('cp-(enterprise-)?kafka', 'cp-server', 'confluent-local', 'cp-schema-registry');

export function partsOf(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^:/@]*))?(?:@.*)?$/.exec(image) ?? [];
  const ofConfluent = NAME_OF_CONFLUENT.test(repository) ? `confluentinc/${repository.split('/').at(-1)}` : undefined;
  return { repository: ofConfluent ?? repository, tag };
}

/** Also in an image that is built from a known one. */
export const isEntryPoint = (path: string): boolean => IMAGES.some(({ entryPoint }) => entryPoint === path);

export const imageOf = (name: string): Image =>
  IMAGES.find(({ names }) => names.test(partsOf(name).repository)) ?? OTHER;

export type LineValues = Readonly<Record<string, string | number | readonly string[] | undefined>>;

/** A line comes once for each value of a list, and not at all without its value. */
export const filledLines = (lines: readonly string[], values: LineValues): string[] =>
  lines.flatMap((line) => {
    const [place, name = ''] = /\{(\w+)\}/.exec(line) ?? [];
    return place === undefined
      ? line
      : [values[name] ?? []].flat().map((value) => line.split(place).join(String(value)));
  });
