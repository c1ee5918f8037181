export const MAX_TOPIC_NAME_LENGTH = 249;
/** Characters of a name that an error message quotes. */
const MAX_QUOTED = 1_000;
const LEGAL = /^[a-zA-Z0-9._-]+$/;

/** The topic of the metadata log. Clients cannot create it. */
export const METADATA_TOPIC = '__cluster_metadata';
/** Kafka's fixed id of that topic. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** The error of an invalid topic name, or undefined (the rules of Kafka's Topic.validate). */
export function topicNameProblem(name: string): string | undefined {
  const invalid = (reason: string): string => `Topic name is invalid: ${reason}`;
  if (name === '') return invalid('the empty string is not allowed');
  if (name === '.' || name === '..') return invalid(`'${name}' is not allowed`);
  if (name.length > MAX_TOPIC_NAME_LENGTH)
    return invalid(
      `the length of '${name.slice(0, MAX_QUOTED)}' is longer than the max allowed length ${MAX_TOPIC_NAME_LENGTH}`,
    );
  if (LEGAL.test(name)) return undefined;
  return invalid(`'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`);
}

/** Whether a topic may have this name. */
export function isValidTopicName(name: string): boolean {
  return topicNameProblem(name) === undefined;
}

/** Equal for names that differ only in case, or in '.' and '_'. Undefined for a name without these and without capitals. */
export function collisionKey(name: string): string | undefined {
  return /[._A-Z]/.test(name) ? name.replaceAll('.', '_').toLowerCase() : undefined;
}
