/** What operators and disks do to the files of a stopped broker. */
import assert from 'node:assert/strict';
import { silentLogger, type FileSystem } from '../../../src/base/index.ts';
import { prepareRepair, repair, verifyDirectory, type Finding } from '../../../src/storage/inspection/index.ts';
import { TOPIC } from './client.ts';
import { DISKS, type SimulatedCluster } from './cluster.ts';

interface Target {
  readonly cluster: SimulatedCluster;
  readonly fs: FileSystem;
  /** The disk and the folder of one partition. */
  readonly disk: string;
  readonly folder: string;
  /** A copy of the disks from an earlier shutdown. */
  readonly backup: FileSystem | undefined;
}

const DAMAGE = {
  'wiped disks': ({ fs }) => DISKS.forEach((disk) => fs.removeTree(disk)),
  'a replaced disk': ({ fs, disk }) => fs.removeTree(disk),
  'a deleted partition folder': ({ fs, folder }) => fs.removeTree(folder),
  'a deleted segment': (target) => target.fs.remove(anySegment(target)),
  'an emptied segment': (target) => target.fs.replaceFile(anySegment(target), ''),
  'a repaired log': flipAndRepair,
  'a backup of all disks': (target) => DISKS.forEach((disk) => restore(target, disk)),
  'a backup of one disk': (target) => restore(target, target.disk),
  'a backup of one partition': (target) => restore(target, target.folder),
} satisfies Record<string, (target: Target) => void>;

export type Damage = keyof typeof DAMAGE;
export const DAMAGES = Object.keys(DAMAGE) as Damage[];
export const needsBackup = (damage: Damage): boolean => damage.includes('backup');
/** Only a clean shutdown lists all segments. */
export const isFoundAfterCrash = (damage: Damage): boolean => !damage.endsWith('segment');

/** Damages the first partition of the topic, and others with it. */
export function inflict(damage: Damage, cluster: SimulatedCluster, fs: FileSystem, backup?: FileSystem): void {
  const disk = DISKS.find((each) => fs.info(`${each}/${TOPIC}-0`) !== undefined);
  assert(disk !== undefined, 'the broker has the partition');
  DAMAGE[damage]({ cluster, fs, disk, folder: `${disk}/${TOPIC}-0`, backup });
}

function anySegment({ cluster, fs, folder }: Target): string {
  const paths = fs.list(folder).map((name) => `${folder}/${name}`);
  return cluster.random.pick(paths.filter((path) => path.endsWith('.log') && fs.info(path)?.size !== 0));
}

function flipAndRepair(target: Target): void {
  const { cluster, fs, disk } = target;
  const { random } = cluster;
  const path = anySegment(target);
  const bytes = fs.readFile(path);
  // The last byte of the first or of the last batch, which the crc covers.
  const position = random.pick([bytes.readInt32BE(8) + 11, bytes.length - 1]);
  bytes.writeUInt8(bytes.readUInt8(position) ^ 0xff, position);
  fs.replaceFile(path, bytes);
  repairDisk(cluster, fs, disk);
}

/** Does what `ottla log repair` does. */
export function repairDisk({ random, time }: SimulatedCluster, fs: FileSystem, disk: string): void {
  prepareRepair(fs, disk);
  const findings: Finding[] = [];
  for (const _ of verifyDirectory(fs, disk, (finding) => void findings.push(finding)));
  repair(findings, {
    fs,
    clock: time.clock,
    random,
    logger: silentLogger,
    directory: disk,
    damagedDirectory: '/damaged',
  });
}

function restore(target: Target, path: string): void {
  const { fs, backup } = target;
  assert(backup !== undefined, 'there is a backup');
  if (backup.info(path)?.isDirectory === false) return fs.replaceFile(path, backup.readFile(path));
  fs.removeTree(path);
  fs.makeDirectory(path);
  for (const name of backup.list(path)) restore(target, `${path}/${name}`);
}
