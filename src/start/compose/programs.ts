/** The commands of a service, and what they would start in its container. */
import { posix } from 'node:path';
import { splitList } from '../../config/index.ts';
import {
  programName,
  SHELL,
  UNKNOWN,
  WRAPPER,
  type Answer,
  type Call,
  type Outcome,
  type Programs,
  type ServerStart,
  type Trace,
} from './file/calls.ts';
import { mountedText, workingFolderOf, type Service } from './file/service.ts';

const ADMIN_PROGRAM = /^(kafka-(topics|configs|acls)|rpk)$/;
const START_SCRIPT =
  /^\/(etc\/(confluent|kafka)\/docker\/(run|launch)|(opt\/bitnami\/scripts\/kafka\/)?run\.sh)$|start-kafka\.sh$/;
/** Ottla does these steps itself. */
const PREPARATION = /\/docker\/(configure|ensure)$|\/scripts\/kafka\/setup\.sh$|kafka-storage(\.sh)?$/;
/** These wait for other containers, or prepare their own. */
const SUCCEEDING =
  /^(ping|nslookup|getent|pg_isready|chmod|chown|chgrp|umask|ulimit|kill|sync|apk|apt|apt-get|yum|dnf|microdnf)$/;
/** Programs that write records, and that Ottla does not have. */
export const OTHER_PRODUCER = /\b(kafka-(avro|protobuf|json-schema)-console-producer|(kcat|kafkacat)(?= .*-P\b))/;
const MAX_COMMAND_CHARACTERS = 100;
const RANDOM_UUID = 'b3R0bGEtY29tcG9zZS1pZA';
export const NO_TRACE: Trace = {
  server: undefined,
  calls: [],
  skipped: [],
  hasAdminProgram: false,
  hasRecords: false,
  hasSchemas: false,
};
const ENTRY_POINT = /^\/(__cacert_|opt\/bitnami\/scripts\/kafka\/)?entrypoint\.sh$/;

export const isRedpandaImage = ({ image }: Pick<Service, 'image'>): boolean =>
  /(^|\/)(redpandadata|vectorized)\/redpanda([:@]|$)/.test(image);

export const startsServer = ({ name, path, args }: Call): boolean =>
  /^(kafka|zookeeper)-server-start$/.test(name) ||
  START_SCRIPT.test(path) ||
  (/^(rpk|redpanda)$/.test(name) && /^(redpanda )?start\b/.test(args.join(' ')));

/** The answer of a program that starts a broker or only waits, as it is when all containers run. */
export function knownAnswer(call: Call): Answer | undefined {
  const { name, path, args } = call;
  const has = (pattern: RegExp): boolean => args.some((word) => pattern.test(word));
  if (startsServer(call) || PREPARATION.test(path))
    return { status: 0, stdout: has(/^random-uuid$/) ? `${RANDOM_UUID}\n` : '' };
  if (/^[cd]?ub$/.test(name) && has(/^(\w+-ready|wait|ready|ensure)$/)) return { status: 0, stdout: '' };
  if (/^(nc|ncat|netcat)$/.test(name) && !has(/^-\w*l/)) {
    if (has(/^-\w*z/)) return { status: 0, stdout: '', stderr: has(/^-\w*v/) ? 'Connection succeeded: open\n' : '' };
    const sent = call.input().toString().trim();
    return sent === 'ruok' ? { status: 0, stdout: 'imok' } : sent === '' ? { status: 0, stdout: '' } : undefined;
  }
  const isProbe = name === 'wget' && has(/^--spider$|health|ready/) && !has(/^--(post|method)/);
  return isProbe || SUCCEEDING.test(name) ? { status: 0 } : undefined;
}

/** The entry points of the Kafka images run the command as it is, and Redpanda's passes it to `rpk`. */
export function mainCommand(service: Service): readonly string[] {
  const { program, hasEntryPoint } = service;
  const isOwn = ENTRY_POINT.test(program[0] ?? '') && mountedText(service, program[0] ?? '') === undefined;
  const words = isOwn ? program.slice(1) : program;
  const isForRpk =
    isRedpandaImage(service) && (isOwn || !hasEntryPoint) && /^(?!rpk$|(ba)?sh$)[^/]+$/.test(words[0] ?? '');
  return isForRpk ? ['rpk', ...words] : words;
}

/** Loads the interpreter only for a script. */
export async function runCommand(service: Service, words: readonly string[], programs: Programs): Promise<Outcome> {
  const [path = '', ...args] = words;
  const name = programName(path);
  const textOf = (file: string): string | undefined =>
    mountedText(service, posix.resolve(workingFolderOf(service), file));
  const isMounted = textOf(path) !== undefined || [...service.mounts.keys()].some((each) => /\/bin(\/|$)/.test(each));
  if (SHELL.test(name) || WRAPPER.test(name) || name === 'curl' || isMounted)
    return (await import('./scripts/interpreter.ts')).interpret(service, words, programs);
  const { environment } = service;
  const read = (file: string): Promise<string | undefined> => Promise.resolve(textOf(file));
  const answer = await programs.run({ name, path, args, environment, input: () => Buffer.alloc(0), read });
  return { status: answer?.status, skipped: answer === undefined ? [words.join(' ')] : [], scripts: [] };
}

/** Rehearses a command, without a cluster. */
export async function traceOf(service: Service, words: readonly string[]): Promise<Trace> {
  if (words.length === 0) return NO_TRACE;
  const calls: Pick<Call, 'name' | 'args'>[] = [];
  let server: ServerStart | undefined;
  const { status, skipped, scripts } = await runCommand(service, words, {
    isRehearsal: true,
    async run(call) {
      const { name, args } = call;
      if (!startsServer(call)) calls.push({ name, args });
      else if (server === undefined || name !== 'zookeeper-server-start') server = await serverStart(call, service);
      return knownAnswer(call) ?? (/^(kafka-|rpk$)/.test(name) ? { status: 0, stdout: '' } : undefined);
    },
    request: ({ method, url }) => void calls.push({ name: 'curl', args: [method, url] }),
  });
  const mentions = (pattern: RegExp): boolean =>
    [...calls.map(({ name, args }) => `${name} ${args.join(' ')}`), ...scripts].some((text) => pattern.test(text));
  return {
    server,
    calls,
    skipped,
    hasAdminProgram:
      calls.some(({ name }) => ADMIN_PROGRAM.test(name)) ||
      mentions(/^[^#\n]*\b(kafka-(topics|configs|acls)(\.sh)?[\s"']|rpk\s)/m),
    hasRecords:
      status !== 'endless' &&
      mentions(new RegExp(`^[^#\\n]*(\\bkafka-console-producer\\b|${OTHER_PRODUCER.source})`, 'm')),
    hasSchemas: mentions(/^[^#\n]*\bcurl\s/m) && mentions(/\/subjects\/|^curl PUT \S+\/config$/m),
  };
}

export async function serverStart(
  { name, args, environment, read, doubt }: Call,
  service: Service,
): Promise<ServerStart> {
  const file = name === 'kafka-server-start' ? args.find((word) => !word.startsWith('-')) : undefined;
  const entries = Object.entries(environment).filter(([, value]) => value?.includes(UNKNOWN) === false);
  const properties = file === undefined ? undefined : (await read(file))?.replace(new RegExp(`^${UNKNOWN}$`, 'gm'), '');
  return { name, args, doubt, environment: { ...service.environment, ...Object.fromEntries(entries) }, properties };
}

export const withTraces = (services: readonly Service[]): Promise<Service[]> =>
  Promise.all(
    services.map(async (each) => {
      const trace = await traceOf(each, mainCommand(each));
      const doubts = [trace.server?.doubt ?? []]
        .flat()
        .map((doubt) => `${refusedLine(doubt)}, so the settings of its server are unknown. Give them as variables`);
      return { ...each, trace, problems: [...each.problems, ...doubts] };
    }),
  );

export const refusedLine = ({ line, reason }: NonNullable<Outcome['refusal']>): string =>
  `the line \`${shortened(line)}\` ${reason}`;

export const mainTrace = ({ trace = NO_TRACE }: Service): Trace => trace;

/** The values of a flag that is written as `--name value` or `--name=value`. */
export const valuesOf = (args: readonly string[], ...flags: string[]): string[] =>
  args.flatMap((word, at) => {
    const [flag = '', value = args[at + 1]] = word.split(/=(.*)/s);
    return flags.includes(flag) && value !== undefined ? [value] : [];
  });

/** The hosts of a list of addresses, in lower case. */
export const hostsIn = (addresses: string): string[] =>
  splitList(addresses.toLowerCase()).map((each) => each.replace(/^.*(:\/\/|@)/, '').replace(/(:\d+)?(\/.*)?$/, ''));

/** Hides passwords, because the output may be the log of a CI job. */
export function shortened(command: string): string {
  const text = command
    .replace(/(\\\n|\s)+/g, ' ')
    .trim()
    .replaceAll(UNKNOWN, '…')
    .replace(/((?:pass|secret|token)\w*\W{0,2}[=: ] ?| -[pu] |Authorization: \w+ |:\/\/[^\s:/]+:(?=\S+@))\S+/gi, '$1…');
  return text.length > MAX_COMMAND_CHARACTERS ? `${text.slice(0, MAX_COMMAND_CHARACTERS)}…` : text;
}
