import type { JSX } from 'preact';
import type { Overview, Status } from '../../api.ts';
import { LIVE_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, count, counted, rate, sumOf } from '../format.ts';
import { GapNotice, None } from '../parts/gap.tsx';
import { Badge, Button, Card, Page, Stat } from '../parts/layout.tsx';
import { LagPlot, Plot } from '../parts/plot.tsx';
import { Loaded, Notice, sentence } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';
import { Configs } from './configs.tsx';
import { FirstSteps } from './first-steps.tsx';
import { LAG, VERDICT } from './group-parts.tsx';
import { LeftThrottle, Moves, openBalance, openDrain } from './moves.tsx';
import { ReplicaList } from './topic-parts.tsx';

export function OverviewPage({ status }: { readonly status: Status }): JSX.Element {
  const overview = useCall('overview', {}, LIVE_MS);
  const { data, failure } = overview;
  const facts = data && (
    <>
      {failure === undefined && <HealthBadge {...data} />}
      {failure === undefined && inTrouble(data) > 0 && (
        <Badge tone="bad">{counted(inTrouble(data), 'group')} in trouble</Badge>
      )}
      <span>
        Cluster <code>{data.clusterId}</code>
      </span>
    </>
  );
  return (
    <Page title="Overview" facts={facts}>
      <Loaded from={overview}>
        {(data) => (
          <>
            {data.problems.length > 0 && (
              <Notice>{data.problems.map((problem) => `${sentence(problem)}.`).join(' ')}</Notice>
            )}
            {inTrouble(data) > 0 && (
              <Notice tone="bad">
                <a href={link(['groups'])}>Groups in trouble</a>:{' '}
                {data.troubledGroups.map(([verdict, groups]) => `${verdict} (${count(groups)})`).join(', ')}.
              </Notice>
            )}
            <GapNotice gap={[data.topicsGap, data.groupsGap].filter(Boolean).join('; ')} />
            <LeftThrottle />
            <Moves />
            {data.topics === 0 && data.problems.length === 0 ? (
              <FirstSteps status={status} isLimited={data.topicsGap !== null} />
            ) : (
              <Traffic {...data} />
            )}
            <Brokers {...data} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

const inTrouble = ({ troubledGroups }: Overview): number => troubledGroups.reduce((sum, [, groups]) => sum + groups, 0);

function HealthBadge({ isHealthy, problems, unchecked }: Overview): JSX.Element {
  if (isHealthy) return <Badge tone="good">Healthy cluster</Badge>;
  if (problems.length > 0) return <Badge tone="warn">Degraded</Badge>;
  return (
    <span title={`Not checked: ${unchecked.join('; ')}`}>
      <Badge>Health unknown</Badge>
    </span>
  );
}

function Traffic(data: Overview): JSX.Element {
  const { brokers, troubled, troubledCount } = data;
  const sum = (name: 'replicas' | 'inSync' | 'bytes'): number | null => sumOf(brokers.map((each) => each[name]));
  const down = brokers.filter(({ isUp, isSilent }) => !isUp || isSilent).length;
  // Only the controller takes a replica out of sync, and only after a while.
  const isOutdated = data.isControllerSilent || brokers.some(({ isSilent }) => isSilent);
  const isLimited = data.topicsGap !== null;
  const lag = data.lag.values.at(-1) ?? null;
  const atMost = data.lagAtMost.values.at(-1) ?? null;
  const isPartial = isLimited || data.groupsGap !== null;
  return (
    <>
      <div class="stats">
        <Stat label="Brokers" value={`${brokers.length - down} of ${brokers.length}`} tone={down > 0 ? 'bad' : 'plain'}>
          {down > 0 ? `${counted(down, 'broker')} down` : 'all running'}
        </Stat>
        <Stat
          label="Replicas in sync"
          value={isOutdated ? 'Unknown' : `${count(sum('inSync'))} of ${count(sum('replicas'))}`}
          tone={troubledCount > 0 || isOutdated ? 'warn' : 'plain'}
        >
          {troubledCount > 0
            ? `${count(troubledCount)} of ${counted(data.partitions + data.internalPartitions, 'partition')} affected`
            : isOutdated
              ? 'a node does not answer'
              : isLimited
                ? 'of the topics that you see'
                : 'none behind'}
        </Stat>
        <Stat label={isLimited ? 'Visible topics' : 'Topics'} value={count(data.topics)}>
          {counted(data.partitions, 'partition')}
          {data.internalPartitions > 0 && ` and ${count(data.internalPartitions)} internal`}
          {sum('bytes') !== null && `, ${bytes(sum('bytes'))}`}
        </Stat>
        <Stat
          label={data.groupsGap === null ? 'Groups' : 'Visible groups'}
          value={count(data.groups)}
          tone={inTrouble(data) > 0 ? 'bad' : 'plain'}
        >
          {lag === null
            ? atMost === null || isPartial
              ? 'lag unknown'
              : `up to ${counted(atMost, 'record')} behind`
            : `${isPartial ? 'at least ' : ''}${counted(lag, data.isLagExact ? 'record' : 'offset')} behind`}
          {data.untracedGroups > 0 &&
            (lag ?? atMost) !== null &&
            !isPartial &&
            `; unknown for ${counted(data.untracedGroups, 'group')}`}
        </Stat>
      </div>
      <div class="pair">
        <Card title="Throughput">
          <Plot
            format={rate}
            series={[
              { label: 'Produced', color: 'teal', history: data.produced },
              { label: 'Committed', color: 'violet', history: data.consumed },
            ]}
          />
        </Card>
        <Card title="Lag">
          <LagPlot
            label={
              data.groupsGap !== null
                ? 'Visible groups'
                : data.untracedGroups > 0
                  ? 'Groups with offsets'
                  : 'All groups'
            }
            lag={data.lag}
            atMost={data.lagAtMost}
          />
        </Card>
        <Card title="Busiest topics" aside={<a href={link(['topics'])}>All topics</a>}>
          <Table
            label="Busiest topics"
            rows={data.busiest}
            keyOf={({ name }) => name}
            href={({ name }) => link(['topics', name])}
            columns={[
              { title: 'Topic', cell: ({ name }) => name },
              { title: 'Rate', figure: (each) => each.rate, format: rate },
              { title: 'Offsets', figure: ({ offsets }) => offsets },
            ]}
            empty={null}
          />
        </Card>
        <Card title="Groups, the worst first" aside={<a href={link(['groups'])}>All groups</a>}>
          <Table
            label="Groups, the worst first"
            rows={data.slowest}
            keyOf={({ id }) => id}
            href={({ id }) => link(['groups', id])}
            columns={[{ title: 'Group', cell: ({ id }) => id }, VERDICT, LAG]}
            empty={<None gap={data.groupsGap} what="groups" title="No groups yet" icon="groups" />}
          />
        </Card>
      </div>
      {troubledCount > 0 && (
        <Card
          title="Partitions that need attention"
          aside={
            troubled.length < troubledCount && (
              <span>
                {troubled.length} of {count(troubledCount)}
              </span>
            )
          }
        >
          <Table
            label="Partitions that need attention"
            rows={troubled}
            keyOf={({ topic, partition }) => `${topic}-${partition}`}
            href={({ topic }) => link(['topics', topic, 'partitions'])}
            columns={[
              { title: 'Partition', cell: ({ topic, partition }) => `${topic}-${partition}` },
              {
                title: 'Problem',
                style: 'extra',
                cell: ({ leader, problem }) =>
                  leader < 0 ? (
                    <Badge tone="bad">No leader</Badge>
                  ) : (
                    <Badge tone="warn">{problem === 'under-replicated' ? 'Under-replicated' : 'Below min. ISR'}</Badge>
                  ),
              },
              { title: 'Replicas', cell: (each) => <ReplicaList {...each} /> },
            ]}
            empty={null}
          />
        </Card>
      )}
    </>
  );
}

function Brokers({ brokers }: Overview): JSX.Element {
  const mayMove = useAllowed('cluster')('startMoves') && brokers.length > 1;
  return (
    <Card title="Brokers" aside={mayMove && <Button label="Balance" onClick={openBalance} />}>
      <Table
        label="Brokers"
        rows={brokers}
        keyOf={({ id }) => id}
        href={({ id }) => link(['brokers', id])}
        columns={[
          { title: 'Broker', cell: ({ id }) => `Broker ${id}`, width: 7 },
          {
            title: 'State',
            cell: ({ isUp, isSilent }) => (
              <Badge tone={isUp && !isSilent ? 'good' : 'bad'}>
                {isSilent ? 'No answer' : isUp ? 'Running' : 'Down'}
              </Badge>
            ),
            width: 7,
          },
          {
            title: 'Address',
            cell: ({ address, rack }) => (
              <>
                <code>{address}</code> {rack !== null && <Badge>{rack}</Badge>}
              </>
            ),
          },
          { title: 'Leaders', figure: ({ leaders }) => leaders, style: 'number extra' },
          { title: 'Replicas', figure: ({ replicas }) => replicas, style: 'number extra' },
          { title: 'In sync', figure: ({ inSync }) => inSync, style: 'number extra' },
          { title: 'Size', figure: (each) => each.bytes, format: bytes, style: 'number extra' },
          {
            title: 'Actions',
            width: 3.5,
            style: 'actions',
            cell: ({ id }) =>
              mayMove && <Button kind="icon" icon="out" label={`Drain broker ${id}`} onClick={() => openDrain(id)} />,
          },
        ]}
        empty={null}
      />
    </Card>
  );
}

export const BrokerPage = ({ id }: { readonly id: string }): JSX.Element => (
  <Page title={`Broker ${id}`} parent={['Overview', link([])]}>
    <Configs type="broker" name={id} />
  </Page>
);
