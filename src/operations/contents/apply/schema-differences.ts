import { RegistryRequestError, subjectPath, type RegistryClient } from '../../../schemas/serde/index.ts';
import { configPath, LATEST, levelAt, unlessMissing, type Registration, type Subject } from '../files/schemas.ts';
import type { Wanted } from '../files/wanted.ts';
import type { Cluster, Difference } from './difference.ts';

const INVALID_SCHEMA = 422;

interface Compatibility {
  readonly is_compatible: boolean;
  readonly messages?: readonly string[];
}

export async function schemaDifferences(cluster: Cluster, subjects: Wanted['subjects']): Promise<Difference[]> {
  const differences = new Map<string, Difference>();
  if (subjects.size === 0) return [];
  const registry = await cluster.registry();
  const levels: Difference[] = [];
  for (const [subject, { versions, compatibility }] of subjects) {
    const change = await levelChange(registry, subject, compatibility);
    if (change !== undefined) levels.push(change.difference);
    const changedFirst = versions
      .flatMap(({ references }) => references)
      .filter((each) => differences.get(each.subject)?.kind === 'change');
    const difference = await differenceOf(registry, subject, versions, changedFirst, change).catch(
      (error: unknown): Difference => {
        if (!(error instanceof RegistryRequestError) || error.status !== INVALID_SCHEMA) throw error;
        return { resource: `subject ${subject}`, kind: 'impossible', text: (error as Error).message };
      },
    );
    if (difference !== undefined) differences.set(subject, difference);
  }
  return [...levels, ...differences.values()];
}

interface LevelChange {
  readonly difference: Difference;
  /** The registry checks schemas with this level until the change. */
  readonly from: string;
  readonly to: string;
}

async function levelChange(
  registry: RegistryClient,
  subject: string,
  to: Subject['compatibility'],
): Promise<LevelChange | undefined> {
  const path = configPath(subject);
  if (to === undefined || (await levelAt(registry, path)) === to) return undefined;
  const from = (await levelAt(registry, `${path}?defaultToGlobal=true`)) ?? 'BACKWARD';
  const text = `set the compatibility level to ${to}${from === to ? '' : ` instead of ${from}`}`;
  const apply = (): Promise<unknown> => registry.request('PUT', path, { compatibility: to });
  return { from, to, difference: { resource: `subject ${subject}`, kind: 'change', text, apply } };
}

/** Whether each schema that passes one level passes the other too. */
function implies(level: string, other: string): boolean {
  const [direction, reach] = level.split('_');
  const [otherDirection, otherReach] = other.split('_');
  return (
    other === 'NONE' ||
    ((direction === 'FULL' || direction === otherDirection) && (!otherReach || reach === otherReach))
  );
}

/** @param changedFirst the references to subjects that get a new version before this one */
async function differenceOf(
  registry: RegistryClient,
  subject: string,
  versions: readonly Registration[],
  changedFirst: Registration['references'],
  change: LevelChange | undefined,
): Promise<Difference | undefined> {
  const resource = `subject ${subject}`;
  const path = subjectPath(subject);
  const registration = (open: readonly Registration[], text: string): Difference => ({
    resource,
    kind: 'change',
    text,
    async apply() {
      for (const each of open) await registry.request('POST', `${path}/versions`, each);
    },
  });
  const versionOf = async (method: string, at: string, body?: Registration): Promise<number | undefined> =>
    (await registry.request<{ version: number }>(method, at, body).catch(unlessMissing))?.version;
  if (versions.length === 0) return undefined;
  const latest = await versionOf('GET', `${path}/versions/latest`);
  const pending: string[] = [];
  for (const { subject: other, version = LATEST } of changedFirst)
    if (version === LATEST || (await versionOf('GET', `${subjectPath(other)}/versions/${version}`)) === undefined)
      pending.push(other);
  if (pending[0] !== undefined) {
    const text = `with the new version of ${pending[0]}, without which the registry cannot check it`;
    if (latest === undefined) return registration(versions, `register, ${text}`);
    return registration(versions.slice(-1), `register a new version, ${text}`);
  }
  // Versions before the last registered one are left out, because each would become the latest.
  const open: Registration[] = [];
  let found: number | undefined;
  for (const each of versions.toReversed()) {
    found = latest === undefined ? undefined : await versionOf('POST', path, each);
    if (found !== undefined) break;
    open.unshift(each);
  }
  if (open[0] === undefined) {
    const text = `the file has version ${found}, and the registry keeps the newer version ${latest}`;
    return found === latest ? undefined : { resource, kind: 'impossible', text };
  }
  const { from = 'NONE', to = 'NONE' } = latest === undefined ? {} : (change ?? {});
  let isChecked = implies(from, to);
  for (const each of open) {
    const isFirst = each === open[0];
    // Later versions follow one that is not registered yet. Without `verbose`, an invalid one is an error.
    const answer = await registry
      .request<Compatibility>('POST', `/compatibility${path}/versions?verbose=${isFirst && implies(to, from)}`, each)
      .catch((error: unknown) => (latest === undefined ? unlessMissing(error) : Promise.reject(error as Error)));
    if (!isFirst || answer?.is_compatible !== false) continue;
    isChecked = to === 'NONE';
    if (!implies(to, from)) continue;
    const problem = latest === undefined ? 'invalid' : `incompatible with version ${latest}`;
    return { resource, kind: 'impossible', text: `the schema is ${problem}: ${answer.messages?.[0] ?? ''}` };
  }
  const count = latest === undefined ? '' : open.length === 1 ? ' a new version' : ` ${open.length} new versions`;
  return registration(
    open,
    `register${count}${isChecked ? '' : `, which the registry can check only with the level ${to}`}`,
  );
}
