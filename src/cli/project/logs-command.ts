import { Command, InvalidArgumentError } from 'commander';
import { DETAIL_MARK, diskFileSystem, olderPartOf, readFileIfThere, sleep, systemClock } from '../../base/index.ts';
import type { Project } from '../../project/index.ts';
import { onProject } from './action.ts';

const FOLLOW_MS = 100;

interface LogsOptions {
  readonly follow?: boolean;
  readonly tail?: number;
}

export const logsCommand = (): Command =>
  onProject(new Command('logs'), logs)
    .description("print the log of the project's detached broker, also after it has stopped")
    .option('-f, --follow', 'also print new lines, until the broker stops')
    .option('-n, --tail <lines>', 'begin with this many of the last lines (default all)', parseLines);

function parseLines(text: string): number {
  if (text === 'all') return Infinity;
  if (/^\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError('write a number of lines, or all.');
}

/** Empty if the file is missing. */
function bytesOf(path: string, from: number): Buffer {
  if (from > 0 && diskFileSystem.info(path)?.size === from) return Buffer.alloc(0);
  return (readFileIfThere(diskFileSystem, path) ?? Buffer.alloc(0)).subarray(from);
}

const print = (bytes: Buffer): void =>
  void process.stdout.write(bytes.filter((byte) => byte !== DETAIL_MARK.charCodeAt(0)));

async function logs(project: Project | undefined, { follow = false, tail = Infinity }: LogsOptions): Promise<number> {
  if ((await project?.running())?.isDetached === false)
    throw new Error('the broker of this project runs in the foreground, so its log is in its terminal');
  if (project === undefined || diskFileSystem.info(project.logPath) === undefined)
    throw new Error('this project has no log; `ottla start --detach` writes one');
  const path = project.logPath;
  const older = olderPartOf(project.logPath);
  const rotation = (): string => JSON.stringify(diskFileSystem.info(older));
  let seen = rotation();
  const current = bytesOf(path, 0);
  let position = current.length;
  const lines = `${bytesOf(older, 0).toString()}${current.toString()}`.split(/(?<=\n)/);
  print(Buffer.from(lines.slice(Math.max(0, lines.length - tail)).join('')));
  for (let goesOn = follow; goesOn;) {
    await sleep(systemClock, FOLLOW_MS);
    goesOn = await project.hasProcesses();
    if (seen !== (seen = rotation())) {
      print(bytesOf(older, position));
      position = 0;
    }
    const added = bytesOf(path, position);
    position += added.length;
    print(added);
  }
  return 0;
}
