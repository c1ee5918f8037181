/** Gives the clusters the topics, configs, users, ACLs, records and schemas that the commands of a compose file would create. */
import {
  ADDRESS_FLAGS,
  OTHER_PRODUCER,
  refusedLine,
  REHEARSAL,
  runCommand,
  runProgram,
  shortened,
  UNKNOWN,
  valuesOf,
  withoutConnection,
  type Answer,
  type Call,
  type Network,
  type PlannedCluster,
  type ReachedCluster,
} from '../container/index.ts';
import { refuse } from '../image/index.ts';
import type { ContentsTarget, ScriptResult } from '../../settings/index.ts';
import type { Service } from './file/service.ts';
import { reaches, type Addresses } from './network.ts';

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

export interface InitCluster extends InitTarget, Pick<PlannedCluster, 'registry'> {
  /** Its brokers and its ZooKeeper. */
  readonly members: readonly Service[];
  readonly brokerCount: number;
  /** Gets the topics that the commands ask for. */
  readonly topics: Set<string>;
}

const MAX_LINES_OF_COMMAND = 10;
const KAFKA_SCRIPT =
  /^kafka-(topics|configs|acls|console-producer|broker-api-versions|cluster|metadata-quorum|consumer-groups|get-offsets|features)$/;
export const CHANGES = /^(--(create|alter|add|delete|remove)|create|alter-config)$/;
const ADVICE =
  'Put its topics, records and schemas into a file for --contents, and give the service a profile; `docker compose up` then needs --profile for it';

export const skippedLines = ({ name }: Service, lines: readonly string[]): string[] =>
  lines.map((line) => `Not run: a line of ${name}: ${shortened(line)}`);

/** Resolves to the lines for the user about what failed or was not run. Rejects with UnusableConfigError. */
export async function runInitCommand(
  { service, words, isAwaited }: InitCommand,
  clusters: readonly InitCluster[],
  addresses: Addresses,
): Promise<string[]> {
  const notes = new Set<string>();
  /** Keyed by the command, so that a later success of the command removes its failure. */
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

  function clusterAt(named: string | undefined): ReachedCluster | undefined {
    const found = clusters.find(({ members }) => reaches(service, named ?? 'localhost', members));
    if (found === undefined && named !== undefined)
      notes.add(
        `Not run: the commands of ${service.name} for '${named}', where its container finds no broker of this file`,
      );
    const cluster = found ?? (named === undefined ? clusters[0] : undefined);
    return cluster && { brokerCount: cluster.brokerCount, runScript: (...call) => run(cluster, ...call) };
  }

  async function runClient(call: Call): Promise<Answer | undefined> {
    const { name, args } = call;
    if (!KAFKA_SCRIPT.test(name)) return undefined;
    const cluster = clusterAt(valuesOf(args, ...ADDRESS_FLAGS)[0]?.replace(/^zookeeper\.connect=/, '') ?? '');
    const own = await withoutConnection(call);
    return own && cluster?.runScript([name, ...own], name === 'kafka-console-producer' ? call.input() : undefined);
  }

  const note: Network['note'] = (kind, text) =>
    void (kind === 'setting' && notes.add(`Not set: ${text} of ${service.name}, which only Redpanda has`));
  const network: Network = { ...addresses, isLive: false, request, clusterAt, runClient, note };

  function answer(call: Call): Promise<Answer | undefined> {
    otherProducer ??= OTHER_PRODUCER.exec([call.name, ...call.args].join(' '))?.[0];
    // With an unknown argument, a wait ends at once, and a client does not run.
    const isUnknown = call.args.some((word) => word.includes(UNKNOWN));
    return runProgram(call, isUnknown ? { ...REHEARSAL, runClient: () => Promise.resolve(undefined) } : network);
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
  } = await runCommand(service, words, { ...network, run: answer, isRehearsal: false });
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
