/** Searches the records of all topics, one topic after the other. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Failure, RecordRow } from '../../api.ts';
import { call, failureOf } from '../calls.ts';
import { counted } from '../format.ts';
import { valuesOf } from '../parts/dialog.tsx';
import { GapNotice, useGap } from '../parts/gap.tsx';
import { Icon } from '../parts/icon.tsx';
import { Card, Page } from '../parts/layout.tsx';
import { Empty, Notice, Problem, sentence } from '../parts/states.tsx';
import { Table, type Column } from '../parts/table.tsx';
import { link, replaceQuery, useRoute } from '../route.ts';
import { placeOf, RecordList } from './record-list.ts';
import { COLUMNS } from './records.tsx';

type Row = RecordRow & { readonly topic: string };

interface Progress {
  readonly lists: ReadonlyMap<string, RecordList>;
  /** Undefined before the topics are known. */
  readonly total?: number;
  readonly isDone: boolean;
  readonly failure?: Failure;
}

/** The column is as wide as the longest name, up to a limit in rem that leaves room for the value. */
function topicColumn(rows: readonly Row[]): Column<Row> {
  const longest = rows.reduce((most, { topic }) => Math.max(most, topic.length), 0);
  return { title: 'Topic', width: Math.min(Math.max(11, 2 + 0.52 * longest), 36), cell: ({ topic }) => topic };
}

async function searchAll(search: string, signal: AbortSignal, show: (progress: Progress) => void): Promise<void> {
  const lists = new Map<string, RecordList>();
  const topics = (await call('topics', {}, signal)).filter(({ isInternal }) => !isInternal);
  const changed = (isDone = false): void =>
    signal.aborted ? undefined : show({ lists, total: topics.length, isDone });
  for (const { name: topic } of topics) {
    if (signal.aborted) return;
    const list = new RecordList({ topic, search }, 'newest', changed);
    lists.set(topic, list);
    signal.addEventListener('abort', list.cancel);
    await list.more();
    // Each topic would refuse this search.
    if (list.failure?.kind === 'invalid') return show({ lists: new Map(), isDone: true, failure: list.failure });
  }
  changed(true);
}

/** @param attempt another number repeats the search */
function useSearch(search: string, attempt: number): Progress {
  const [progress, show] = useState<Progress>({ lists: new Map(), isDone: false });
  useEffect(() => {
    const stop = new AbortController();
    show({ lists: new Map(), isDone: search === '' });
    if (search !== '')
      searchAll(search, stop.signal, show).catch(
        (error: unknown) => stop.signal.aborted || show({ lists: new Map(), isDone: true, failure: failureOf(error) }),
      );
    return () => stop.abort();
  }, [search, attempt]);
  return progress;
}

/** Why a topic may have further matches, with the topics of each reason. */
function notesOf(lists: Progress['lists']): string[] {
  const all = [...lists].flatMap(([topic, { notes, failure, rest, isLoading }]) =>
    [
      ...notes,
      ...(failure ? [`Not searched to the end: ${failure.message}`] : []),
      ...(!failure && !isLoading && rest?.length
        ? ['Only the newest matches are shown; the page of the topic searches on']
        : []),
    ].map((text) => ({ topic, text })),
  );
  return [...new Set(all.map(({ text }) => text))].map((note) => {
    const topics = all.filter(({ text }) => text === note).map(({ topic }) => topic);
    return topics.length === lists.size && topics.length > 1
      ? sentence(note)
      : `${topics.join(', ')}: ${sentence(note)}`;
  });
}

export function SearchPage(): JSX.Element {
  const { q = '' } = useRoute().query;
  const [attempt, setAttempt] = useState(0);
  const { lists, total, isDone, failure } = useSearch(q, attempt);
  const gap = useGap('topicsGap');
  const rows = [...lists].flatMap(([topic, list]) => list.rows.map((row) => ({ ...row, topic })));
  const isWhole = gap === null && [...lists.values()].every((list) => !list.isIncomplete && !list.failure);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    replaceQuery({
      q: valuesOf(event.currentTarget as HTMLFormElement)
        .text('q')
        .trim(),
    });
    setAttempt(attempt + 1);
  };
  const title =
    q === ''
      ? 'Type a text, or a filter such as key == 42'
      : !isDone
        ? 'Searching'
        : isWhole
          ? 'No record matches'
          : 'No match in what could be searched';
  return (
    <Page
      title="Search all topics"
      facts={
        total !== undefined &&
        (isDone
          ? `${counted(rows.length, 'record')} in ${counted(total, 'topic')}`
          : `searching topic ${lists.size} of ${total}`)
      }
    >
      <GapNotice gap={gap} />
      <div class="toolbar">
        <form role="search" onSubmit={submit}>
          <label class="search">
            <Icon name="search" />
            <input
              key={q}
              type="search"
              name="q"
              defaultValue={q}
              autocomplete="off"
              spellcheck={false}
              aria-label="Search all topics"
              placeholder="Search: text  key==42  $.total>100"
            />
          </label>
        </form>
      </div>
      {notesOf(lists).map((note) => (
        <Notice key={note}>{note}</Notice>
      ))}
      <Card>
        {failure ? (
          <Problem failure={failure} />
        ) : (
          <Table
            label="Records"
            isHeavy
            rows={rows.sort((one, other) => other.timestampMs - one.timestampMs)}
            keyOf={(row) => `${row.topic} ${placeOf(row)}`}
            href={(row) => link(['topics', row.topic], { q, record: placeOf(row) })}
            columns={[topicColumn(rows), ...COLUMNS.filter(({ title }) => title !== 'Size')]}
            empty={<Empty title={title} icon="search" />}
          />
        )}
      </Card>
    </Page>
  );
}
