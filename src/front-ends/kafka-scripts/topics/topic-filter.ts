import { compileJavaPattern } from '../../../adapters/regex/index.ts';
import { fail } from '../failures.ts';

export type TopicFilter = (name: string) => boolean;

/** Accepts the names that a regular expression of Java matches as a whole. */
export function patternFilter(text: string): TopicFilter {
  const pattern = compileJavaPattern(text);
  return typeof pattern === 'string' ? fail(`${text} is an invalid regex.`) : (name) => pattern.matches(name);
}

/** Kafka's IncludeList: a comma means "or"; spaces and enclosing quotes are ignored. Without a list, all names pass. */
export function includeList(list: string | undefined): TopicFilter {
  if (list === undefined) return () => true;
  const text = list
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+|["']+$/g, '');
  return /^[\w-]*$/.test(text) ? (name) => name === text : patternFilter(text);
}
