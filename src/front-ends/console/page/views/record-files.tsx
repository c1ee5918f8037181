import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ImportStep, Range, RecordQuery } from '../../api.ts';
import { call, importRecords, useCall } from '../calls.ts';
import { count as whole, counted, zonedTime } from '../format.ts';
import { saveFile } from '../parts/code.tsx';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Notice, sentence } from '../parts/states.tsx';
import { toast } from '../parts/toast.tsx';
import { LaterPasses } from './later-passes.ts';
import { recordsChanged } from './record-events.ts';
import { offsetsIn } from './record-list.ts';

/** The same limit as in the server. */
const MAX_FILE_MIB = 64;

export const openExport = (query: RecordQuery): void => openDialog('Export records', <Export query={query} />);

/** The search, start and partition of a query, in words. */
export const Selection = ({
  query: { search, partition, keyHash, offset, timeMs },
}: {
  readonly query: RecordQuery;
}): JSX.Element => (
  <>
    {search !== undefined && (
      <>
        {' '}
        that match <code>{search}</code>
      </>
    )}
    {partition !== undefined && `, in partition ${partition}`}
    {keyHash !== undefined && ', in the partition of the key'}
    {offset !== undefined && `, from offset ${offset}`}
    {timeMs !== undefined && `, from ${zonedTime(timeMs)}`}
  </>
);

function Export({ query }: { readonly query: RecordQuery }): JSX.Element {
  const [share, setShare] = useState<number>();
  const [closing] = useState(() => new AbortController());
  useEffect(() => () => closing.abort(), []);
  const run = async ({ text }: Values): Promise<string> => {
    const format = text('format') === 'csv' ? 'csv' : 'json';
    // The browser can move blobs to its disk.
    const parts: Blob[] = [];
    const gaps = new Set<string>();
    const notes = new Set<string>();
    let count = 0;
    let total = 0;
    const later = new LaterPasses();
    let pass: readonly Range[] | undefined;
    let incarnation: string | undefined;
    for (let rest: readonly Range[] | undefined; rest?.length !== 0;) {
      const step = await call('exportRecords', { ...query, format, rest }, closing.signal);
      if (step.incarnation !== (incarnation ??= step.incarnation))
        throw new Error('The topic was replaced during the export.');
      parts.push(new Blob([step.text]));
      count += step.count;
      for (const gap of step.gaps) gaps.add(gap);
      for (const note of step.notes) notes.add(sentence(note));
      total ||= offsetsIn(step.ranges);
      rest = step.rest;
      pass ??= step.ranges;
      later.note(step);
      if (rest.length === 0) {
        const next = later.next(pass);
        for (const gap of next.gaps) gaps.add(gap);
        rest = pass = next.ranges;
        total += offsetsIn(rest);
      }
      setShare(1 - offsetsIn(rest) / Math.max(1, total));
    }
    const name = query.topic + (gaps.size > 0 ? '.incomplete' : '');
    // Without a byte-order mark, Excel does not read UTF-8.
    if (format === 'csv') saveFile(`${name}.csv`, ['\ufeff', ...parts]);
    else saveFile(`${name}.jsonl`, parts);
    if (gaps.size > 0)
      throw new Error(`The file has ${counted(count, 'record')}, and is incomplete. ${[...gaps].join('. ')}.`);
    return [`Exported ${counted(count, 'record')}.`, ...notes].join(' ');
  };
  return (
    <Form action="Export" canStop run={run}>
      <p>
        Saves all committed records of <code>{query.topic}</code>
        <Selection query={query} />
        {query.until && ', up to where Live was paused'}.
      </p>
      <Field
        label="Format"
        name="format"
        initial={query.columns === undefined ? 'json' : 'csv'}
        hint="CSV puts an apostrophe before text that a spreadsheet would take for a formula. JSON is exact."
        choices={{
          json: 'JSON lines, as of ottla consume --json: keeps every byte',
          csv: `CSV with place, time, key and ${query.columns === undefined ? 'value' : 'the columns'}`,
        }}
      />
      {share !== undefined && <progress aria-label="Export" value={share} />}
    </Form>
  );
}

interface Progress {
  readonly sent: number;
  /** Undefined while the server checks the file. */
  readonly count?: number;
}

/** A step that has begun is awaited also after `signal` aborts, because its records are written and must be counted. */
async function send(
  topic: string,
  { data, text }: Values,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void,
): Promise<string | undefined> {
  const file = data.get('file') as File;
  if (file.size > MAX_FILE_MIB * 2 ** 20)
    throw new Error(`The file is larger than ${MAX_FILE_MIB} MiB. Send it with: ottla produce ${topic} FILE --json`);
  const options = {
    topic,
    encoding: text('encoding'),
    partitions: text('partitions'),
    timestamps: text('timestamps'),
    schemas: text('schemas') || 'ignore',
    encoded: text('encoded') || 'keep',
  };
  const { importId, count } = await importRecords(options, file, signal);
  let step: ImportStep = { sent: 0, isDone: false };
  const sentText = (): string => `Imported ${whole(step.sent)} of ${counted(count, 'record')}.`;
  while (!step.isDone && !signal.aborted) {
    onProgress({ sent: step.sent, count });
    const { upTo } = step;
    step = await call('importStep', { importId }).catch((error: Error) => {
      recordsChanged();
      const known = upTo === undefined ? 'The records' : `The records up to ${upTo} were imported. The others`;
      throw new Error(
        `${sentence(error.message)} ${known} may have arrived: look at the topic before you import them again.`,
      );
    });
  }
  onProgress({ sent: step.sent, count });
  recordsChanged();
  const failure = step.failure === undefined ? '' : ` ${step.failure}`;
  const rest = step.isDone || step.upTo === undefined ? '' : ` The records after ${step.upTo} were not sent.`;
  if (signal.aborted) return void toast(`Stopped. ${sentText()}${failure}${rest}`);
  if (failure !== '') throw new Error(sentText() + failure);
  return `Imported ${counted(count, 'record')}.`;
}

export const openImport = (topic: string): void => openDialog('Import records', <Import topic={topic} />);

function Import({ topic }: { readonly topic: string }): JSX.Element {
  const { data, failure } = useCall('subjects', {});
  const hasSchema = data?.some(({ name }) => name === `${topic}-key` || name === `${topic}-value`);
  const [progress, setProgress] = useState<Progress>();
  const [closing] = useState(() => new AbortController());
  useEffect(() => () => closing.abort(), []);
  const run = (values: Values): Promise<string | undefined> => {
    setProgress({ sent: 0 });
    let hasBegun = false;
    const advance = (next: Progress): void => {
      hasBegun = true;
      setProgress(next);
    };
    return send(topic, values, closing.signal, advance).catch((error: Error) => {
      if (closing.signal.aborted) return void toast(hasBegun ? error.message : 'Stopped. Nothing was imported.');
      if (!hasBegun) setProgress(undefined);
      throw error;
    });
  };
  // A second attempt would send the first records again, also if no response has confirmed them.
  const isBlocked = (data ?? failure) === undefined || progress?.count !== undefined;
  return (
    <Form action="Import" canStop isBlocked={isBlocked} run={run}>
      <Field
        label="File"
        name="file"
        type="file"
        required
        hint='An export, the output of ottla consume --json, or lines such as {"key": "a", "value": {"n": 1}}.'
      />
      <div class="fields">
        <Field label="Partitions" name="partitions" choices={{ keep: 'As in the file', new: 'By the key' }} />
        <Field label="Timestamps" name="timestamps" choices={{ keep: 'As in the file', new: 'Now' }} />
        <Field label="Encoding" name="encoding" choices={{ '': 'UTF-8 or UTF-16', 'windows-1252': 'Windows-1252' }} />
        {hasSchema && (
          <Field
            label="Records without a schema"
            name="schemas"
            choices={{ follow: "Use the topic's", ignore: 'Send as they are' }}
          />
        )}
        {hasSchema && (
          <Field
            label="Records with a schema"
            name="encoded"
            choices={{ keep: 'Keep their schema', new: "Encode with the topic's" }}
          />
        )}
      </div>
      {progress && (
        <progress
          aria-label="Import"
          {...(progress.count !== undefined && { value: progress.sent, max: progress.count })}
        />
      )}
      {failure && failure.kind !== 'off' && (
        <Notice>Whether the topic has a schema is unknown. {sentence(failure.message)}</Notice>
      )}
    </Form>
  );
}
