/** The commands of a container, and what they would start in it. */
import { posix } from 'node:path';
import { imageOf, isEntryPoint } from '../../image/index.ts';
import {
  programName,
  SHELL,
  UNKNOWN,
  WRAPPER,
  type Call,
  type Outcome,
  type Programs,
  type ServerStart,
  type Trace,
} from '../model/calls.ts';
import { mountedText, workingFolderOf } from '../model/mounts.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { REHEARSAL, runProgram, startsServer } from './table.ts';

const ADMIN_PROGRAM = /^(kafka-(topics|configs|acls)|rpk)$/;
/** Programs that write records, and that Ottla does not have. */
export const OTHER_PRODUCER = /\b(kafka-(avro|protobuf|json-schema)-console-producer|(kcat|kafkacat)(?= .*-P\b))/;
export const NO_TRACE: Trace = {
  server: undefined,
  calls: [],
  skipped: [],
  hasAdminProgram: false,
  hasRecords: false,
  hasSchemas: false,
};
/** The command after the image's own entry point. @param program in place of that of the container */
export function mainCommand(service: ContainerSpec, program = service.program): readonly string[] {
  const { entryProgram } = imageOf(service.image);
  const [first = ''] = program;
  const isOwn = isEntryPoint(first) && mountedText(service, first) === undefined;
  const words = isOwn ? program.slice(1) : program;
  const split = words.flatMap((word) => word.match(/\S+/g) ?? []);
  const isPassed = entryProgram !== undefined && (isOwn || !service.hasEntryPoint);
  return isPassed && /^(?!rpk$|(ba)?sh$)[^/]+$/.test(split[0] ?? '') ? [entryProgram, ...split] : words;
}

/** Loads the interpreter only for a script. */
export async function runCommand(
  service: ContainerSpec,
  words: readonly string[],
  programs: Programs,
): Promise<Outcome> {
  const [path = '', ...args] = words;
  const name = programName(path);
  const textOf = (file: string): string | undefined =>
    mountedText(service, posix.resolve(workingFolderOf(service), file));
  const isMounted = textOf(path) !== undefined || [...service.mounts.keys()].some((each) => /\/bin(\/|$)/.test(each));
  if (SHELL.test(name) || WRAPPER.test(name) || name === 'curl' || isMounted)
    return (await import('../shell/interpreter.ts')).interpret(service, words, programs);
  const { environment } = service;
  const read = (file: string): Promise<string | undefined> => Promise.resolve(textOf(file));
  const answer = await programs.run({ name, path, args, environment, input: () => Buffer.alloc(0), read });
  return { status: answer?.status, skipped: answer === undefined ? [words.join(' ')] : [], scripts: [] };
}

/** Rehearses a command, without a cluster. */
export async function traceOf(service: ContainerSpec, words: readonly string[]): Promise<Trace> {
  if (words.length === 0) return NO_TRACE;
  const calls: Pick<Call, 'name' | 'args'>[] = [];
  let server: ServerStart | undefined;
  const { status, skipped, scripts } = await runCommand(service, words, {
    isRehearsal: true,
    listenerAt: REHEARSAL.listenerAt,
    async run(call) {
      const { name, args } = call;
      if (!startsServer(call)) calls.push({ name, args });
      else if (server === undefined || name !== 'zookeeper-server-start') server = await serverStart(call, service);
      return name === 'rpk' ? { status: 0, stdout: '' } : runProgram(call, REHEARSAL);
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
  service: ContainerSpec,
): Promise<ServerStart> {
  const file = name === 'kafka-server-start' ? args.find((word) => !word.startsWith('-')) : undefined;
  const entries = Object.entries(environment).filter(([, value]) => value?.includes(UNKNOWN) === false);
  const properties = file === undefined ? undefined : (await read(file))?.replace(new RegExp(`^${UNKNOWN}$`, 'gm'), '');
  return { name, args, doubt, environment: { ...service.environment, ...Object.fromEntries(entries) }, properties };
}

export const mainTrace = ({ trace = NO_TRACE }: ContainerSpec): Trace => trace;
