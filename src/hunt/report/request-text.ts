/** How the timeline shows a request to a dependency. Reports end up in the logs of CI, so it hides whatever may be a sign-in. */
import type { RelayedRequest } from '../service/relay.ts';

const SHOWN_CHARACTERS = 80;
/** PostgreSQL needs up to five requests for a sign-in, and some of them have nothing but the password. */
const SIGN_IN_REQUESTS = 6;
const SIGN_IN_WORDS =
  /auth(?!ors?\b)|passw|pwd|log[_-]?[io]n|sign[_-]?in|secret|token|credential|sasl|scram|api[_-]?key|\b(user|pass|identified)\b/i;
/** The first words of SQL and HTTP. */
const COMMANDS = /^(begin|start|commit|rollback|select|insert|update|delete|with|get|put|post|patch|head)( |;|$)/i;
const POSTGRES_PASSWORD = /^p\0\0/;
/** The type and the length of a message, whose last byte can look like a letter. */
const POSTGRES_HEADER = /^[A-Z]\0\0.{2}/s;
const TLS_RECORD_TYPES = [0x14, 0x15, 0x16, 0x17];
/** A query and the headers can have a key. */
const HTTP_METHOD_AND_PATH = /^([A-Z]+ )(?:\w+:\/\/[^/ ]*)?(\/[^\s?;]*)\S* HTTP\/1/;
/** Shorter runs are mostly parts of binary numbers. */
const PRINTABLE_RUNS = /[^\p{C}\ufffd]{3,}/gu;
const REDIS_LENGTH = /^[*$]\d+$/;

function printablePartOf({ text }: RelayedRequest): string {
  if (TLS_RECORD_TYPES.includes(text.charCodeAt(0)) && text.charCodeAt(1) === 3) return '';
  const bytes = Buffer.from(
    HTTP_METHOD_AND_PATH.exec(text)?.slice(1).join('') ?? text.replace(POSTGRES_HEADER, ''),
    'latin1',
  );
  const runs = (bytes.toString().match(PRINTABLE_RUNS) ?? []).filter((run) => !REDIS_LENGTH.test(run));
  const printable = runs.join(' ').replace(/\s+/g, ' ').trim();
  return printable.length > SHOWN_CHARACTERS ? `${printable.slice(0, SHOWN_CHARACTERS)}...` : printable;
}

const firstWordOf = (text: string): string | undefined => text.split(' ', 1)[0];

/** @param seen requests that show which commands the service sends long after its sign-in */
export function requestDescriber(seen: readonly RelayedRequest[]): (request: RelayedRequest) => string {
  const isEarly = ({ numberInConnection }: RelayedRequest): boolean => numberInConnection <= SIGN_IN_REQUESTS;
  const commands = new Set(seen.filter((each) => !isEarly(each)).map((each) => firstWordOf(printablePartOf(each))));
  return (request) => {
    const text = printablePartOf(request);
    if (text === '') return 'a request without readable text';
    const isWork = !isEarly(request) || COMMANDS.test(text) || commands.has(firstWordOf(text));
    const maySignIn = !isWork || SIGN_IN_WORDS.test(text) || POSTGRES_PASSWORD.test(request.text);
    return maySignIn ? 'a request that may be a sign-in' : `"${text}"`;
  };
}
