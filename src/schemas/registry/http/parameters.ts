/** Path and query parameters. */
import type { Context } from 'hono';
import { LATEST, type Filter, type SchemaRegistry } from '../registry.ts';
import { errors, RegistryError } from '../registry-error.ts';
import type { Version } from '../state.ts';
import {
  canonicalSubject,
  contextPrefix,
  DEFAULT_CONTEXT,
  EMPTY_SUBJECT,
  GLOBAL_CONTEXT,
  GLOBAL_SUBJECT,
  parseSubject,
  subjectInContextOf,
} from '../subject.ts';

const MAX_VERSION = 2 ** 31 - 1;
/** Variable of Hono's context that contains the subject to which an alias refers. */
export const TARGET = 'target';

export const flag = (context: Context, name: string): boolean => context.req.query(name)?.toLowerCase() === 'true';

/** The part of a list that `offset` and `limit` select. */
export function page<T>(context: Context, items: readonly T[]): readonly T[] {
  const [offset, limit] = [wholeQuery(context, 'offset'), wholeQuery(context, 'limit')];
  return items.slice(Math.max(offset, 0), limit > 0 ? Math.max(offset, 0) + limit : undefined);
}

/** Throws RegistryError 404 for a value that is not a number. */
function wholeQuery(context: Context, name: string): number {
  const text = context.req.query(name) ?? '';
  if (text !== '' && !/^[+-]?\d+$/.test(text)) throw notFound();
  return Number(text);
}

/** The values of a parameter that can be repeated. Throws RegistryError 404 for a value other than `names`. */
export function namesQuery<T extends string>(context: Context, name: string, names: readonly T[]): readonly T[] {
  return (context.req.queries(name) ?? [])
    .filter((value) => value !== '')
    .map((value) => {
      const found = names.find((each) => each === value);
      if (found === undefined) throw notFound();
      return found;
    });
}

const notFound = (): RegistryError => new RegistryError(404, 'HTTP 404 Not Found');

export const formatOf = (context: Context): string => context.req.query('format') ?? '';

export const filterOf = (context: Context): Filter => ({
  deleted: flag(context, 'deleted'),
  deletedOnly: flag(context, 'deletedOnly'),
});

/** The subject in the path. If it names no context, it is in the one at the beginning of the path. */
export function subjectOf(context: Context): string {
  const target: unknown = context.get(TARGET);
  return typeof target === 'string' ? target : inPath(context, context.req.param('subject') ?? '');
}

function inPath(context: Context, subject: string): string {
  const outer = context.req.param('in');
  return outer === undefined ? canonicalSubject(subject) : subjectInContextOf(contextPrefix(contextOf(outer)), subject);
}

export function subjectQuery(context: Context): string | undefined {
  const subject = context.req.query('subject');
  return subject === undefined && context.req.param('in') === undefined ? undefined : inPath(context, subject ?? '');
}

export function prefixOf(context: Context, fallback: string): string {
  const prefix = context.req.query('subjectPrefix');
  const outer = context.req.param('in');
  return outer === undefined ? (prefix ?? fallback) : contextPrefix(contextOf(outer)) + (prefix ?? '');
}

/** `ctx`, `.ctx` and `:.ctx:` name the same context. */
export function contextOf(text: string): string {
  const name = text.replace(/^:|:$/g, '');
  return name.startsWith('.') ? name : `.${name}`;
}

/** The subject or context in the path; null for the global config or mode. */
export function scopeOf(context: Context): string | null {
  if (context.req.param('subject') === undefined && context.req.param('in') === undefined) return null;
  const subject = subjectOf(context);
  return subject === '' || subject === contextPrefix(DEFAULT_CONTEXT) || subject === ':.:' ? null : subject;
}

export function checkSubject(subject: string, isScope: boolean): void {
  const { context, name } = parseSubject(subject);

  const isInvalid = /[\u0000-\u001f\u007f-\u009f]/.test(subject) || name === GLOBAL_SUBJECT || name === EMPTY_SUBJECT;
  if (isInvalid || (!isScope && context === GLOBAL_CONTEXT)) throw errors.invalidSubject(subject);
}

export function idOf(context: Context): number {
  const id = Number(context.req.param('id'));
  if (!Number.isInteger(id)) throw notFound();
  return id;
}

export function versionNumber(context: Context): number {
  const text = context.req.param('version') ?? '';
  const trimmed = text.trim();
  if (trimmed.toLowerCase() === 'latest' || trimmed === '-1') return LATEST;
  const version = /^\+?\d+$/.test(trimmed) ? Number(trimmed) : 0;
  if (version < 1 || version > MAX_VERSION) throw errors.invalidVersion(text);
  return version;
}

export const versionIn = (context: Context, registry: SchemaRegistry, withDeleted: boolean): Promise<Version> =>
  registry.version(subjectOf(context), versionNumber(context), withDeleted);
