/** Takes the connection out of a call of Kafka's scripts, for one that runs with all rights. */
import { UNKNOWN, type Call } from '../model/calls.ts';
import { fileWith } from '../model/mounts.ts';

export const ADDRESS_FLAGS = [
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
