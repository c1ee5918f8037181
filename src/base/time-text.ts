import { Date } from './node-globals.ts';

/** An ISO timestamp in UTC, such as `2026-12-18T16:22:12.052Z`. @param ms since the epoch */
export const isoTime = (ms: number): string => new Date(ms).toISOString();

/** The local time, such as `17:22:12`. @param ms since the epoch */
export const timeOfDay = (ms: number): string => new Date(ms).toTimeString().slice(0, 8);

/** Reads a time such as `2026-12-18T16:22:12Z`, ms since the epoch; undefined for other text. */
export function parseTime(text: string): number | undefined {
  const ms = Date.parse(text);
  return Number.isNaN(ms) ? undefined : ms;
}

/** For the calendar fields of a time in the local time zone. */
export const localDate = (timeMs: number): Date => new Date(timeMs);
