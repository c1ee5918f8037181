/** Gives the clusters the topics, configs, users, ACLs, records and schemas that the commands of a compose file would create. */
import { isLoopback } from '../../base/index.ts';
import { refuse } from '../image/index.ts';
import type { ContentsTarget, ScriptResult } from '../settings/index.ts';
import { hostsIn, knownAnswer, OTHER_PRODUCER, refusedLine, runCommand, shortened, valuesOf } from './programs.ts';
import { translateRpk, type RpkCommand } from './rpk.ts';
import { UNKNOWN, type Answer, type Call } from './file/calls.ts';
import { fileWith, type Service } from './file/service.ts';

/** The command of an init container or of a broker, a hook, or a health check. */
export interface InitCommand {
  readonly service: Service;
  readonly words: readonly string[];
  /** Whether another service starts only after its success. */
  readonly isAwaited: boolean;
}

/** A running cluster. */
export interface InitTarget extends Pick<ContentsTarget, 'schemaRegistry'> {
  /** Runs a script of Apache Kafka with all rights, whichever address its arguments have. */
  readonly runScript: (name: string, args: readonly string[], input?: Buffer) => Promise<ScriptResult>;
}

export interface InitCluster extends InitTarget {
  /** Its brokers and its ZooKeeper. */
  readonly members: readonly Service[];
  /** The service that has its registry, and the ports of that. */
  readonly registry: { readonly service: Service; readonly ports: readonly number[] } | undefined;
  /** Gets the topics that the commands ask for. */
  readonly topics: Set<string>;
}

const MAX_LINES_OF_COMMAND = 10;
const KAFKA_SCRIPT =
  /^kafka-(topics|configs|acls|console-producer|broker-api-versions|cluster|metadata-quorum|consumer-groups|get-offsets|features)$/;
const ADDRESS_FLAGS = [
  '--bootstrap-server',
  '--bootstrap-controller',
  '--broker-list',
  '--zookeeper',
  '--authorizer-properties',
];
const CONNECTION_FLAGS = [
  ...ADDRESS_FLAGS,
  '--command-config',
  '--producer.config',
  '--authorizer',
  '--zk-tls-config-file',
];
const FILE_FLAG = /^--(.*-file|reader-config)$/;
export const CHANGES = /^(--(create|alter|add|delete|remove)|create|alter-config)$/;
const ADVICE =
  'Put its topics, records and schemas into a file for --contents, and give the service a profile; `docker compose up` then needs --profile for it';

export const skippedLines = ({ name }: Service, lines: readonly string[]): string[] =>
  lines.map((line) => `Not run: a line of ${name}: ${shortened(line)}`);

/** Resolves to the lines for the user about what failed or was not run. Rejects with UnusableConfigError. */
export async function runInitCommand(
  { service, words, isAwaited }: InitCommand,
  clusters: readonly InitCluster[],
): Promise<string[]> {
  const notes = new Set<string>();
  /** By the command, so that a later success takes a failure back. */
  const failures = new Map<string, string>();
  let lastFailure = '';
  let otherProducer: string | undefined;

  async function run(
    cluster: InitCluster,
    [name = '', ...args]: readonly string[],
    input?: Buffer,
  ): Promise<ScriptResult> {
    const result = await cluster.runScript(name, [...args, '--bootstrap-server', 'ottla:9092'], input);
    const { status, stdout, stderr } = result;
    const line = [name, ...args].join(' ');
    if (args.includes('--create') || input !== undefined)
      for (const topic of valuesOf(args, '--topic')) cluster.topics.add(topic);
    const reason = /^Error while[^:]*: (.*)/m.exec(stdout)?.[1] ?? stderr.replace(/\n.*/s, '');
    // The console producer ends with code 0 although records were refused.
    const hasFailed = status !== 0 || (input !== undefined && stderr.includes('ERROR'));
    const isChange = input !== undefined || args.some((word) => CHANGES.test(word) && word !== '--delete');
    lastFailure = status === 0 ? '' : reason;
    if (hasFailed && isChange && !reason.includes('already exists')) failures.set(line, reason);
    else if (input === undefined) failures.delete(line);
    return result;
  }

  function clusterAt(addresses: string | undefined): InitCluster | undefined {
    const found = clusters.find(({ members }) => reaches(service, addresses ?? 'localhost', members));
    if (found === undefined && addresses !== undefined)
      notes.add(
        `Not run: the commands of ${service.name} for '${addresses}', where its container finds no broker of this file`,
      );
    return found ?? (addresses === undefined ? clusters[0] : undefined);
  }

  async function answerRpk(call: Call): Promise<Answer | undefined> {
    const rpk = translateRpk(call.args, call.environment);
    const cluster = rpk?.scripts.length === 0 ? clusters[0] : rpk && clusterAt(rpk.brokers);
    if (rpk === undefined || cluster === undefined) return undefined;
    for (const config of rpk.dropped) notes.add(`Not set: ${config} of ${service.name}, which only Redpanda has`);
    return runRpk(rpk, call, (script, input) => run(cluster, script, input));
  }

  async function answer(call: Call): Promise<Answer | undefined> {
    const { name, args } = call;
    const known = knownAnswer(call);
    otherProducer ??= OTHER_PRODUCER.exec([name, ...args].join(' '))?.[0];
    if (known !== undefined || args.some((word) => word.includes(UNKNOWN))) return known;
    if (name === 'rpk') return answerRpk(call);
    if (/^(kcat|kafkacat)$/.test(name) && args.includes('-L'))
      return metadataOf(clusterAt(valuesOf(args, '-b')[0] ?? ''));
    if (!KAFKA_SCRIPT.test(name)) return undefined;
    const cluster = clusterAt(valuesOf(args, ...ADDRESS_FLAGS)[0]?.replace(/^zookeeper\.connect=/, '') ?? '');
    const own = await withoutConnection(call);
    if (cluster === undefined || own === undefined) return undefined;
    return run(cluster, [name, ...own], name === 'kafka-console-producer' ? call.input() : undefined);
  }

  function request(sent: Request): Promise<Response> | undefined {
    const { host, port, pathname } = new URL(sent.url);
    const owner = clusters.find(
      ({ registry }) => registry?.ports.includes(Number(port)) && reaches(service, host, [registry.service]),
    );
    return owner?.schemaRegistry?.(sent).then(async (response) => {
      const line = `curl ${sent.method} ${pathname}`;
      if (response.ok || sent.method === 'GET') failures.delete(line);
      else failures.set(line, await response.clone().text());
      return response;
    });
  }

  const {
    status,
    skipped,
    refusal,
    ending: last = '',
  } = await runCommand(service, words, { run: answer, request, isRehearsal: false });
  if (refusal !== undefined) {
    const problem = `${refusedLine(refusal)}, so the later calls of Kafka's scripts are unknown`;
    refuse(`${service.name}:`, [problem, ...notes, ADVICE].join('. '));
  }
  if (otherProducer !== undefined && isAwaited)
    refuse(
      `${service.name}:`,
      `another service waits for the records that it writes with ${otherProducer}, which Ottla cannot run. ${ADVICE}`,
    );
  const lines = [
    ...[...failures].map(([line, reason]) => `Failed: a line of ${service.name}: ${shortened(line)}: ${reason}`),
    ...skippedLines(service, skipped),
    ...notes,
    ...(otherProducer === undefined
      ? []
      : [`Not written: the records of ${otherProducer} in ${service.name}. ${ADVICE}`]),
  ];
  const more = lines.length - MAX_LINES_OF_COMMAND;
  const shown = [
    ...lines.slice(0, MAX_LINES_OF_COMMAND),
    ...(more > 0 ? [`… and ${more} more lines of ${service.name}`] : []),
  ];
  if (status === undefined || status === 0) return shown;
  const cause = lastFailure || shortened(last);
  const ending = status === 'endless' ? 'does not end' : `ended with code ${status}${cause && `: ${cause}`}`;
  if (isAwaited)
    refuse(
      `${service.name}:`,
      [`another service waits for its success, but its command ${ending}`, ...shown].join('\n'),
    );
  return [...shown, `${status === 'endless' ? 'Stopped' : 'Failed'}: the command of ${service.name} ${ending}`];
}

/** @param run gets the name of a script of Apache Kafka and its arguments, without an address */
export async function runRpk(
  rpk: RpkCommand,
  { input }: Call,
  run: (script: readonly string[], input?: Buffer) => Promise<ScriptResult>,
): Promise<Answer> {
  const results: ScriptResult[] = [];
  for (const script of rpk.scripts) results.push(await run(script, rpk.input?.(input())));
  const stdout = results.map((each) => each.stdout).join('');
  return {
    status: Number(results.some(({ status }) => status !== 0)),
    stdout: rpk.output(stdout.replace(/^Error.* already exists.*/gm, 'TOPIC_ALREADY_EXISTS: $&')),
    stderr: results.map((each) => each.stderr).join(''),
  };
}

/** The lines of `kcat -L` that scripts wait for. */
async function metadataOf(cluster: InitCluster | undefined): Promise<Answer | undefined> {
  if (cluster === undefined) return undefined;
  const outputOf = async (name: string, ...args: string[]): Promise<string> =>
    (await cluster.runScript(name, [...args, '--bootstrap-server', 'ottla:9092'])).stdout;
  const brokers = [...(await outputOf('kafka-broker-api-versions')).matchAll(/^(\S+) \(id: (\d+)/gm)];
  const topics = [
    ...(await outputOf('kafka-topics', '--describe')).matchAll(/^Topic: (\S+)\s.*PartitionCount: (\d+)/gm),
  ];
  const lines = [
    'Metadata for all topics:',
    ` ${brokers.length} brokers:`,
    ...brokers.map(([, address, id]) => `  broker ${id} at ${address}`),
    ` ${topics.length} topics:`,
    ...topics.map(([, name, count]) => `  topic "${name}" with ${count} partitions:`),
  ];
  return { status: 0, stdout: `${lines.join('\n')}\n` };
}

/** A file of the container becomes one of this machine. Undefined if it is not known. */
export async function withoutConnection({ name, args, read }: Call): Promise<string[] | undefined> {
  const dropped = name === 'kafka-cluster' ? [...CONNECTION_FLAGS, '--config', '-c'] : CONNECTION_FLAGS;
  const words = args.flatMap((word) => (/^--[\w.-]+=/.test(word) ? word.split(/=(.*)/s, 2) : [word]));
  const kept: string[] = [];
  for (const [at, word] of words.entries()) {
    const flag = words[at - 1] ?? '';
    const text = FILE_FLAG.test(flag) ? await read(word) : word;
    if (text === undefined || text.includes(UNKNOWN)) return undefined;
    if (!dropped.includes(word) && !dropped.includes(flag)) kept.push(FILE_FLAG.test(flag) ? fileWith(text) : word);
  }
  return kept;
}

/** Whether a client in the container of `client` reaches one of these services at one of the addresses. */
export function reaches(client: Service, addresses: string, services: readonly Service[]): boolean {
  const hosts = hostsIn(addresses);
  const ports = addresses.match(/(?<=:)\d+/g)?.map(Number) ?? [];
  const isLocal = hosts.some((host) => isLoopback(host) || host === '' || host === '0.0.0.0');
  const isOnHost =
    (isLocal && client.networkMode === 'host') ||
    hosts.some((host) => /\.docker\.internal$|^(?!127)[\d.]+$/.test(host));
  return services.some(
    (each) =>
      [...each.aliases, each.hostname].some((name) => name !== undefined && hosts.includes(name.toLowerCase())) ||
      (isLocal && (each.name === client.name || client.networkMode === `service:${each.name}`)) ||
      (isOnHost && (each.networkMode === 'host' || each.ports.some(({ port }) => ports.includes(port)))),
  );
}
