import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { call, LIVE_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, counted, rate } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { GapNotice, None, useGap, type Gap } from '../parts/gap.tsx';
import { Badge, Button, Card, Filter, Page, Toggle, useFilter } from '../parts/layout.tsx';
import { Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import type { TopicRow } from '../../api.ts';
import { go, link, useRoute } from '../route.ts';
import { LAG } from './group-parts.tsx';

const RETENTIONS = ['1 hour', '1 day', '7 days', '30 days', 'Forever'];

async function create({ text, number }: Values): Promise<string> {
  const topic = text('topic').trim();
  const lines = text('configs')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const configs = lines.map((line): [string, string] => {
    const [name = '', value] = line.split(/\s*=\s*(.*)/);
    if (value === undefined) throw new Error(`Write the config ${line} as name=value.`);
    return [name, value];
  });
  if (text('policy') !== '') configs.unshift(['cleanup.policy', text('policy')]);
  const retention = text('retention').trim();
  if (/^\d+$/.test(retention)) throw new Error(`Give the retention a unit, such as ${retention} days.`);
  if (retention !== '') configs.unshift(['retention.ms', retention]);
  const created = await call('createTopic', {
    topic,
    partitions: number('partitions'),
    replicas: number('replicas'),
    configs: Object.fromEntries(configs),
  });
  go(link(['topics', topic]));
  return `Created ${topic}. ${created?.warning ?? ''}`.trim();
}

export const openNewTopic = (): void =>
  openDialog(
    'New topic',
    <Form action="Create" run={create}>
      <Field label="Name" name="topic" required />
      <div class="fields">
        <Field label="Partitions" name="partitions" type="number" placeholder="Broker default" />
        <Field label="Replicas" name="replicas" type="number" placeholder="Broker default" />
        <Field
          label="Cleanup"
          name="policy"
          choices={{
            '': 'Broker default',
            delete: 'Delete old records',
            compact: 'Keep the last of each key',
            'compact,delete': 'Both',
          }}
        />
        <Field label="Retention" name="retention" placeholder="Broker default" suggestions={RETENTIONS} />
      </div>
      <Field
        label="Other configs"
        name="configs"
        rows={2}
        placeholder="max.message.bytes=2000000"
        hint="One name=value in each line."
      />
    </Form>,
  );

export function TopicsPage(): JSX.Element {
  const topics = useCall('topics', {}, LIVE_MS);
  const gap = useGap('topicsGap');
  const groupsGap = useGap('groupsGap');
  const may = useAllowed('topics');
  const { query } = useRoute();
  const matches = useFilter();
  const rows = useMemo(
    () =>
      (topics.data ?? []).filter(
        ({ name, isInternal }) => matches(name) && (!isInternal || query['internal'] !== undefined),
      ),
    [topics.data, query['q'], query['internal']],
  );
  return (
    <Page
      title="Topics"
      facts={topics.data && counted(rows.length, gap === null ? 'topic' : 'visible topic')}
      actions={may('createTopic') && <Button kind="primary" icon="plus" label="New topic" onClick={openNewTopic} />}
    >
      <GapNotice gap={[gap, groupsGap].filter(Boolean).join('; ')} />
      <div class="toolbar">
        <Filter label="Filter topics" />
        <Toggle name="internal" label="Show internal topics" />
      </div>
      <Card>
        <Loaded from={topics}>
          {() => <TopicTable topics={rows} gap={gap} isFiltered={query['q'] !== undefined} />}
        </Loaded>
      </Card>
    </Page>
  );
}

/** Asks for the figures only when the list is there, because they take longer. */
function TopicTable({
  topics,
  gap,
  isFiltered,
}: {
  readonly gap: Gap;
  readonly topics: readonly TopicRow[];
  readonly isFiltered: boolean;
}): JSX.Element {
  const { data: last, failure } = useCall('topicFigures', {}, LIVE_MS);
  const data = failure === undefined ? last : undefined;
  const rows = useMemo(() => {
    const figures = new Map(data?.map((each) => [each.name, each]));
    return topics.map((topic) => ({ ...figures.get(topic.name), ...topic }));
  }, [topics, data]);
  return (
    <Table
      label="Topics"
      rows={rows}
      keyOf={({ name }) => name}
      href={({ name }) => link(['topics', name])}
      columns={[
        { title: 'Topic', cell: ({ name }) => name, sort: ({ name }) => name },
        {
          title: 'State',
          width: 11,
          style: 'extra',
          sort: ({ offline, underReplicated }) => -offline * 1e6 - underReplicated,
          cell: ({ offline, underReplicated, offsets }) =>
            offline > 0 ? (
              <Badge tone="bad">{offline} without leader</Badge>
            ) : underReplicated > 0 ? (
              <Badge tone="warn">{underReplicated} under-replicated</Badge>
            ) : offsets === null || failure !== undefined ? (
              <Badge tone="warn">No answer</Badge>
            ) : (
              <span class="muted">In sync</span>
            ),
        },
        { title: 'Partitions', figure: ({ partitions }) => partitions, style: 'number extra' },
        { title: 'Replicas', figure: ({ replicas }) => replicas, style: 'number extra' },
        { title: 'Offsets', figure: ({ offsets }) => offsets },
        { title: 'Size', figure: (each) => each.bytes, format: bytes, style: 'number extra' },
        { title: 'Rate', figure: (each) => each.rate, format: rate, style: 'number extra' },
        LAG,
      ]}
      empty={
        isFiltered ? (
          <None gap={gap} what="matching topics" title="No topic matches" icon="search" />
        ) : (
          <None gap={gap} what="topics" title="No topics yet">
            Create one, or let a producer do it.
          </None>
        )
      }
    />
  );
}
