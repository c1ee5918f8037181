import type { JSX } from 'preact';
import type { PartitionRow, Replicas } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { bytes, counted, digits, rate } from '../format.ts';
import { confirm, Field, Form, openDialog } from '../parts/dialog.tsx';
import { Badge, Button, Card, GroupState, Page, Tabs } from '../parts/layout.tsx';
import { Bar, Plot } from '../parts/plot.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { go, link } from '../route.ts';
import { Configs } from './configs.tsx';
import { openProduce } from './produce.tsx';
import { recordsChanged } from './record-events.ts';
import { Records } from './records.tsx';
import { Tiers } from './tiers.tsx';

const TABS = { records: 'Records', partitions: 'Partitions', consumers: 'Consumers', configs: 'Configs' };

const recordsIn = ({ start, end }: PartitionRow): number | null =>
  start === null || end === null ? null : end - start;

const openEmpty = (topic: string): void =>
  confirm(
    'Empty topic',
    <>
      All records of <code>{topic}</code> will be deleted. Its partitions, configs and offsets stay.
    </>,
    async () => {
      await call('emptyTopic', { topic });
      recordsChanged();
      return `Emptied ${topic}.`;
    },
  );

const openDelete = (topic: string): void =>
  confirm(
    'Delete topic',
    <>
      <code>{topic}</code> and all its records will be deleted. This cannot be undone.
    </>,
    async () => {
      await call('deleteTopic', { topic });
      go(link(['topics']));
      return `Deleted ${topic}.`;
    },
  );

const openGrow = (topic: string, partitions: number): void =>
  openDialog(
    'Add partitions',
    <Form
      action="Add"
      run={({ number }) =>
        call('growTopic', { topic, partitions: number('count') ?? 0 }).then(() => 'Added partitions.')
      }
    >
      <Field
        label="Partitions afterwards"
        name="count"
        type="number"
        initial={partitions + 1}
        required
        hint="Keys then map to other partitions. Partitions cannot be removed."
      />
    </Form>,
  );

export function TopicPage({ topic, tab }: { readonly topic: string; readonly tab: string }): JSX.Element {
  const loading = useCall('topic', { topic }, LIVE_MS);
  const partitions = loading.data?.partitions;
  const sum = (valueOf: (each: PartitionRow) => number | null): number =>
    (partitions ?? []).reduce((all, each) => all + (valueOf(each) ?? 0), 0);
  const facts = partitions ? (
    <>
      <span>{counted(sum(recordsIn), 'record')}</span>
      {partitions.some((each) => each.bytes !== null) && <span>{bytes(sum((each) => each.bytes))}</span>}
      <span>{counted(partitions.length, 'partition')}</span>
      <span>{counted(partitions[0]?.replicas.length ?? 0, 'replica')}</span>
      {partitions.some(({ tiers }) => tiers !== undefined) && <Badge tone="info">Tiered</Badge>}
      {partitions.some(({ isr, replicas }) => isr.length < replicas.length) && (
        <Badge tone="warn">Under-replicated</Badge>
      )}
    </>
  ) : (
    '\u00a0'
  );
  const actions = partitions && (
    <>
      <Button label="Empty" onClick={() => openEmpty(topic)} />
      <Button label="Delete" kind="danger" onClick={() => openDelete(topic)} />
      <Button label="Produce" kind="primary" icon="send" onClick={() => openProduce(topic)} />
    </>
  );
  return (
    <Page title={topic} parent={['Topics', link(['topics'])]} facts={facts} actions={actions}>
      <Tabs base={['topics', topic]} tabs={TABS} current={tab} />
      {tab === 'records' && <Records topic={topic} partitions={partitions?.length ?? 0} />}
      {tab === 'partitions' && (
        <Loaded from={loading}>{({ partitions }) => <Partitions topic={topic} rows={partitions} />}</Loaded>
      )}
      {tab === 'partitions' && <Tiers rows={partitions ?? []} />}
      {tab === 'consumers' && <Consumers topic={topic} />}
      {tab === 'configs' && <Configs type="topic" name={topic} />}
    </Page>
  );
}

export const ReplicaList = ({ leader, replicas, isr }: Replicas): JSX.Element => (
  <span class="badges">
    {replicas.map((id) => (
      <Badge key={id} tone={id === leader ? 'info' : isr.includes(id) && leader >= 0 ? 'plain' : 'bad'}>
        {id}
        {id === leader ? ' leader' : leader < 0 ? ' offline' : isr.includes(id) ? '' : ' out of sync'}
      </Badge>
    ))}
  </span>
);

function Partitions({ topic, rows }: { readonly topic: string; readonly rows: readonly PartitionRow[] }): JSX.Element {
  const most = rows.reduce((top, each) => Math.max(top, recordsIn(each) ?? 0), 0);
  return (
    <Card
      title="Partitions"
      aside={<Button icon="plus" label="Add partitions" onClick={() => openGrow(topic, rows.length)} />}
    >
      <Table
        label="Partitions"
        rows={rows}
        keyOf={({ partition }) => partition}
        href={({ partition }) => link(['topics', topic], { partition: String(partition) })}
        columns={[
          { title: 'Partition', cell: ({ partition }) => partition, sort: ({ partition }) => partition, width: 6 },
          { title: 'Replicas', cell: (each) => <ReplicaList {...each} /> },
          { title: 'Start offset', figure: ({ start }) => start, format: digits, style: 'number extra' },
          { title: 'End offset', figure: ({ end }) => end, format: digits, style: 'number extra' },
          { title: 'Size', figure: (each) => each.bytes, format: bytes, style: 'number extra' },
          { title: 'Records', figure: recordsIn },
          {
            title: 'Distribution',
            width: 10,
            style: 'extra',
            cell: (each) => <Bar share={(recordsIn(each) ?? 0) / most} />,
          },
        ]}
        empty={null}
      />
    </Card>
  );
}

const Consumers = ({ topic }: { readonly topic: string }): JSX.Element => (
  <Loaded from={useCall('topicActivity', { topic }, LIVE_MS)}>
    {({ produced, groups }) => (
      <>
        <Card title="Throughput">
          <Plot format={rate} series={[{ label: 'Produced', color: 'teal', history: produced }]} />
        </Card>
        <Card title="Groups">
          <Table
            label="Groups"
            rows={groups}
            keyOf={({ id }) => id}
            href={({ id }) => link(['groups', id])}
            columns={[
              { title: 'Group', cell: ({ id }) => id, sort: ({ id }) => id },
              { title: 'State', cell: ({ state }) => <GroupState state={state} />, width: 11, style: 'extra' },
              { title: 'Members', figure: ({ members }) => members },
              { title: 'Lag', figure: ({ lag }) => lag },
            ]}
            empty={<Empty title="No group reads this topic" icon="groups" />}
          />
        </Card>
      </>
    )}
  </Loaded>
);
