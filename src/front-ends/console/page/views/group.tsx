import type { JSX } from 'preact';
import type { Diagnosis, Group } from '../../api.ts';
import { LIVE_MS, useAllowed, useCall, type Loading, type Output } from '../calls.ts';
import { counted, digits, duration, NONE, numberRuns, words } from '../format.ts';
import { confirmPlan } from '../parts/plan-form.tsx';
import { None, useGap, type Gap } from '../parts/gap.tsx';
import { Badge, Button, Card, Page, Tabs } from '../parts/layout.tsx';
import { Bar, LagPlot } from '../parts/plot.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { go, link } from '../route.ts';
import { Configs } from './configs.tsx';
import { DiagnosisCard } from './diagnosis.tsx';
import { LAG, Verdict } from './group-parts.tsx';
import { Rebalances } from './rebalances.tsx';
import { openReset } from './reset.tsx';

const TABS = { lag: 'Lag', members: 'Members', rebalances: 'Rebalances', configs: 'Configs' };

const HiddenOffsets = (): JSX.Element | null =>
  useGap('topicsGap') ? <p>It can also have offsets in topics that you do not see.</p> : null;

const openDelete = ({ id: group }: Group): void =>
  confirmPlan(
    'Delete group',
    ['planDeleteGroup', { group }],
    <>
      <code>{group}</code> will be deleted with its offsets. This cannot be undone. Its consumers then start where their
      auto.offset.reset says.
      <HiddenOffsets />
    </>,
    () => go(link(['groups'])),
  );

export function GroupPage({ id, tab }: { readonly id: string; readonly tab: string }): JSX.Element {
  const loading = useCall('group', { group: id }, LIVE_MS);
  const group = loading.data;
  const may = useAllowed('group', id);
  const diagnosis = useCall('diagnosis', { group: id }, LIVE_MS);
  const gap = useGap('topicsGap');
  const judged = diagnosis.failure === undefined ? diagnosis.data : undefined;
  const facts = group && (
    <>
      {/* Hidden topics can make a good verdict wrong. */}
      {judged && (gap === null || judged.severity !== 'fine') && <Verdict {...judged} />}
      <span>{words(group.state)}</span>
      <span>{group.kind} group</span>
      <span>{counted(group.members.length, 'member')}</span>
      {group.assignor !== '' && <span>assignor {group.assignor}</span>}
    </>
  );
  const actions = group && (
    <>
      {may('planDeleteGroup') && <Button label="Delete" kind="danger" onClick={() => openDelete(group)} />}
      {may('planReset') && (
        <Button label="Reset offsets" kind="primary" icon="refresh" onClick={() => openReset(group)} />
      )}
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
      {tab === 'lag' && (
        <Loaded from={loading}>
          {(data) => <Lag group={data} diagnosis={diagnosis} gap={gap} mayReset={may('planReset')} />}
        </Loaded>
      )}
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

function Lag({
  group,
  diagnosis,
  gap,
  mayReset,
}: {
  readonly group: Output<'group'>;
  readonly diagnosis: Loading<Diagnosis>;
  readonly gap: Gap;
  readonly mayReset: boolean;
}): JSX.Element {
  const { kind, partitions } = group;
  const times = new Map(
    diagnosis.data?.partitions.map(({ topic, partition, behindMs }) => [`${topic}-${partition}`, behindMs]),
  );
  const most = partitions.reduce((top, { atMost }) => Math.max(top, atMost ?? 0), 0);
  return (
    <>
      <DiagnosisCard group={group} diagnosis={diagnosis} mayReset={mayReset} gap={gap} />
      <Card title="Lag over time">
        <LagPlot label="Lag" lag={group.history} atMost={group.atMost} />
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
            {
              title: kind === 'share' ? 'Start offset' : 'Committed',
              width: 7.5,
              style: 'number',
              sort: ({ offset }) => offset ?? -1,
              cell: ({ offset, isNotBegun }) => (isNotBegun ? <Badge tone="warn">Not begun</Badge> : digits(offset)),
            },
            { title: 'End offset', figure: ({ end }) => end, format: digits, style: 'number extra' },
            LAG,
            {
              title: 'Behind',
              figure: ({ topic, partition }) => times.get(`${topic}-${partition}`),
              format: (ms) => (typeof ms === 'number' ? duration(ms) : NONE),
              style: 'number extra',
            },
            {
              title: 'Distribution',
              width: 8,
              style: 'number minor',
              cell: ({ atMost }) => <Bar share={(atMost ?? 0) / most} />,
            },
            {
              title: 'Actions',
              width: 3.5,
              style: 'actions',
              cell: ({ topic, partition, offset }) =>
                mayReset && (
                  <Button
                    kind="icon"
                    icon="refresh"
                    label={`Reset ${topic}-${partition}`}
                    onClick={() =>
                      openReset(group, { topic, partitions: [partition], to: 'offset', value: offset ?? 0 })
                    }
                  />
                ),
            },
          ]}
          empty={<None gap={gap} what="partitions" title="The group has no offsets and no assignment" />}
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
