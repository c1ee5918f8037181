import { isErrorCode, type Field, type Message, type Shape } from '../wire/index.ts';

/** The places of error codes in a response: in this struct, and in nested ones. */
interface ErrorPlaces {
  readonly field: string | undefined;
  readonly below: readonly (readonly [field: string, places: ErrorPlaces])[];
}

/** Counts the error codes other than NONE in responses. Their places are found once, from the message's schema. */
export function errorCounter(message: Message): (reply: unknown, counts: Map<number, number>) => void {
  const places = placesIn(message.shape);
  return (reply, counts) => {
    if (places !== undefined) count(reply, places, counts);
  };
}

function placesIn(shape: Shape): ErrorPlaces | undefined {
  const below: (readonly [string, ErrorPlaces])[] = [];
  for (const [name, field] of Object.entries(shape)) {
    const places = placesBelow(field);
    if (places !== undefined) below.push([name, places]);
  }
  const field = Object.keys(shape).find(isErrorCode);
  return field !== undefined || below.length > 0 ? { field, below } : undefined;
}

function placesBelow({ spec }: Field): ErrorPlaces | undefined {
  if (spec.shape !== undefined) return placesIn(spec.shape);
  return spec.element === undefined ? undefined : placesBelow(spec.element);
}

function count(value: unknown, places: ErrorPlaces, counts: Map<number, number>): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    for (const each of value) count(each, places, counts);
    return;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  if (places.field !== undefined) {
    const code = fields[places.field];
    if (typeof code === 'number' && code !== 0) counts.set(code, (counts.get(code) ?? 0) + 1);
  }
  for (const [name, below] of places.below) count(fields[name], below, counts);
}
