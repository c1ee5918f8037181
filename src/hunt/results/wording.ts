/** Records and the output of programs, as the report shows them. */
import { isReadable } from '../../base/index.ts';
import { describeFinding } from '../../observing/index.ts';
import { RESULTS, type Written } from '../history/history.ts';
import { lastLinesOf } from '../service/program.ts';
import type { Run } from './run.ts';

const SHOWN_CHARACTERS = 100;

function quoted(bytes: Buffer, length: number): string {
  const text = bytes.toString();
  const readable = /^\{"[^\n]*$/.test(text) ? text : JSON.stringify(text);
  const shown = isReadable(bytes, true) ? readable : `0x${bytes.toString('hex')}`;
  return shown.length > length ? `${shown.slice(0, length)}...` : shown;
}

export const named = ({ topicName, key, value }: Written, length = SHOWN_CHARACTERS): string =>
  topicName === RESULTS && value !== null
    ? `the text ${quoted(value, length)}`
    : `${key === null ? '' : `key ${quoted(Buffer.from(key, 'latin1'), length)}, `}${value === null ? 'no value' : `value ${quoted(value, length)}`}`;

const outputOf = (who: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${who} printed at the end:`, ...lines.map((line) => `  | ${line}`)];

export const commandOutputOf = ({ command }: Run): string[] =>
  outputOf('The command', lastLinesOf(command ? [command] : []));

/** What can explain a run that gave no verdict. */
export const evidenceOf = (run: Run): string[] => [
  ...commandOutputOf(run),
  ...outputOf('The application', lastLinesOf(run.instances)),
  ...(run.findings.length === 0 ? [] : ['The brokers have noticed:']),
  ...run.findings.flatMap((finding) => describeFinding(finding).split('\n')),
];
