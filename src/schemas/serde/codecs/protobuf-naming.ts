/** A value is encoded as the first message of its schema, unless its member `@type` names another message. */
import type { Type } from 'protobufjs';
import { annotated, MESSAGE_NAME, UNKNOWN_FIELDS } from '../annotated.ts';
import { attempt, hasFields } from './objects.ts';
import { hasOwnForm } from './protobuf-types.ts';
import { fieldsOf, toMessage } from './protobuf-writing.ts';

export const nameOf = (type: Type): string => type.fullName.slice(1);

/** Compares only the names of the fields, because an edit can change their values. */
const hasFieldsOf = (type: Type, value: unknown): boolean =>
  hasFields(value) && Object.keys(value).every((name) => name === UNKNOWN_FIELDS || fieldsOf(type).has(name));

/** Adds the name to the value of a later message if it could be taken for the first. */
export function withName(type: Type, value: unknown, first: Type): unknown {
  const isAmbiguous = hasOwnForm(first) ? attempt(() => toMessage(first, value)) : hasFieldsOf(first, value);
  if (!isAmbiguous) return value;
  return annotated({ [MESSAGE_NAME]: nameOf(type), ...(hasOwnForm(type) ? { value } : (value as object)) }, value);
}

/** The reverse of `withName`. */
export function withoutName(type: Type, named: object): unknown {
  const { [MESSAGE_NAME]: _, ...rest } = named as Record<string, unknown>;
  return hasOwnForm(type) && Object.keys(rest).join() === 'value' ? rest['value'] : rest;
}

/** For the error of a value that does not fit the first of these messages. Empty if `@type` would not help. */
export function namingAdvice(types: readonly Type[], value: unknown): string {
  const fitting = types.find((type) => hasFieldsOf(type, value));
  if (fitting === types[0]) return '';
  if (fitting !== undefined)
    return `; if it is the message ${nameOf(fitting)}, add "${MESSAGE_NAME}": "${nameOf(fitting)}"`;
  const isMisspelt = hasFields(value) && Object.hasOwn(value, MESSAGE_NAME) && !types.some(hasOwnForm);
  return isMisspelt ? `; to name a message, ${MESSAGE_NAME} must be one of ${types.map(nameOf).join(', ')}` : '';
}
