import type { JSX } from 'preact';
import { LIVE_MS, useCall } from '../calls.ts';
import { ago, counted, NONE } from '../format.ts';
import { Badge, Card, Filter, Page, Toggle, useFilter } from '../parts/layout.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { useRoute } from '../route.ts';

export function ClientsPage(): JSX.Element {
  const clients = useCall('clients', {}, LIVE_MS);
  const [matches, { query }] = [useFilter(), useRoute()];
  const connected = clients.data?.filter(({ connections }) => connections > 0).length;
  return (
    <Page
      title="Clients"
      facts={
        connected !== undefined && (
          <>
            <span>{counted(connected, 'client')} connected</span>
            <span>requests and errors since the console was first opened</span>
          </>
        )
      }
    >
      <div class="toolbar">
        <Filter label="Filter clients" />
        <Toggle name="errors" label="Only with errors" />
      </div>
      <Card>
        <Loaded from={clients}>
          {(all) => (
            <Table
              label="Clients"
              rows={all
                .filter(
                  ({ clientId, software, principal, address, lastError }) =>
                    matches(clientId, software, principal, address, lastError?.name ?? '') &&
                    (lastError !== null || query['errors'] === undefined),
                )
                .sort(
                  (one, other) =>
                    Math.sign(other.connections) - Math.sign(one.connections) ||
                    one.clientId.localeCompare(other.clientId),
                )}
              keyOf={({ clientId, software, principal, address }) =>
                JSON.stringify([clientId, software, principal, address])
              }
              columns={[
                {
                  title: 'Client',
                  sort: ({ clientId }) => clientId,
                  cell: ({ clientId, connections }) => (
                    <>
                      <span class={`dot ${connections > 0 ? 'good' : ''}`} />{' '}
                      {clientId || <span class="muted">no id</span>}{' '}
                      {connections === 0 && <span class="muted">gone</span>}
                    </>
                  ),
                },
                {
                  title: 'Software',
                  style: 'extra',
                  sort: ({ software }) => software,
                  cell: ({ software }) => software || <span class="muted">not sent</span>,
                },
                {
                  title: 'User',
                  style: 'extra',
                  sort: ({ principal }) => principal,
                  cell: ({ principal, address }) => (
                    <>
                      {principal.replace(/^User:/, '')} <span class="muted">{address}</span>
                    </>
                  ),
                },
                { title: 'Sockets', figure: ({ connections }) => connections, style: 'number extra', width: 5 },
                {
                  title: 'Last request',
                  style: 'extra',
                  sort: ({ lastMs }) => lastMs,
                  cell: ({ lastApi, lastMs }) =>
                    lastMs === null ? (
                      NONE
                    ) : (
                      <>
                        {lastApi} <span class="muted">{ago(lastMs)}</span>
                      </>
                    ),
                },
                {
                  title: 'Last error',
                  width: 22,
                  sort: ({ lastError }) => -(lastError?.atMs ?? 0),
                  cell: ({ lastError: error }) =>
                    error === null ? (
                      <span class="muted">none</span>
                    ) : (
                      <>
                        <Badge tone="bad">{error.name}</Badge>{' '}
                        <span class="muted">
                          {ago(error.atMs)}, {error.api}
                        </span>
                      </>
                    ),
                },
              ]}
              empty={<Empty title={all.length > 0 ? 'No client matches' : 'No clients are connected'} icon="clients" />}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
