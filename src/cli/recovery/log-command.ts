import { once } from 'node:events';
import { basename, dirname, join, resolve } from 'node:path';
import { Command } from 'commander';
import {
  diskFileSystem as fs,
  FileError,
  isFileError,
  isInside,
  Progress,
  systemClock,
  systemRandom,
} from '../../base/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { LogDirectoryError, UNFINISHED_CLONE, UNFINISHED_RESTORE, wasStoppedCleanly } from '../../storage/index.ts';
import {
  bytesToVerify,
  dumpFile,
  prepareRepair,
  lacksInventory,
  lossMarksIn,
  lossOf,
  partitionsOf,
  repair,
  verifyDirectory,
  type Finding,
  type Gap,
  type Item,
  type Repair,
} from '../../storage/inspection/index.ts';
import {
  consumerOffsetsLog,
  decodeMetadataRecord,
  shareGroupStateLog,
  transactionStateLog,
} from '../../wire/messages/index.ts';
import { COMPRESSION_TYPES, prepareCompression } from '../../wire/records/index.ts';
import { consoleLogger } from '../../process/index.ts';
import { dataFoldersIn } from '../../settings/index.ts';

/** Exit codes, as in docs/operating/configuration.md. */
const EXIT = { failed: 1, damaged: 3 } as const;

/** `ottla log`: inspects a data directory without a broker. */
export function logCommand(): Command {
  return new Command('log')
    .description('inspect, verify or repair the files of a data folder while its broker is stopped')
    .addCommand(
      new Command('dump')
        .description('print the content of data files')
        .argument('<path...>', 'a segment, index, snapshot or checkpoint file, or the folder of a partition')
        .option('-r, --records', 'print the records in addition to the batches')
        .option('--json', 'print one JSON object per line')
        .action(withUserErrors(dump)),
    )
    .addCommand(
      new Command('verify')
        .description('read all files of data folders and report damage; the exit code is 3 if there is any')
        .argument('<folder...>', 'the data folder of a broker (--data-dir or log.dirs)')
        .action(withUserErrors(verify)),
    )
    .addCommand(
      new Command('repair')
        .description('rebuild files where possible and remove damaged batches, after saving their bytes')
        .argument('<folder...>', 'the data folder of a broker (--data-dir or log.dirs)')
        .option(
          '--save-in <folder>',
          'where to save the removed bytes, outside of the data folder (default: beside it)',
        )
        .action(withUserErrors(repairFolders)),
    );
}

function withUserErrors<A extends unknown[]>(action: (...args: A) => Promise<void>): (...args: A) => Promise<void> {
  return async (...args) => {
    // A reader such as `head` may close the pipe, which must not change the exit code.
    process.stdout.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EPIPE') return;
      process.stderr.write(`ottla: the output cannot be written: ${error.message}\n`);
      process.exit(EXIT.failed);
    });
    try {
      await action(...args);
    } catch (error) {
      if (!(isFileError(error) || error instanceof NotADataFolderError || error instanceof LogDirectoryError))
        throw error;
      process.stderr.write(`ottla: ${isFileError(error) ? explained(error) : error.message}\n`);
      process.exitCode = EXIT.failed;
    }
  };
}

/** Adds advice to file errors that the user can fix. */
function explained({ code, path, message }: FileError): string {
  if (/\.damaged($|[\\/])/.test(path) && code !== 'ENOENT')
    return `${message}. Choose another folder for the removed bytes with --save-in`;
  switch (code) {
    case 'ELOCKED':
      return `${path} is in use by a broker: stop it first`;
    case 'ENOENT':
      return `${path} does not exist`;
    case 'ENOTDIR':
      return `${path} is not a folder`;
    default:
      return message;
  }
}

/** Verifying a directory without partitions is an error, because it would report no damage. */
class NotADataFolderError extends Error {
  override name = 'NotADataFolderError';

  constructor(folder: string) {
    super(`${folder} is not a data folder: it holds no partitions; use the folder of --data-dir or log.dirs`);
  }
}

/** Locks a data directory, as a broker does. @throws FileError, NotADataFolderError */
function claim(folder: string): { release(): void } {
  // A broker may have no partitions. After a clean stop, its checkpoints show whether any are missing.
  if (partitionsOf(fs, folder).length === 0 && !wasStoppedCleanly(fs, folder)) throw new NotADataFolderError(folder);
  const lock = fs.lock(folder);
  if (lock.warning !== undefined) process.stderr.write(`ottla: ${lock.warning}\n`);
  return lock;
}

/** Loads all compression codecs, because any may be needed. */
async function prepareAll(): Promise<void> {
  for (const type of COMPRESSION_TYPES) await prepareCompression(type);
}

async function dump(paths: string[], options: { readonly records?: true; readonly json?: true }): Promise<void> {
  await prepareAll();
  // The reader has closed the pipe, for example `| head`.
  process.stdout.on('error', () => process.exit(0));
  for (const given of paths) {
    const isFolder = fs.info(given)?.isDirectory === true;
    const files = isFolder ? segmentsFirst(fs.list(given)).map((name) => join(given, name)) : [given];
    for (const path of files) {
      if (fs.info(path)?.isDirectory === true) continue;
      if (options.json !== true) await print(`# ${path}`);
      const decode = decoderOf(basename(dirname(resolve(path))));
      for (const item of dumpFile(path, { fs, withRecords: options.records === true, decode })) {
        await print(options.json === true ? json({ path, ...item }) : line(item));
      }
    }
  }
}

/** Sorts segments before indexes, because they are more interesting. */
function segmentsFirst(names: readonly string[]): string[] {
  const isSegment = (name: string): boolean => name.endsWith('.log');
  return [...names.filter(isSegment), ...names.filter((name) => !isSegment(name))];
}

/** Writes a line to stdout and waits if the reader is slow. */
async function print(text: string): Promise<void> {
  if (!process.stdout.write(`${text}\n`)) await once(process.stdout, 'drain');
}

type Decode = (key: Buffer | null, value: Buffer | null, isControl: boolean) => unknown;

/** Decodes the records of internal topics; the format of other records is unknown. */
function decoderOf(partition: string): Decode | undefined {
  const topic = partition.replace(/-\d+(\.\w+-stray)?$/, '');
  const keyed = (log: { decode(key: Buffer, value: Buffer | null): unknown }): Decode => {
    return (key, value, isControl) => (key === null || isControl ? { key, value } : log.decode(key, value));
  };
  switch (topic) {
    case '__consumer_offsets':
      return keyed(consumerOffsetsLog);
    case '__transaction_state':
      return keyed(transactionStateLog);
    case '__share_group_state':
      return keyed(shareGroupStateLog);
    case '__cluster_metadata':
      return (key, value, isControl) => (value === null || isControl ? { key, value } : decodeMetadataRecord(value));
    default:
      return undefined;
  }
}

function line({ kind, ...fields }: Item): string {
  const words = Object.entries(fields).map(([name, value]) => {
    return `${name}=${typeof value === 'string' ? value : json(value)}`;
  });
  return [kind, ...words].join(' ');
}

/** Bytes as text if they are valid UTF-8, else as base64; integers beyond 2^53 as text. */
function json(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, name: string, encoded: unknown) {
    const plain = this[name];
    if (Buffer.isBuffer(plain)) {
      const text = plain.toString('utf8');
      return Buffer.from(text, 'utf8').equals(plain) ? text : plain.toString('base64');
    }
    return typeof plain === 'bigint' ? String(plain) : encoded;
  });
}

async function verify(folders: string[]): Promise<void> {
  await prepareAll();
  let found = 0;
  let unexplained = 0;
  for (const path of folders.flatMap((each) =>
    [UNFINISHED_CLONE, UNFINISHED_RESTORE].map((name) => join(each, name)),
  )) {
    if (fs.info(dirname(path))?.isDirectory !== true || fs.info(path) === undefined) continue;
    process.stdout.write(`${path}: the command that writes this folder has not finished\n`);
    found++;
  }
  for (const folder of folders.flatMap((each) => dataFoldersIn(fs, each))) {
    const lock = claim(folder);
    try {
      const { findings, gaps } = inspect(folder);
      found += findings.length;
      unexplained += gaps.length;
      if (lacksInventory(fs, folder))
        process.stderr.write(
          `warning: ${folder} is not from a clean stop. Missing partitions, last records, and first or compacted segments may go unnoticed.\n`,
        );
      for (const path of lossMarksIn(fs, folder))
        process.stderr.write(
          `warning: ${path} marks a partition that has lost records. Start the broker, and run \`ottla cluster damage\`.\n`,
        );
      for (const { path, from, to } of gaps)
        process.stderr.write(
          `warning: no segment has the offsets ${from} to ${to - 1} after ${path}. They are lost, unless the topic was compacted.\n`,
        );
    } finally {
      lock.release();
    }
  }
  const undamaged =
    unexplained === 0 ? 'no problems found' : `nothing to repair, but ${count(unexplained, 'gap')} found`;
  process.stdout.write(found === 0 ? `${undamaged}\n` : `${count(found, 'problem')} found\n`);
  if (found > 0) process.exitCode = EXIT.damaged;
}

const count = (number: number, what: string): string => `${number} ${what}${number === 1 ? '' : 's'}`;

function inspect(folder: string): { readonly findings: Finding[]; readonly gaps: Gap[] } {
  const findings: Finding[] = [];
  const progress = new Progress(process.stderr, systemClock);
  const total = Math.max(bytesToVerify(fs, folder), 1);
  const steps = verifyDirectory(fs, folder, (finding) => {
    findings.push(finding);
    progress.clear();
    const { path, position, problem, remedy } = finding;
    process.stdout.write(`${path}${position === undefined ? '' : ` at ${position}`}: ${problem} [${remedy}]\n`);
  });
  let done = 0;
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) {
    done += step.value;
    progress.show(`verifying ${folder}: ${Math.floor((100 * done) / total)}% of ${(total / 2 ** 20).toFixed(0)} MiB`);
  }
  progress.clear();
  return { findings, gaps: step.value };
}

const printRepair = ({ path, done }: Repair): void => void process.stdout.write(`${path}: ${done}\n`);

const LOST_SCHEMAS =
  `warning: ${SCHEMAS_TOPIC} has lost records. Unless another replica has them, import the lost schemas with their ids ` +
  'before clients register new ones, which could get the same ids.\n';

const losesSchemas = (finding: Finding): boolean =>
  (finding.remedy === 'empty' ? basename(dirname(finding.path)) : lossOf(finding)?.partition) === `${SCHEMAS_TOPIC}-0`;

function damagedDirectoryOf(folder: string, saveIn = dirname(resolve(folder))): string {
  const path = resolve(saveIn, `${basename(resolve(folder))}.damaged`);
  if (isInside(path, folder)) throw new LogDirectoryError(folder, `--save-in must be outside of ${folder}`);
  return path;
}

async function repairFolders(folders: string[], { saveIn }: { readonly saveIn?: string }): Promise<void> {
  await prepareAll();
  const logger = consoleLogger();
  let left = 0;
  for (const folder of folders.flatMap((each) => dataFoldersIn(fs, each))) {
    const damagedDirectory = damagedDirectoryOf(folder, saveIn);
    const lock = claim(folder);
    try {
      prepareRepair(fs, folder).forEach(printRepair);
      const { findings } = inspect(folder);
      const environment = { fs, clock: systemClock, random: systemRandom, logger };
      repair(findings, { ...environment, directory: folder, damagedDirectory }).forEach(printRepair);
      if (findings.some(losesSchemas)) process.stdout.write(LOST_SCHEMAS);
      if (findings.length > 0) left += inspect(folder).findings.length;
    } finally {
      lock.release();
    }
  }
  process.stdout.write(left === 0 ? 'no problems left\n' : `${count(left, 'problem')} left\n`);
  if (left > 0) process.exitCode = EXIT.damaged;
}
