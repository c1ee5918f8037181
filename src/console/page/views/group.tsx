import type { JSX } from 'preact';
import type { Group, History } from '../../api.ts';
import { call, LIVE_MS, useCall } from '../calls.ts';
import { count, counted, digits, numberRuns } from '../format.ts';
import { confirm } from '../parts/dialog.tsx';
import { Badge, Button, Card, GroupState, Page, Tabs } from '../parts/layout.tsx';
import { Bar, Plot } from '../parts/plot.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { go, link } from '../route.ts';
import { Configs } from './configs.tsx';
import { Rebalances } from './rebalances.tsx';
import { openReset } from './reset.tsx';

const TABS = { lag: 'Lag', members: 'Members', rebalances: 'Rebalances', configs: 'Configs' };

const openDelete = (group: string): void =>
  confirm(
    'Delete group',
    <>
      <code>{group}</code> and its offsets will be deleted.
    </>,
    async () => {
      await call('deleteGroup', { group });
      go(link(['groups']));
      return `Deleted ${group}.`;
    },
  );

export function GroupPage({ id, tab }: { readonly id: string; readonly tab: string }): JSX.Element {
  const loading = useCall('group', { group: id }, LIVE_MS);
  const group = loading.data;
  const facts = group && (
    <>
      <GroupState state={group.state} />
      <span>{group.kind} group</span>
      <span>{counted(group.members.length, 'member')}</span>
      {group.assignor !== '' && <span>assignor {group.assignor}</span>}
    </>
  );
  const actions = group && (
    <>
      <Button label="Delete" kind="danger" onClick={() => openDelete(id)} />
      <Button label="Reset offsets" kind="primary" icon="refresh" onClick={() => openReset(group)} />
    </>
  );
  return (
    <Page
      title={id || '(empty name)'}
      parent={['Groups', link(['groups'])]}
      facts={facts ?? '\u00a0'}
      actions={actions}
    >
      <Tabs base={['groups', id]} tabs={TABS} current={tab} />
      {tab === 'lag' && <Loaded from={loading}>{(data) => <Lag {...data} />}</Loaded>}
      {tab === 'members' && (
        <Card>
          <Loaded from={loading}>{(data) => <Members {...data} />}</Loaded>
        </Card>
      )}
      {tab === 'rebalances' && <Rebalances group={id} />}
      {tab === 'configs' && <Configs type="group" name={id} />}
    </Page>
  );
}

function Lag({ kind, partitions, history }: Group & { readonly history: History }): JSX.Element {
  const most = partitions.reduce((top, { lag }) => Math.max(top, lag ?? 0), 0);
  return (
    <>
      <Card title="Lag over time">
        <Plot format={count} series={[{ label: 'Records behind', color: 'amber', history }]} />
      </Card>
      <Card title="Partitions">
        <Table
          label="Partitions"
          rows={partitions}
          keyOf={({ topic, partition }) => `${topic}-${partition}`}
          href={({ topic, partition, offset }) =>
            link(['topics', topic], { partition: String(partition), from: 'offset', at: String(offset ?? 0) })
          }
          columns={[
            {
              title: 'Partition',
              cell: ({ topic, partition }) => `${topic}-${partition}`,
              sort: ({ topic, partition }) => `${topic}-${partition}`,
            },
            {
              title: 'Read by',
              style: 'extra',
              cell: ({ clientIds }) => clientIds.join(', ') || <span class="muted">nobody</span>,
            },
            { title: kind === 'share' ? 'Start offset' : 'Committed', figure: ({ offset }) => offset, format: digits },
            { title: 'End offset', figure: ({ end }) => end, format: digits, style: 'number extra' },
            { title: 'Lag', figure: ({ lag }) => lag },
            { title: 'Distribution', width: 10, style: 'extra', cell: ({ lag }) => <Bar share={(lag ?? 0) / most} /> },
          ]}
          empty={<Empty title="The group has no offsets and no assignment" />}
        />
      </Card>
    </>
  );
}

const Members = ({ members }: Group): JSX.Element => (
  <Table
    label="Members"
    rows={members}
    keyOf={({ id }) => id}
    columns={[
      {
        title: 'Client',
        sort: ({ clientId }) => clientId,
        width: 12,
        cell: ({ clientId, instanceId }) => (
          <>
            {clientId} {instanceId !== null && <Badge tone="info">{instanceId}</Badge>}
          </>
        ),
      },
      { title: 'Host', width: 9, style: 'extra', cell: ({ host }) => <code>{host.replace(/^\//, '')}</code> },
      { title: 'Member id', style: 'extra', cell: ({ id }) => <code class="muted">{id}</code> },
      {
        title: 'Assignment',
        cell: ({ assignment }) =>
          assignment.length === 0 ? (
            <span class="muted">nothing</span>
          ) : (
            <span class="badges">
              {assignment.map(({ name, partitions }) => (
                <Badge key={name}>
                  {name}: {numberRuns(partitions)}
                </Badge>
              ))}
            </span>
          ),
      },
    ]}
    empty={<Empty title="The group has no members" icon="groups" />}
  />
);
