import { types } from 'node:util';

/** The part of `Temporal.Instant` that is used here. Not each runtime has `Temporal`. */
interface Instant {
  readonly epochMilliseconds: number;
  /** Throws for a text without an offset. */
  equals(other: string): boolean;
  toJSON(): string;
}

/** Also for one of another realm, or of a polyfill. */
export const isInstant = (value: unknown): value is Instant =>
  typeof value === 'object' && Object.prototype.toString.call(value) === '[object Temporal.Instant]';

/** The ISO text of a `Date` or a `Temporal.Instant`; undefined for other values. */
export const instantText = (value: unknown): string | undefined =>
  types.isDate(value) ? value.toISOString() : isInstant(value) ? value.toJSON() : undefined;
