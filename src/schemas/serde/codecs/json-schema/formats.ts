/**
 * The values of `format` that Confluent's serializer for Java checks. Up to draft 7 it uses everit-json-schema, whose formats these
 * are. For later drafts it uses json-sKema, which takes `format` as an annotation.
 */
import { domainToASCII } from 'node:url';
import { IPV4_REGEX, IPV6_REGEX } from 'valibot';
import { interruptibleJavaPattern, javaScriptPattern } from '../../../../adapters/regex/index.ts';
import type { Draft } from '../../../schema-json/index.ts';
import { isDay } from '../../times.ts';

type Test = (text: string) => boolean;

const matching = (source: string): Test => RegExp.prototype.test.bind(new RegExp(`^(?:${source})$`));

/** In a time with a date, Java takes the days up to 31 in every month. It knows no leap second. */
const DATE = String.raw`\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])`;
const ZONE = String.raw`(?:Z|[+-](?:(?:0\d|1[0-7]):[0-5]\d|18:00))`;
const TIME = String.raw`(?:(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?|24:00:00(?:\.0{1,9})?)${ZONE}`;
const LABEL = String.raw`[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?`;
const WORD = String.raw`(?:(?:[^\0- \x7f()<>@,;:\\".[\]]|\\.)+|"(?:[^"\\]|\\.)*")`;
const MAX_HOST_LENGTH = 253;
const MAX_USER_LENGTH = 64;

const [isDate, isAsciiHost] = [matching(DATE), matching(String.raw`(?:${LABEL}\.)*${LABEL}\.?`)];
const isIPv4: Test = (text) => IPV4_REGEX.test(text);
const isIPv6: Test = (text) => IPV6_REGEX.test(text);
const isUser = matching(String.raw`${WORD}(?:\.${WORD})*`);

/** Java also looks the last label up in its list of top-level domains. */
const isHost: Test = (text) =>
  text.length <= MAX_HOST_LENGTH &&
  !/\.\d+$/.test(text) &&
  isAsciiHost(/[^\0-\x7f]/.test(text) ? domainToASCII(text) : text.toLowerCase());

function isEmail(text: string): boolean {
  const at = text.lastIndexOf('@');
  const host = text.slice(at + 1);
  const address = /^\[(.*)\]$/.exec(host)?.[1];
  if (at < 1 || at > MAX_USER_LENGTH || !isUser(text.slice(0, at))) return false;
  return address === undefined ? isHost(host) && /\.[^.]+$/.test(host) : isIPv4(address) || isIPv6(address);
}

const SCHEME = /^[a-z][a-z\d+.-]*:[^#]/i;
const isReference: Test = (text) =>
  !/[\0- \x7f"<>\\^`{|}]|%(?![\da-f]{2})|#[^#]*#|^[^/]*\/\/$/i.test(text) &&
  (SCHEME.test(text) || !/^[^/?#:]*:/.test(text));
const isPointer: Test = (text) => /^(?:\/|$)/.test(text) && !/~(?![01])/.test(text);

const OF_DRAFT_4: Readonly<Record<string, Test>> = {
  'date-time': matching(`${DATE}T${TIME}`),
  email: isEmail,
  hostname: isHost,
  ipv4: isIPv4,
  ipv6: (text) => isIPv6(text.replace(/\/\d{1,3}$/, '')),
  uri: isReference,
};
const OF_DRAFT_6: typeof OF_DRAFT_4 = {
  ...OF_DRAFT_4,
  'json-pointer': isPointer,
  uri: (text) => isReference(text) && (SCHEME.test(text) || text.startsWith('//')),
  'uri-reference': isReference,
  'uri-template': (text) => !/[{}]/.test(text.replace(/\{[^{}]+\}/g, '')),
};
const OF_DRAFT_7: typeof OF_DRAFT_4 = {
  ...OF_DRAFT_6,
  date: (text) => isDate(text) && isDay(text),
  regex: (text) => javaScriptPattern(text) !== undefined || typeof interruptibleJavaPattern(text) !== 'string',
  'relative-json-pointer': (text) => /^\d/.test(text) && isPointer(text.replace(/^(?:0|\d+)(?:#$)?/, '')),
  time: matching(TIME),
  uri: (text) => isReference(text) && SCHEME.test(text),
};
const FORMATS: Partial<Record<Draft, typeof OF_DRAFT_4>> = { 4: OF_DRAFT_4, 6: OF_DRAFT_6, 7: OF_DRAFT_7 };

/** Undefined for a format that is not checked. @param draft that of the root schema */
export function formatTest(format: string, draft: Draft): Test | undefined {
  const tests = FORMATS[draft] ?? {};
  return Object.hasOwn(tests, format) ? tests[format] : undefined;
}
