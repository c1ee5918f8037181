/** Names with parts that differ between two runs of a test, such as `shop-4711` or `aiokafka-0.12.0`. `*` stands for such a part. */
import { hostname } from 'node:os';

const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const VERSION = '\\d+(?:\\.\\d+)+';
/** Numbers below 100, as in `producer-1` or `topic2`, are the same in each run. */
const NUMBER_OR_HASH = '\\d{3,}|(?=[a-z0-9]*\\d(?:[a-z]|\\d\\d))[a-z0-9]{5,}';

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
/** Only a host name that follows `@`, because a machine may be called `shop` too. */
const host = (): string => `(?<=@)${literal(hostname())}`;

let varying: RegExp | undefined;

export function stableName(name: string): string {
  varying ??= new RegExp(`(?<![a-z0-9])(?:${host()}|${UUID}|${VERSION}|${NUMBER_OR_HASH})(?![a-z0-9])`, 'gi');
  return name.replace(varying, '*');
}

/** Whether the name differs from the pattern only where that has `*`, whatever it has there. */
export const resembles = (pattern: string, name: string): boolean =>
  new RegExp(`^${pattern.split('*').map(literal).join('.+')}$`).test(name);

export const fitsName = (pattern: string, name: string | null): boolean =>
  pattern === name || (name !== null && pattern.includes('*') && pattern === stableName(name));
