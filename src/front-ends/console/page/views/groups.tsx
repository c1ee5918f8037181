import type { JSX } from 'preact';
import { LIVE_MS, useCall } from '../calls.ts';
import { counted, words } from '../format.ts';
import { GapNotice, None, useGap } from '../parts/gap.tsx';
import { Badge, Card, Filter, Page, useFilter } from '../parts/layout.tsx';
import { Sparkline } from '../parts/plot.tsx';
import { Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link } from '../route.ts';
import { LAG, VERDICT } from './group-parts.tsx';

export function GroupsPage(): JSX.Element {
  const groups = useCall('groups', {}, LIVE_MS);
  const gap = useGap('groupsGap');
  const topicsGap = useGap('topicsGap');
  const matches = useFilter();
  const rows = groups.data?.filter(({ id, kind, state, verdict, topics }) =>
    matches(id, kind, state, verdict, ...topics),
  );
  return (
    <Page title="Groups" facts={rows && counted(rows.length, gap === null ? 'group' : 'visible group')}>
      <GapNotice gap={[gap, topicsGap].filter(Boolean).join('; ')} />
      <div class="toolbar">
        <Filter label="Filter by name, verdict, kind, state or topic" />
      </div>
      <Card>
        <Loaded from={groups}>
          {(all) => (
            <Table
              label="Groups"
              rows={rows ?? []}
              keyOf={({ id }) => id}
              href={({ id }) => link(['groups', id])}
              columns={[
                { title: 'Group', cell: ({ id }) => id || '(empty name)', sort: ({ id }) => id },
                VERDICT,
                {
                  title: 'Kind',
                  cell: ({ kind }) => <Badge>{kind}</Badge>,
                  sort: ({ kind }) => kind,
                  width: 7,
                  style: 'extra',
                },
                {
                  title: 'State',
                  cell: ({ state }) => <span class="muted">{words(state)}</span>,
                  sort: ({ state }) => state,
                  width: 8,
                  style: 'extra',
                },
                {
                  title: 'Topics',
                  cell: ({ topics }) => <span class="muted">{topics.slice(0, 20).join(', ')}</span>,
                  style: 'extra',
                },
                { title: 'Members', figure: ({ members }) => members, style: 'number extra' },
                LAG,
                { title: 'Trend', cell: ({ trend }) => <Sparkline values={trend} />, width: 7, style: 'extra' },
              ]}
              empty={
                all.length > 0 ? (
                  <None gap={gap} what="matching groups" title="No group matches" icon="search" />
                ) : (
                  <None gap={gap} what="groups" title="No groups yet" icon="groups">
                    A group appears when a consumer joins it or commits an offset.
                  </None>
                )
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
