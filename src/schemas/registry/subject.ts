/**
 * Subjects in contexts. `:.ctx:name` is the subject `name` in the context `.ctx`; a name without a prefix is in the default
 * context `.`. `:.ctx:` alone stands for the config and mode of the context.
 */
export interface Subject {
  readonly context: string;
  readonly name: string;
}

export const DEFAULT_CONTEXT = '.';
/** The context whose config and mode apply to a subject if neither the subject nor its own context has any. */
export const GLOBAL_CONTEXT = '.__GLOBAL';
export const GLOBAL_SUBJECT = '__GLOBAL';
export const EMPTY_SUBJECT = '__EMPTY';
/** Prefix that selects the subjects of all contexts. */
export const ANY_CONTEXT = ':*:';

export function parseSubject(text: string): Subject {
  if (!text.startsWith(':.')) return { context: DEFAULT_CONTEXT, name: text };
  const end = text.indexOf(':', 2);
  return end < 0 ? { context: text.slice(1), name: '' } : { context: text.slice(1, end), name: text.slice(end + 1) };
}

/** The prefix of a context's subjects; empty for the default context. */
export const contextPrefix = (context: string): string => (context === DEFAULT_CONTEXT ? '' : `:${context}:`);

/** The spelling under which a subject is stored. */
export const canonicalSubject = (text: string): string => {
  const { context, name } = parseSubject(text);
  return contextPrefix(context) + name;
};

/** Resolves a subject that a schema or config of `parent` names: without a context, it is in the context of `parent`. */
export function subjectInContextOf(parent: string, text: string): string {
  const { context, name } = parseSubject(text);
  return context === DEFAULT_CONTEXT ? contextPrefix(parseSubject(parent).context) + name : canonicalSubject(text);
}

/** Whether `scope` is the subject itself, its context, or the global context. */
export function isInScope(scope: string, subject: string): boolean {
  if (scope === subject) return true;
  const { context, name } = parseSubject(scope);
  return name === '' && (context === GLOBAL_CONTEXT || context === parseSubject(subject).context);
}
