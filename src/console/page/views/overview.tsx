import type { JSX } from 'preact';
import type { Overview, Status } from '../../api.ts';
import { LIVE_MS, useCall } from '../calls.ts';
import { bytes, count, counted, rate } from '../format.ts';
import { Badge, Card, GroupState, Page, Stat } from '../parts/layout.tsx';
import { Plot } from '../parts/plot.tsx';
import { Empty, Loaded, Notice, sentence } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';
import { Configs } from './configs.tsx';
import { FirstSteps } from './first-steps.tsx';
import { ReplicaList } from './topic.tsx';

export function OverviewPage({ status }: { readonly status: Status }): JSX.Element {
  const overview = useCall('overview', {}, LIVE_MS);
  const { data, failure } = overview;
  const facts = data && (
    <>
      {failure === undefined && <HealthBadge {...data} />}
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
            {data.topics === 0 ? <FirstSteps status={status} /> : <Traffic {...data} />}
            <Brokers {...data} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function HealthBadge({ isHealthy, problems, unchecked }: Overview): JSX.Element {
  if (isHealthy) return <Badge tone="good">Healthy</Badge>;
  if (problems.length > 0) return <Badge tone="warn">Degraded</Badge>;
  return (
    <span title={`Not checked: ${unchecked.join('; ')}`}>
      <Badge>Health unknown</Badge>
    </span>
  );
}

function Traffic(data: Overview): JSX.Element {
  const { brokers, troubled, troubledCount } = data;
  const sum = (name: 'replicas' | 'inSync' | 'bytes'): number =>
    brokers.reduce((all, each) => all + (each[name] ?? 0), 0);
  const down = brokers.filter(({ isUp }) => !isUp).length;
  return (
    <>
      <div class="stats">
        <Stat label="Brokers" value={`${brokers.length - down} of ${brokers.length}`} tone={down > 0 ? 'bad' : 'plain'}>
          {down > 0 ? `${counted(down, 'broker')} down` : 'all running'}
        </Stat>
        <Stat
          label="Replicas in sync"
          value={`${count(sum('inSync'))} of ${count(sum('replicas'))}`}
          tone={troubledCount > 0 ? 'warn' : 'plain'}
        >
          {troubledCount > 0 ? `${counted(troubledCount, 'partition')} affected` : 'none behind'}
        </Stat>
        <Stat label="Topics" value={count(data.topics)}>
          {counted(data.partitions, 'partition')}
          {brokers.some((each) => each.bytes !== null) && `, ${bytes(sum('bytes'))}`}
        </Stat>
        <Stat label="Groups" value={count(data.groups)}>
          {data.lag.values.at(-1) === null ? 'lag unknown' : `${count(data.lag.values.at(-1))} records behind`}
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
          <Plot format={count} series={[{ label: 'All groups', color: 'amber', history: data.lag }]} />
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
              { title: 'Records', figure: ({ records }) => records },
            ]}
            empty={null}
          />
        </Card>
        <Card title="Groups by lag" aside={<a href={link(['groups'])}>All groups</a>}>
          <Table
            label="Groups by lag"
            rows={data.slowest}
            keyOf={({ id }) => id}
            href={({ id }) => link(['groups', id])}
            columns={[
              { title: 'Group', cell: ({ id }) => id },
              { title: 'State', cell: ({ state }) => <GroupState state={state} />, width: 8 },
              { title: 'Lag', figure: ({ lag }) => lag },
            ]}
            empty={<Empty title="No groups yet" icon="groups" />}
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

const Brokers = ({ brokers }: Overview): JSX.Element => (
  <Card title="Brokers">
    <Table
      label="Brokers"
      rows={brokers}
      keyOf={({ id }) => id}
      href={({ id }) => link(['brokers', id])}
      columns={[
        { title: 'Broker', cell: ({ id }) => `Broker ${id}`, width: 7 },
        {
          title: 'State',
          cell: ({ isUp }) => <Badge tone={isUp ? 'good' : 'bad'}>{isUp ? 'Running' : 'Down'}</Badge>,
          width: 6.5,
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
      ]}
      empty={null}
    />
  </Card>
);

export const BrokerPage = ({ id }: { readonly id: string }): JSX.Element => (
  <Page title={`Broker ${id}`} parent={['Overview', link([])]}>
    <Configs type="broker" name={id} />
  </Page>
);
