/** Deletes versions and subjects, and changes configs and modes. */
import { inOrder, type Config, type Mode, type RegistryRecord } from './records.ts';
import { errors, RegistryError } from './registry-error.ts';
import type { Change } from './registration.ts';
import { inScope, type RegistryState, type Version } from './state.ts';
import { contextPrefix, isInScope, parseSubject } from './subject.ts';

export function deleteVersion(
  state: RegistryState,
  subject: string,
  version: number,
  isPermanent: boolean,
): Change<number> {
  const found = version === -1 ? state.latest(subject) : state.version(subject, version);
  if (found === undefined) throw missing(state, subject, version);
  if (found.isDeleted && !isPermanent)
    throw new RegistryError(
      40406,
      `Subject '${subject}' Version ${version} was soft deleted.Set permanent=true to delete permanently`,
    );
  checkWritable(state, subject);
  if (hasAssociations(state, subject)) {
    if (isPermanent) throw errors.associationExists(subject);
    if (!state.versions(subject).some((each) => !each.isDeleted && each !== found))
      throw errors.noActiveVersion(subject);
  }
  checkReferrers(state, found, isPermanent);
  if (!found.isDeleted && isPermanent)
    throw new RegistryError(
      40407,
      `Subject '${subject}' Version ${found.version} was not deleted first before being permanently deleted`,
    );
  if (!isPermanent) return { records: [softDeleted(found)], result: found.version };
  const isLast = state.versions(subject).length === 1;
  return {
    records: [
      { type: 'SCHEMA', subject, version: found.version, value: null },
      ...(isLast ? withoutSettings(state, subject) : []),
    ],
    result: found.version,
  };
}

export function deleteSubject(state: RegistryState, subject: string, isPermanent: boolean): Change<number[]> {
  const versions = state.versions(subject);
  const live = versions.filter(({ isDeleted }) => !isDeleted);
  if (versions.length === 0) throw errors.subjectNotFound(subject);
  if (live.length === 0 && !isPermanent)
    throw new RegistryError(40404, `Subject '${subject}' was soft deleted.Set permanent=true to delete permanently`);
  checkWritable(state, subject);
  if (hasAssociations(state, subject)) throw errors.associationExists(subject);
  const deleted = isPermanent ? versions : live;
  for (const version of deleted) checkReferrers(state, version, isPermanent, subject);
  if (isPermanent && live.length > 0)
    throw new RegistryError(40405, `Subject '${subject}' was not deleted first before being permanently deleted`);
  const result = deleted.map(({ version }) => version);
  if (!isPermanent)
    return { records: [{ type: 'DELETE_SUBJECT', subject, value: { version: result.at(-1) ?? 0 } }], result };
  // The newest first, since versions may refer to earlier ones.
  const records = result
    .toReversed()
    .map((version): RegistryRecord => ({ type: 'SCHEMA', subject, version, value: null }));
  return { records: [...records, ...withoutSettings(state, subject)], result };
}

/** Sets the given fields; null removes a field. */
export function updateConfig(state: RegistryState, subject: string | null, update: Config): Change<Config> {
  checkWritable(state, subject);
  const value = inOrder({ ...state.config(subject), ...update });
  return { records: [{ type: 'CONFIG', subject, value }], result: value };
}

export function deleteConfig(state: RegistryState, subject: string | null): Change<undefined> {
  checkWritable(state, subject);
  return { records: [{ type: 'CONFIG', subject, value: null }], result: undefined };
}

/** Mode IMPORT requires a scope without schemas unless it is forced, because clients choose the ids of imported schemas. */
export function setMode(
  state: RegistryState,
  subject: string | null,
  mode: Mode | null,
  isForced: boolean,
): Change<undefined> {
  const record: RegistryRecord = { type: 'MODE', subject, value: mode === null ? null : { mode } };
  if (mode !== 'IMPORT' || isForced || modeInScope(state, subject) === 'IMPORT')
    return { records: [record], result: undefined };
  const versions = [...state.subjects]
    .filter((each) => subject === null || isInScope(subject, each))
    .flatMap((each) => state.versions(each));
  if (versions.some(({ isDeleted }) => !isDeleted))
    throw errors.notPermitted('Cannot import since found existing subjects');
  for (const version of versions) checkReferrers(state, version, true);
  const removed = versions.map(({ subject, version }): RegistryRecord => ({
    type: 'SCHEMA',
    subject,
    version,
    value: null,
  }));
  const cleared: RegistryRecord[] = subject === null ? [] : [{ type: 'CLEAR_SUBJECT', subject, value: {} }];
  return { records: [...removed, ...cleared, record], result: undefined };
}

/** @param isRecursive whether the modes of all subjects in a context are deleted too */
export function deleteMode(state: RegistryState, subject: string | null, isRecursive: boolean): Change<undefined> {
  const isContext = subject === null || parseSubject(subject).name === '';
  const others =
    isRecursive && isContext
      ? state.subjectsWithMode.filter((each) => each !== subject && (subject === null || isInScope(subject, each)))
      : [];
  return {
    records: [subject, ...others].map((each) => ({ type: 'MODE', subject: each, value: null })),
    result: undefined,
  };
}

export function deleteContext(state: RegistryState, context: string): Change<undefined> {
  if ([...state.subjects].some((subject) => parseSubject(subject).context === context))
    throw new RegistryError(42211, `The specified context '${contextPrefix(context)}' is not empty.`);
  return { records: [{ type: 'CONTEXT', context, value: null }], result: undefined };
}

export const modeInScope = (state: RegistryState, subject: string | null): Mode =>
  inScope(subject, (each) => state.mode(each)) ?? 'READWRITE';

function checkWritable(state: RegistryState, subject: string | null): void {
  if (!modeInScope(state, subject).startsWith('READONLY')) return;
  const context = contextPrefix(parseSubject(subject ?? '').context);
  throw errors.notPermitted(`Subject ${subject} in context ${context} is in read-only mode`);
}

/** Throws RegistryError if other schemas refer to the version. References from the subject `except` do not count. */
function checkReferrers(
  state: RegistryState,
  { subject, version }: Version,
  withDeleted: boolean,
  except?: string,
): void {
  const referrers = state.referrers(subject, version);
  if (referrers.some((referrer) => (withDeleted || !referrer.isDeleted) && referrer.subject !== except))
    throw errors.referenceExists(subject, version);
}

/** A subject with associations cannot be deleted, and keeps at least one version that is not deleted. */
const hasAssociations = (state: RegistryState, subject: string): boolean =>
  state.associations.some((each) => each.subject === subject);

function missing(state: RegistryState, subject: string, version: number): RegistryError {
  return state.versions(subject).length === 0 ? errors.subjectNotFound(subject) : errors.versionNotFound(version);
}

function softDeleted(version: Version): RegistryRecord {
  const { subject, id, schemaType, references, metadata, ruleSet, schema } = version;
  const value = {
    ...{ subject, version: version.version, id, schemaType },
    ...(references.length > 0 && { references }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
    ...{ schema, deleted: true },
  };
  return { type: 'SCHEMA', subject, version: version.version, value };
}

/** Tombstones for the config and mode of a subject, which are deleted together with its last version. */
function withoutSettings(state: RegistryState, subject: string): RegistryRecord[] {
  const records: RegistryRecord[] = [];
  if (state.mode(subject) !== undefined) records.push({ type: 'MODE', subject, value: null });
  if (state.config(subject) !== undefined) records.push({ type: 'CONFIG', subject, value: null });
  return records;
}
