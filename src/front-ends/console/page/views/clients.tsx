import type { JSX } from 'preact';
import type { ClientRow } from '../../api.ts';
import { LIVE_MS, useCall } from '../calls.ts';
import { ago, counted, NONE } from '../format.ts';
import { GapNotice, None, useGap } from '../parts/gap.tsx';
import { Card, Filter, Page, Toggle, useFilter, type Parent } from '../parts/layout.tsx';
import { Loaded } from '../parts/states.tsx';
import { Table, type Column } from '../parts/table.tsx';
import { useRoute } from '../route.ts';
import { Findings } from './findings.tsx';

const TwoLines = ({ children, below }: Parent & { readonly below: string }): JSX.Element => (
  <>
    {children}
    <small>{below}</small>
  </>
);

const COLUMNS: readonly Column<ClientRow>[] = [
  {
    title: 'Client',
    sort: ({ clientId }) => clientId,
    cell: ({ clientId, connections }) => (
      <TwoLines below={connections === 0 ? 'gone' : counted(connections, 'connection')}>
        <span class={`dot ${connections > 0 ? 'good' : ''}`} /> {clientId || <span class="muted">no id</span>}
      </TwoLines>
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
    cell: ({ principal, address }) => <TwoLines below={address}>{principal.replace(/^User:/, '')}</TwoLines>,
  },
  {
    title: 'Last request',
    style: 'extra',
    sort: ({ lastMs }) => lastMs,
    cell: ({ lastApi, lastMs }) => <TwoLines below={ago(lastMs)}>{lastApi ?? NONE}</TwoLines>,
  },
  {
    title: 'Last error',
    width: 16,
    sort: ({ lastError }) => -(lastError?.atMs ?? 0),
    cell: ({ lastError: error }) =>
      error === null ? (
        <span class="muted">none</span>
      ) : (
        <TwoLines below={ago(error.atMs)}>
          <span class="error-name">{error.name}</span>
        </TwoLines>
      ),
  },
];

const keyOf = ({ clientId, software, principal, address }: ClientRow): string =>
  JSON.stringify([clientId, software, principal, address]);

const MAX_WITH_FACTS = 50;

function Facts({ clients }: { readonly clients: readonly ClientRow[] }): JSX.Element {
  const active = clients.filter(({ facts }) => facts?.length);
  return (
    <Card title="What clients write, read and wait for">
      {clients[0]?.facts === null && <p class="inset muted">This needs the right Alter on the cluster.</p>}
      {active.slice(0, MAX_WITH_FACTS).map((client) => (
        <div class="inset" key={keyOf(client)}>
          <strong>{client.clientId || 'no id'}</strong>
          {client.facts?.map(([label, text]) => (
            <div key={label + text}>
              <span class={['refused', 'unread', 'waits'].includes(label) ? 'error-name' : 'muted'}>{label}</span>{' '}
              {text}
            </div>
          ))}
        </div>
      ))}
      {active.length > MAX_WITH_FACTS && <p class="inset muted">Use the filter for the other clients.</p>}
    </Card>
  );
}

export function ClientsPage(): JSX.Element {
  const clients = useCall('clients', {}, LIVE_MS);
  const matches = useFilter();
  const { query } = useRoute();
  const gap = useGap('clientsGap');
  const { hasFindings, hasControl } = useCall('status', {}).data ?? {};
  const shown = (clients.data ?? []).filter(
    ({ clientId, software, principal, address, lastError, facts }) =>
      matches(clientId, software, principal, address, lastError?.name ?? '', ...(facts ?? []).flat()) &&
      (lastError !== null || query['errors'] === undefined),
  );
  const connected = clients.data?.filter(({ connections }) => connections > 0).length;
  return (
    <Page
      title="Clients"
      facts={
        connected !== undefined && (
          <>
            <span>{counted(connected, 'client')} connected</span>
            {!hasFindings && !hasControl && <span>watched since the console was first opened</span>}
          </>
        )
      }
    >
      {hasFindings && <Findings />}
      {clients.data && <GapNotice gap={gap} />}
      <div class="toolbar">
        <Filter label="Filter clients" />
        <Toggle name="errors" label="Only with errors" />
      </div>
      <Card>
        <Loaded from={clients}>
          {(all) => (
            <Table
              label="Clients"
              rows={shown.toSorted(
                (one, other) =>
                  Math.sign(other.connections) - Math.sign(one.connections) ||
                  one.clientId.localeCompare(other.clientId),
              )}
              keyOf={keyOf}
              columns={COLUMNS}
              empty={
                <None
                  gap={gap}
                  what="clients"
                  title={all.length > 0 ? 'No client matches' : 'No clients are connected'}
                  icon="clients"
                />
              }
            />
          )}
        </Loaded>
      </Card>
      <Facts clients={shown} />
    </Page>
  );
}
