/** The commands of a service, and what they would start in its container. */
import { splitList } from '../../config/index.ts';
import type { Variables } from '../container/variables.ts';
import { mountedText, type Service } from './service.ts';
import { Shell } from './shell/shell.ts';
import { UNKNOWN, type Call } from './shell/state.ts';

/** The call that starts the server of a container. */
export interface ServerStart {
  readonly name: string;
  readonly args: readonly string[];
  readonly environment: Variables;
  /** The text of the file that `kafka-server-start` gets, if that is mounted or written by the command. */
  readonly properties: string | undefined;
}

/** What a command does if each program of Kafka succeeds. */
export interface Trace {
  readonly server: ServerStart | undefined;
  /** The calls of programs that read or change a cluster. */
  readonly calls: readonly Pick<Call, 'name' | 'args'>[];
  /** Whether it has a program that changes a cluster, even in a branch that was not taken. */
  readonly hasAdminProgram: boolean;
  readonly isUnderstood: boolean;
}

export const ADMIN_PROGRAM = /^(kafka-(topics|configs|acls)|rpk)$/;
const START_SCRIPT =
  /^\/(etc\/(confluent|kafka)\/docker\/(run|launch)|(opt\/bitnami\/scripts\/kafka\/)?run\.sh)$|start-kafka\.sh$/;
/** Ottla does these steps itself. */
const PREPARATION = /\/docker\/(configure|ensure)$|\/scripts\/kafka\/setup\.sh$|kafka-storage(\.sh)?$/;
const WAITING_PROGRAM = /^kafka-(broker-api-versions|cluster|metadata-quorum)$/;
const ENTRY_POINT = /^\/(__cacert_|opt\/bitnami\/scripts\/kafka\/)?entrypoint\.sh$/;

export const isRedpandaImage = ({ image }: Service): boolean =>
  /(^|\/)(redpandadata|vectorized)\/redpanda([:@]|$)/.test(image);

export const startsServer = ({ name, path, args }: Call): boolean =>
  /^(kafka|zookeeper)-server-start$/.test(name) ||
  START_SCRIPT.test(path) ||
  (/^(rpk|redpanda)$/.test(name) && /^(redpanda )?start\b/.test(args.join(' ')));

/** Whether the call starts or awaits a broker, which runs already. */
export const isNeedless = (call: Call): boolean =>
  startsServer(call) || PREPARATION.test(call.path) || WAITING_PROGRAM.test(call.name);

/** The entry points of the Kafka images run the command as it is, and Redpanda's passes it to `rpk`. */
export function mainCommand(service: Service): readonly string[] {
  const { program, hasEntryPoint } = service;
  const isOwn = ENTRY_POINT.test(program[0] ?? '') && mountedText(service, program[0] ?? '') === undefined;
  const words = isOwn ? program.slice(1) : program;
  const isForRpk =
    isRedpandaImage(service) && (isOwn || !hasEntryPoint) && /^(?!rpk$|(ba)?sh$)[^/]+$/.test(words[0] ?? '');
  return isForRpk ? ['rpk', ...words] : words;
}

export function shellOf(service: Service): Shell {
  const usual = /strimzi/.test(service.image)
    ? '/opt/kafka'
    : /confluentinc/.test(service.image)
      ? '/home/appuser'
      : '/';
  return new Shell(service.environment, service.workingFolder ?? usual, (path) => mountedText(service, path));
}

export function traceOf(service: Service, words: readonly string[]): Trace {
  const shell = shellOf(service);
  const calls: Pick<Call, 'name' | 'args'>[] = [];
  let server: ServerStart | undefined;
  const running = shell.start(words);
  for (let step = running.next(); step.done !== true;) {
    const call = step.value;
    const { name, args } = call;
    if (!startsServer(call)) calls.push({ name, args });
    else if (server === undefined || name !== 'zookeeper-server-start') server = serverStart(call, service);
    step = running.next(
      isNeedless(call) || ADMIN_PROGRAM.test(name)
        ? { status: 0, output: ADMIN_PROGRAM.test(name) ? '' : UNKNOWN }
        : undefined,
    );
  }
  const hasAdminProgram =
    calls.some(({ name }) => ADMIN_PROGRAM.test(name)) ||
    [...shell.scripts].some((text) => /^[^#\n]*\b(kafka-(topics|configs|acls)(\.sh)?|rpk)\s/m.test(text));
  return { server, calls, hasAdminProgram, isUnderstood: shell.skipped.size === 0 };
}

function serverStart({ name, args, shell }: Call, service: Service): ServerStart {
  const file = name === 'kafka-server-start' ? args.find((word) => !word.startsWith('-')) : undefined;
  const entries = Object.entries(shell.environment).filter(([, value]) => !value.includes(UNKNOWN));
  const properties = file === undefined || file.includes(UNKNOWN) ? undefined : shell.read(file);
  return { name, args, environment: { ...service.environment, ...Object.fromEntries(entries) }, properties };
}

const traces = new WeakMap<Service, Trace>();

export function mainTrace(service: Service): Trace {
  const trace = traces.get(service) ?? traceOf(service, mainCommand(service));
  traces.set(service, trace);
  return trace;
}

/** The values of a flag that is written as `--name value` or `--name=value`. */
export const valuesOf = (args: readonly string[], ...flags: string[]): string[] =>
  args.flatMap((word, at) => {
    const [flag = '', value = args[at + 1]] = word.split(/=(.*)/s);
    return flags.includes(flag) && value !== undefined ? [value] : [];
  });

/** The hosts of a list of addresses, in lower case. */
export const hostsIn = (addresses: string): string[] =>
  splitList(addresses.toLowerCase()).map((each) => each.replace(/^.*(:\/\/|@)/, '').replace(/(:\d+)?(\/.*)?$/, ''));
