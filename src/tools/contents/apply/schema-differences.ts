import { isError } from '../../../base/index.ts';
import { subjectPath, type RegistryClient, type RegistryRequestError } from '../../../services/serde/index.ts';
import { LATEST, type Registration } from '../files/schemas.ts';
import type { Wanted } from '../files/wanted.ts';
import type { Cluster, Difference } from './difference.ts';

/** The registry's codes for a missing subject, version or schema. Any other 404 is from a wrong address. */
const NOT_FOUND = [40401, 40402, 40403];
const INVALID_SCHEMA = 422;

interface Compatibility {
  readonly is_compatible: boolean;
  readonly messages?: readonly string[];
}

function unlessMissing(error: unknown): undefined {
  if (isError(error, 'RegistryRequestError') && NOT_FOUND.includes((error as RegistryRequestError).code))
    return undefined;
  throw error;
}

export async function schemaDifferences(cluster: Cluster, subjects: Wanted['subjects']): Promise<Difference[]> {
  const differences = new Map<string, Difference>();
  if (subjects.size === 0) return [];
  const registry = await cluster.registry();
  for (const [subject, versions] of subjects) {
    const changedFirst = versions
      .flatMap(({ references }) => references)
      .filter((each) => differences.get(each.subject)?.kind === 'change');
    const difference = await differenceOf(registry, subject, versions, changedFirst).catch(
      (error: unknown): Difference => {
        if (!isError(error, 'RegistryRequestError') || (error as RegistryRequestError).status !== INVALID_SCHEMA)
          throw error;
        return { resource: `subject ${subject}`, kind: 'impossible', text: (error as Error).message };
      },
    );
    if (difference !== undefined) differences.set(subject, difference);
  }
  return [...differences.values()];
}

/** @param changedFirst the references to subjects that get a new version before this one */
async function differenceOf(
  registry: RegistryClient,
  subject: string,
  versions: readonly Registration[],
  changedFirst: Registration['references'],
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
  for (const each of open) {
    const isFirst = each === open[0];
    // Later versions follow one that is not registered yet. Without `verbose`, an invalid one is an error.
    const answer = await registry
      .request<Compatibility>('POST', `/compatibility${path}/versions?verbose=${isFirst}`, each)
      .catch((error: unknown) => (latest === undefined ? unlessMissing(error) : Promise.reject(error as Error)));
    if (!isFirst || answer?.is_compatible !== false) continue;
    const problem = latest === undefined ? 'invalid' : `incompatible with version ${latest}`;
    return { resource, kind: 'impossible', text: `the schema is ${problem}: ${answer.messages?.[0] ?? ''}` };
  }
  if (latest === undefined) return registration(open, 'register');
  return registration(open, open.length === 1 ? 'register a new version' : `register ${open.length} new versions`);
}
