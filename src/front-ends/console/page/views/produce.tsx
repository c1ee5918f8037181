import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { Content, NewContent, RecordDetail, SubjectRow } from '../../api.ts';
import { call, failureOf, newChangeId, useCall } from '../calls.ts';
import { bytes, indented } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Button } from '../parts/layout.tsx';
import { Notice, sentence, Skeleton } from '../parts/states.tsx';
import { recordsChanged } from './record-events.ts';
import { isUnedited, keptContent, modeOf, viewOf, withLineEnds, type Mode } from './sent-again.ts';

type Part = 'key' | 'value';
type Original = Content | null | undefined;
type Draft = { readonly mode: Mode; readonly text: string };

/**
 * @param hasSchema whether the topic has a subject for the part
 * @param sample JSON that fits that subject
 */
function draftOf(original: Original, hasSchema: boolean, sample: string | null | undefined): Draft {
  if (original === undefined) return { mode: hasSchema ? 'schema' : 'text', text: sample ? indented(sample) : '' };
  const mode = modeOf(original);
  return { mode, text: original === null ? '' : viewOf(original, mode) };
}

function contentOf({ text: field }: Values, part: Part, original: Original): NewContent {
  const [mode, text, subject] = [field(`${part}-mode`) as Mode, field(part), field(`${part}-subject`)];
  const message = field(`${part}-message`) || undefined;
  if (mode === 'null' || (part === 'key' && (mode === 'text' || mode === 'schema') && text === '' && !original))
    return null;
  const hasSameSchema = mode !== 'schema' || (subject === '' && message === original?.message);
  const kept = original && hasSameSchema ? keptContent(original, mode, text) : undefined;
  if (kept !== undefined) return kept;
  if (mode === 'base64') return { base64: text };
  if (mode === 'schema') return { json: text, schema: subject || (original?.schemaId ?? ''), message };
  try {
    if (mode === 'json') JSON.parse(text);
  } catch (cause) {
    throw new Error(`The ${part} is not JSON: ${(cause as Error).message}`, { cause });
  }
  return { text: original?.text?.includes('\r') === true ? withLineEnds(text, original.text) : text };
}

/** @param original a record to send again */
export const openProduce = (topic: string, original?: RecordDetail): void =>
  openDialog(original ? 'Send again' : 'Produce a record', <WithSubjects topic={topic} original={original} />, 'wide');

interface ProduceProps {
  readonly topic: string;
  readonly original: RecordDetail | undefined;
}

/** The formats depend on the subjects, so the fields wait for them. */
function WithSubjects(props: ProduceProps): JSX.Element {
  const { data, failure } = useCall('subjects', {});
  const samples = useCall('samples', { topic: props.topic });
  if ((data ?? failure) === undefined || (samples.data ?? samples.failure) === undefined) return <Skeleton />;
  const problem = data === undefined && failure?.kind !== 'off' ? failure?.message : undefined;
  return <Produce {...props} rows={data ?? []} samples={samples.data} problem={problem} />;
}

const PARTS = ['key', 'value'] as const;

function Produce({
  topic,
  original,
  rows,
  samples,
  problem,
}: ProduceProps & {
  readonly rows: readonly SubjectRow[];
  readonly samples: Readonly<Record<Part, string | null>> | undefined;
  readonly problem: string | undefined;
}): JSX.Element {
  const isControlled = useCall('status', {}).data?.hasControl;
  const subjects = rows.map(({ name }) => name);
  const [chosen, setChosen] = useState({ key: `${topic}-key`, value: `${topic}-value` });
  const [drafts, setDrafts] = useState<Readonly<Record<Part, Draft>>>(() => ({
    key: draftOf(original?.key, subjects.includes(`${topic}-key`), samples?.key),
    value: draftOf(original?.value, subjects.includes(`${topic}-value`), samples?.value),
  }));
  const [modes, setModes] = useState({ key: drafts.key.mode, value: drafts.value.mode });
  /** The subjects of the topic that the record does not follow. The user sees them before it is sent. */
  const [ignored, setIgnored] = useState<readonly string[]>([]);
  const [headers, setHeaders] = useState(() => (original?.headers ?? []).map((_, id) => id));
  const [nextId, setNextId] = useState(headers.length);
  /** The last attempt, if its response was lost. */
  const unanswered = useRef<{ readonly json: string; readonly changeId: string }>(undefined);
  const send = async (values: Values): Promise<string | undefined> => {
    const { text, number } = values;
    const lacking = PARTS.filter((part) => {
      const content = contentOf(values, part, original?.[part]);
      return (
        content !== null && !('json' in content) && !('base64' in content && original?.[part]?.schemaId !== undefined)
      );
    })
      .map((part) => `${text('topic').trim()}-${part}`)
      .filter((subject) => subjects.includes(subject));
    if (lacking.some((subject) => !ignored.includes(subject))) return void setIgnored(lacking);
    const key = contentOf(values, 'key', original?.key);
    const hasSameKey = key === null ? original?.key === null : 'base64' in key && key.base64 === original?.key?.base64;
    const isBlank = (id: number): boolean =>
      text(`header-name-${id}`).trim() === '' && original?.headers[id]?.key !== text(`header-name-${id}`);
    if (headers.some(isBlank)) throw new Error('A header has no name. Enter one, or remove the header.');
    const record = {
      topic: text('topic').trim(),
      partition:
        number('partition') ?? (hasSameKey && text('topic').trim() === topic ? original?.partition : undefined),
      key,
      value: contentOf(values, 'value', original?.value),
      headers: headers.map((id) => {
        const [before, typed] = [original?.headers[id]?.value, text(`header-value-${id}`)];
        const name = original?.headers[id]?.key ?? '';
        const isKept = before !== undefined && isUnedited(typed, before?.text ?? '', '');
        return {
          key: isUnedited(text(`header-name-${id}`), name, '') ? name : text(`header-name-${id}`),
          value: isKept ? before && { base64: before.base64 } : { text: typed },
        };
      }),
    };
    const json = JSON.stringify(record);
    const changeId = unanswered.current?.json === json ? unanswered.current.changeId : newChangeId();
    const place = await call('produce', { ...record, changeId }).catch((error: Error) => {
      unanswered.current = failureOf(error).kind === 'gone' ? { json, changeId } : undefined;
      if (unanswered.current === undefined) throw error;
      throw new Error(
        `${sentence(error.message)} The record may have arrived. This button does not send it twice, unless the console has restarted.`,
      );
    });
    recordsChanged();
    return `Sent to ${place.topic}, partition ${place.partition}, offset ${place.offset}.`;
  };
  return (
    <Form
      action={ignored.length > 0 ? 'Send without the schema' : 'Send'}
      isDangerous={ignored.length > 0}
      run={send}
      onInput={({ text }) => {
        for (const part of PARTS) {
          const [before, mode] = [original?.[part], text(`${part}-mode`) as Mode];
          // An unedited field shows the original in the new format.
          if (before && mode !== modes[part] && isUnedited(text(part), drafts[part].text, '\n'))
            setDrafts({ ...drafts, [part]: { mode, text: viewOf(before, mode) } });
        }
        setModes({ key: text('key-mode') as Mode, value: text('value-mode') as Mode });
        setChosen({ key: text('key-subject') || `${topic}-key`, value: text('value-subject') || `${topic}-value` });
        setIgnored([]);
      }}
    >
      <div class="fields">
        <Field label="Topic" name="topic" initial={topic} required />
        <Field
          label="Partition"
          name="partition"
          type="number"
          placeholder={original ? `${original.partition}, or by a changed key` : 'By the key'}
        />
      </div>
      {PARTS.map((part) => (
        <PartFields
          key={part}
          part={part}
          mode={modes[part]}
          draft={drafts[part]}
          original={original?.[part]}
          subjects={subjects}
          isProtobuf={
            original?.[part]?.message !== undefined ||
            rows.some(({ name, type }) => name === chosen[part] && type === 'PROTOBUF')
          }
          topic={topic}
        />
      ))}
      {headers.map((id) => {
        const header = original?.headers[id];
        return (
          <div key={id} class="fields with-button">
            <Field label="Header name" name={`header-name-${id}`} initial={header?.key} />
            <Field
              label="Header value"
              name={`header-value-${id}`}
              initial={header?.value?.text ?? undefined}
              placeholder={header?.value === null ? 'null' : header?.value.text === null ? 'the original bytes' : ''}
            />
            <Button
              kind="icon"
              icon="trash"
              label="Remove the header"
              onClick={() => setHeaders(headers.filter((each) => each !== id))}
            />
          </div>
        );
      })}
      <div>
        <Button
          icon="plus"
          label="Add a header"
          onClick={() => {
            setHeaders([...headers, nextId]);
            setNextId(nextId + 1);
          }}
        />
      </div>
      {isControlled && <p class="muted">Faults do not apply to the records that the console sends.</p>}
      {problem !== undefined && <Notice>Whether the topic has a schema is unknown. {sentence(problem)}</Notice>}
      {ignored.map((subject) => (
        <Notice key={subject}>
          {subject} has a schema, which this record does not use. Consumers that expect it will stop at the record.
        </Notice>
      ))}
    </Form>
  );
}

interface PartProps {
  readonly part: Part;
  readonly mode: Mode;
  readonly draft: Draft;
  readonly original: Original;
  readonly subjects: readonly string[] | undefined;
  readonly isProtobuf: boolean;
  readonly topic: string;
}

function PartFields({ part, mode, draft, original, subjects, isProtobuf, topic }: PartProps): JSX.Element {
  const title = part === 'key' ? 'Key' : 'Value';
  const choices = {
    ...(original &&
      modeOf(original) === 'original' && { original: `Unchanged, ${bytes((original.base64.length * 3) / 4)}` }),
    text: 'Text',
    json: 'JSON',
    schema: 'JSON by a schema',
    base64: 'Base64',
    null: part === 'key' ? 'Null' : 'Null (tombstone)',
  };
  const id = original?.schemaId;
  return (
    <div class="fields part">
      <div hidden={mode === 'null' || mode === 'original'}>
        <Field
          key={draft.mode}
          label={title}
          name={part}
          rows={part === 'key' ? 1 : 9}
          initial={draft.text}
          placeholder={original?.text === null ? 'the original bytes' : part === 'key' && !original ? 'null' : ''}
        />
      </div>
      <div class="form">
        <Field label={`${title} format`} name={`${part}-mode`} choices={choices} initial={draft.mode} />
        {mode === 'schema' && (
          <>
            <Field
              label={`${title} subject`}
              name={`${part}-subject`}
              suggestions={subjects}
              required={id === undefined}
              initial={id === undefined ? `${topic}-${part}` : ''}
              placeholder={id === undefined ? '' : `schema ${id}`}
            />
            {isProtobuf && (
              <Field
                label="Protobuf message"
                name={`${part}-message`}
                initial={original?.message}
                placeholder="The first"
              />
            )}
          </>
        )}
      </div>
    </div>
  );
}
