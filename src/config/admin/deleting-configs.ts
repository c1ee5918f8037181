/** The configs of a topic by which a broker deletes records. */

const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value));
const isLower = (from: string, to: string): boolean => limitOf(to) < limitOf(from);
const isTrue = (value: string): boolean => value.trim().toLowerCase() === 'true';

/** Whether a change from one value to another can delete records. */
const DELETES = new Map<string, (from: string, to: string) => boolean>([
  ['cleanup.policy', (from, to) => to.split(',').some((policy) => !from.includes(policy.trim().toLowerCase()))],
  ['retention.ms', isLower],
  ['retention.bytes', isLower],
  ['delete.retention.ms', isLower],
  ['min.compaction.lag.ms', isLower],
  ['remote.storage.enable', (from, to) => isTrue(from) && !isTrue(to)],
  ['remote.log.delete.on.disable', (from, to) => !isTrue(from) && isTrue(to)],
]);

export const isDeletingConfig = (name: string): boolean => DELETES.has(name);

export const deletesRecords = (name: string, from: string, to: string): boolean =>
  DELETES.get(name)?.(from, to) === true;
