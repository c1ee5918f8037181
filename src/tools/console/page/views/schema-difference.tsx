import { diffLines } from 'diff';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { SchemaVersion } from '../../api.ts';
import { useCall } from '../calls.ts';
import { indented } from '../format.ts';
import { Empty, Loaded, Notice } from '../parts/states.tsx';

const MAX_DIFF_MS = 1_000;

type Schema = Pick<SchemaVersion, 'type' | 'text'>;

export const textOf = ({ type, text }: Schema): string => (type === 'PROTOBUF' ? text.trimEnd() : indented(text));

interface DifferenceProps {
  readonly subject: string;
  /** The older version. */
  readonly base: number;
  readonly shown: Schema;
  /** The reasons why the registry has refused `shown`. The lines of their fields are marked. */
  readonly reasons?: readonly string[];
}

export function Difference({ subject, base, shown, reasons = [] }: DifferenceProps): JSX.Element {
  const older = useCall('schema', { subject, version: base });
  const parts = useMemo(
    () => older.data && diffLines(`${textOf(older.data)}\n`, `${textOf(shown)}\n`, { timeout: MAX_DIFF_MS }),
    [older.data, shown],
  );
  const fields = reasons.flatMap((reason) => fieldLine(reason, shown, older.data) ?? []);
  const lines = (text: string, sign: string) =>
    text
      .split(/(?<=\n)/)
      .map((line) => (fields.some((isField) => isField(line)) ? <mark ref={reveal}>{sign + line}</mark> : sign + line));
  return (
    <Loaded from={older}>
      {() =>
        parts === undefined ? (
          <Empty title="The versions differ too much to compare" />
        ) : (
          <pre class="code diff" tabIndex={0} role="group" aria-label="Differences">
            {parts.map(({ added, removed, value }, at) =>
              added ? (
                <ins key={at}>{lines(value, '+ ')}</ins>
              ) : removed ? (
                <del key={at}>{lines(value, '- ')}</del>
              ) : (
                <span key={at}>{lines(value, '  ')}</span>
              ),
            )}
          </pre>
        )
      }
    </Loaded>
  );
}

function reveal(mark: HTMLElement | null): void {
  requestAnimationFrame(() => mark?.closest('pre')?.querySelector('mark')?.scrollIntoView({ block: 'center' }));
}

/** The name of the last field on a path into an Avro schema. */
function avroField(steps: readonly string[], text: string): string | undefined {
  let name: string | undefined;
  try {
    let node = JSON.parse(text) as Record<string, unknown> | undefined;
    for (const [at, step] of steps.entries()) {
      node = node?.[step] as typeof node;
      if (steps[at - 1] === 'fields' && typeof node?.['name'] === 'string') name = node['name'];
    }
  } catch {
    return undefined;
  }
  return name;
}

/** Returns a test for the line that declares the field of a reason. The reasons are those of Confluent's registry. */
function fieldLine(reason: string, newer: Schema, older: Schema | undefined): ((line: string) => boolean) | undefined {
  const steps = /(?:path|at) '#?(\/[^']*)'/.exec(reason)?.[1]?.split('/').slice(1) ?? [];
  const last = steps.at(-1) ?? '';
  if (newer.type === 'PROTOBUF')
    return /^\d+$/.test(last)
      ? (line) => new RegExp(`=\\s*${last}\\s*[;[]`).test(line)
      : (line) => line.trim().split(/[\s{]+/)[1] === last;
  if (newer.type === 'JSON') {
    const at = steps.findLastIndex((step) => step === 'properties' || step === 'required');
    return (line) => line.trim().startsWith(`${JSON.stringify(at < 0 ? last : (steps[at + 1] ?? last))}:`);
  }
  // The path leads into the schema that reads, which the reason names first.
  const reader = /the (old|new) schema/.exec(reason)?.[1] === 'old' ? older : newer;
  const name = /^The field '([^']+)'/.exec(reason)?.[1] ?? avroField(steps, reader?.text ?? '');
  return name === undefined ? undefined : (line) => line.includes(`"name": ${JSON.stringify(name)}`);
}

export interface Refused {
  readonly shown: Schema;
  readonly base: number;
  readonly reasons: readonly string[];
}

/** Undefined if the message of the registry is about something else than compatibility. */
export function refusalOf(message: string, shown: Schema, latest: number): Refused | undefined {
  const [details = ''] = message.split('{oldSchema:');
  const reasons = [...details.matchAll(/description:["'](.*?)["'](?:\}|, additionalInfo:'(.*?)'\})/g)].map(
    ([, text = '', info = '']) => (info === '' || text.includes(`'${info}'`) ? text : `${text} (${info})`),
  );
  const base = Number(/\{oldSchemaVersion: (\d+)\}/.exec(details)?.[1] ?? latest);
  return reasons.length === 0 ? undefined : { shown, base, reasons };
}

export const Refusal = ({ subject, refused }: { readonly subject: string; readonly refused: Refused }): JSX.Element => (
  <>
    <Notice tone="bad">
      The schema is incompatible with version {refused.base}.
      <ul class="loss">
        {refused.reasons.map((reason) => (
          <li key={reason}>{reason}.</li>
        ))}
      </ul>
    </Notice>
    <div class="card preview">
      <Difference subject={subject} {...refused} />
    </div>
  </>
);
