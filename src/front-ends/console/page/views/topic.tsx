import type { JSX } from 'preact';
import type { PartitionRow } from '../../api.ts';
import { call, LIVE_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, counted, digits, rate, sumOf, words } from '../format.ts';
import { Field, Form, openDialog } from '../parts/dialog.tsx';
import { GapNotice, None, useGap } from '../parts/gap.tsx';
import { Badge, Button, Card, Page, Tabs } from '../parts/layout.tsx';
import { Bar, Plot } from '../parts/plot.tsx';
import { Loaded, Notice } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';
import { Configs } from './configs.tsx';
import { LAG, VERDICT } from './group-parts.tsx';
import { Moves, openMove, openReplicate } from './moves.tsx';
import { openProduce } from './produce.tsx';
import { Records } from './records.tsx';
import { Tiers } from './tiers.tsx';
import { openDelete, openEmpty } from './topic-loss.tsx';
import { offsetCount, ReplicaList } from './topic-parts.tsx';

const TABS = { records: 'Records', partitions: 'Partitions', consumers: 'Consumers', configs: 'Configs' };

const openGrow = (topic: string, topicId: string, partitions: number): void =>
  openDialog(
    'Add partitions',
    <Form
      action="Add"
      run={({ number }) =>
        call('growTopic', { topic, topicId, partitions: number('count') ?? 0 }).then(() => 'Added partitions.')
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
      <LateReaders topic={topic} />
    </Form>,
  );

/** Clients learn of new partitions only after `metadata.max.age.ms`. */
function LateReaders({ topic }: { readonly topic: string }): JSX.Element | null {
  const groups = useCall('topicActivity', { topic }, LIVE_MS).data?.groups;
  const isComplete = useGap('groupsGap') === null;
  if (groups?.length === 0 && isComplete) return null;
  const running = groups?.filter(({ members }) => members !== 0).map(({ id }) => id) ?? [];
  return (
    <Notice>
      A group with auto.offset.reset=latest, the default of most clients, misses the records that reach a new partition
      before the group reads it. A running group can take 5 minutes to begin.
      {running.length > 0 && ` Running now: ${running.join(', ')}.`} To miss none, stop the group, and reset the new
      partitions to the earliest offset before it starts again.
    </Notice>
  );
}

export function TopicPage({ topic, tab }: { readonly topic: string; readonly tab: string }): JSX.Element {
  const loading = useCall('topic', { topic }, LIVE_MS);
  const partitions = loading.data?.partitions;
  const may = useAllowed('topic', topic);
  const stored = loading.data?.count;
  const size = sumOf(partitions?.map((each) => each.bytes) ?? []);
  const silent = partitions?.filter(({ end }) => end === null).length ?? 0;
  const facts = partitions ? (
    <>
      <span>
        {stored ? `${stored.isExact ? '' : 'up to '}${counted(stored.records, 'record')}` : 'number of records unknown'}
      </span>
      {size !== null && <span>{bytes(size)}</span>}
      <span>{counted(partitions.length, 'partition')}</span>
      <span>{counted(partitions[0]?.replicas.length ?? 0, 'replica')}</span>
      {partitions.some(({ tiers }) => tiers !== undefined) && <Badge tone="info">Tiered</Badge>}
      {loading.data?.isInternal && <Badge tone="info">Internal, protected</Badge>}
      {silent > 0 && <Badge tone="bad">{counted(silent, 'partition')} unavailable</Badge>}
      {loading.failure && <Badge tone="warn">Outdated</Badge>}
      {partitions.some(({ isr, replicas }) => isr.length < replicas.length) && (
        <Badge tone="warn">Under-replicated</Badge>
      )}
    </>
  ) : (
    '\u00a0'
  );
  const actions = partitions && (
    <>
      {may('planEmptyTopic') && <Button label="Empty" onClick={() => openEmpty(topic, loading.data?.id)} />}
      {may('planDeleteTopic') && (
        <Button label="Delete" kind="danger" onClick={() => openDelete(topic, loading.data?.id)} />
      )}
      {may('produce') && <Button label="Produce" kind="primary" icon="send" onClick={() => openProduce(topic)} />}
    </>
  );
  return (
    <Page title={topic} parent={['Topics', link(['topics'])]} facts={facts} actions={actions}>
      <Tabs base={['topics', topic]} tabs={TABS} current={tab} />
      {tab === 'records' && <Records topic={topic} partitions={partitions?.length ?? 0} mayProduce={may('produce')} />}
      {tab === 'partitions' && <Moves topic={topic} />}
      {tab === 'partitions' && (
        <Loaded from={loading}>
          {({ id, partitions }) => <Partitions topic={topic} topicId={id} rows={partitions} may={may} />}
        </Loaded>
      )}
      {tab === 'partitions' && <Tiers rows={partitions ?? []} />}
      {tab === 'consumers' && <Consumers topic={topic} />}
      {tab === 'configs' && <Configs type="topic" name={topic} topicId={loading.data?.id} />}
    </Page>
  );
}

function Partitions({
  topic,
  topicId,
  rows,
  may,
}: {
  readonly topic: string;
  readonly topicId: string;
  readonly rows: readonly PartitionRow[];
  readonly may: ReturnType<typeof useAllowed>;
}): JSX.Element {
  const most = rows.reduce((top, each) => Math.max(top, offsetCount(each) ?? 0), 0);
  return (
    <Card
      title="Partitions"
      aside={
        <div class="actions">
          {may('startMoves') && (
            <Button
              label="Replication factor"
              onClick={() => openReplicate(topic, topicId, rows[0]?.replicas.length ?? 1)}
            />
          )}
          {may('growTopic') && (
            <Button icon="plus" label="Add partitions" onClick={() => openGrow(topic, topicId, rows.length)} />
          )}
        </div>
      }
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
          { title: 'Offsets', figure: offsetCount },
          {
            title: 'Distribution',
            width: 10,
            style: 'extra',
            cell: (each) => <Bar share={(offsetCount(each) ?? 0) / most} />,
          },
          {
            title: 'Actions',
            width: 3.5,
            style: 'actions',
            cell: ({ partition, replicas }) =>
              may('startMoves') && (
                <Button
                  kind="icon"
                  icon="transactions"
                  label={`Move partition ${partition}`}
                  onClick={() => openMove(topic, topicId, partition, replicas)}
                />
              ),
          },
        ]}
        empty={null}
      />
    </Card>
  );
}

function Consumers({ topic }: { readonly topic: string }): JSX.Element {
  const gap = useGap('groupsGap');
  return (
    <Loaded from={useCall('topicActivity', { topic }, LIVE_MS)}>
      {({ produced, groups }) => (
        <>
          <Card title="Throughput">
            <Plot format={rate} series={[{ label: 'Produced', color: 'teal', history: produced }]} />
          </Card>
          <GapNotice gap={gap} />
          <Card title="Groups">
            <Table
              label="Groups"
              rows={groups}
              keyOf={({ id }) => id}
              href={({ id }) => link(['groups', id])}
              columns={[
                { title: 'Group', cell: ({ id }) => id, sort: ({ id }) => id },
                VERDICT,
                {
                  title: 'State',
                  cell: ({ state }) => <span class="muted">{words(state)}</span>,
                  width: 11,
                  style: 'extra',
                },
                { title: 'Members', figure: ({ members }) => members },
                LAG,
              ]}
              empty={<None gap={gap} what="groups of this topic" title="No group reads this topic" icon="groups" />}
            />
          </Card>
        </>
      )}
    </Loaded>
  );
}
