import type { Properties } from '../../config/index.ts';

/** Client properties are invalid. The message names the property and contains no secret. */
export class ClientPropertiesError extends Error {
  override readonly name = 'ClientPropertiesError';
}

/** A whole number from 0, for librdkafka also in hex; undefined if the property is not set. */
export function numberIn(properties: Properties, name: string): number | undefined {
  const text = properties.get(name);
  if (text === undefined) return undefined;
  if (/^(\+?\d+|0x[\da-f]+)$/i.test(text)) return Number(text);
  throw new ClientPropertiesError(`${name} is "${text}": expected a whole number from 0`);
}

/** One of `choices`, in any letter case; undefined if the property is not set. */
export function choiceIn<const C extends string>(
  properties: Properties,
  name: string,
  choices: readonly C[],
): C | undefined {
  const text = properties.get(name);
  const choice = choices.find((each) => each.toLowerCase() === text?.toLowerCase());
  if (text === undefined || choice !== undefined) return choice;
  throw new ClientPropertiesError(`${name} is "${text}": expected one of ${choices.join(', ')}`);
}

/** Also accepts the short forms of librdkafka. */
export function booleanIn(properties: Properties, name: string): boolean | undefined {
  const text = properties.get(name);
  if (text === undefined) return undefined;
  if (/^(true|t|1|false|f|0)$/i.test(text)) return /^[t1]/i.test(text);
  throw new ClientPropertiesError(`${name} is "${text}": expected one of true, false`);
}
