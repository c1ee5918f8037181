/** A value is the first message of its schema, unless it names another one as the payload of an Any does. */
import type { Type } from 'protobufjs';
import { annotated, MESSAGE_NAME, UNKNOWN_FIELDS } from '../annotated.ts';
import { attempt, hasFields } from './objects.ts';
import { hasOwnForm } from './protobuf-types.ts';
import { fieldsOf, toMessage } from './protobuf-writing.ts';

export const nameOf = (type: Type): string => type.fullName.slice(1);

/** The values of the fields do not count, because an edit can make them fit. */
export const hasFieldsOf = (type: Type, value: unknown): boolean =>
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
