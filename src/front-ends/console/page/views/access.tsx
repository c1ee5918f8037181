import type { JSX } from 'preact';
import type { AclRow, QuotaRow } from '../../api.ts';
import { call, SLOW_MS, useAllowed, useCall } from '../calls.ts';
import { bytes, counted, NONE } from '../format.ts';
import { confirm, Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Page, Tabs, useFilter } from '../parts/layout.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { link, replaceQuery, useRoute } from '../route.ts';
import { aclText, openAcl } from './new-acl.tsx';

const TABS = { users: 'Users', acls: 'ACLs', quotas: 'Quotas' };
const ALL_USERS = 'User:*';

export function AccessPage({ tab }: { readonly tab: string }): JSX.Element {
  const [label, open, List] =
    tab === 'acls'
      ? (['New ACL', openAcl, Acls] as const)
      : tab === 'quotas'
        ? (['New quota', openQuota, Quotas] as const)
        : (['New user', openUser, Users] as const);
  const { principal } = useRoute().query;
  const mayChange = useAllowed('cluster')(tab === 'acls' ? 'createAcls' : tab === 'quotas' ? 'setQuota' : 'setUser');
  return (
    <Page
      title="Access"
      facts="Users, their rights and their quotas"
      actions={mayChange && <Button kind="primary" icon="plus" label={label} onClick={() => open()} />}
    >
      <Tabs base={['access']} tabs={TABS} current={tab} />
      <div class="toolbar">
        <Filter label="Filter" />
        {principal !== undefined && (
          <Button
            icon="close"
            label={`Only ${principal} and ${ALL_USERS}`}
            onClick={() => replaceQuery({ principal: undefined })}
          />
        )}
      </div>
      <Card>
        <List mayChange={mayChange} />
      </Card>
    </Page>
  );
}

interface ListProps {
  readonly mayChange: boolean;
}

/** No API names the users of PLAIN. */
const PLAIN_STAYS = 'A PLAIN password in the configs of the brokers, as for the admin of --secure, keeps working.';

function openUser(known?: { readonly name: string; readonly mechanisms: readonly string[] }): void {
  const save = async ({ text }: Values): Promise<string> => {
    const name = known?.name ?? text('name');
    let warning: string | null = null;
    // All passwords of a user change, or the old one would still work.
    for (const mechanism of known?.mechanisms ?? [text('mechanism')])
      ({ warning } = await call('setUser', {
        name,
        mechanism,
        password: text('password'),
        isNew: known === undefined,
      }));
    return known === undefined && warning !== null ? `Saved ${name}. ${warning}` : `Saved ${name}.`;
  };
  openDialog(
    known ? `Password of ${known.name}` : 'New user',
    <Form action="Save" run={save}>
      {known === undefined && <Field label="Name" name="name" required />}
      <Field label="Password" name="password" type="password" autocomplete="new-password" required />
      {known === undefined && <Field label="Mechanism" name="mechanism" choices={['SCRAM-SHA-512', 'SCRAM-SHA-256']} />}
      <p class="muted">This sets a SCRAM password. {PLAIN_STAYS}</p>
    </Form>,
  );
}

function UserLoss({ name }: { readonly name: string }): JSX.Element {
  const isOwn = ({ principal }: { readonly principal: string }): boolean => principal === `User:${name}`;
  const acls = useCall('acls', {}).data?.filter(isOwn);
  const clients = useCall('clients', {}).data?.filter((each) => isOwn(each) && each.connections > 0);
  const sessions = useCall('users', {}).data?.find((each) => each.name === name)?.sessions ?? 0;
  return (
    <ul class="loss">
      {sessions > 0 && <li>It has {counted(sessions, 'session')} in this console, which will end.</li>}
      {useCall('status', {}).data?.user === name && <li>You are signed in as this user.</li>}
      <li>{PLAIN_STAYS}</li>
      {acls && <li>Its {counted(acls.length, 'ACL')} will stay.</li>}
      <li>
        {clients === undefined
          ? 'Which clients use it is unknown.'
          : `Kafka clients that the console sees: ${clients.map(({ clientId, address }) => `${clientId} on ${address}`).join(', ') || 'none'}.`}{' '}
        Open connections keep working. Callers of the HTTP proxy and of other consoles are not visible.
      </li>
    </ul>
  );
}

function Users({ mayChange }: ListProps): JSX.Element {
  const matches = useFilter();
  const remove = (name: string): void =>
    confirm(
      'Delete user',
      <>
        <code>{name}</code> will no longer be able to sign in with SCRAM, and that password cannot be restored.
        <UserLoss name={name} />
      </>,
      () => call('deleteUser', { name }).then(() => `Deleted ${name}.`),
    );
  return (
    <Loaded from={useCall('users', {}, SLOW_MS)}>
      {(users) => (
        <Table
          label="Users"
          rows={users.filter(({ name }) => matches(name))}
          keyOf={({ name }) => name}
          href={({ name }) => link(['access', 'acls'], { principal: `User:${name}` })}
          columns={[
            { title: 'User', cell: ({ name }) => name, sort: ({ name }) => name },
            {
              title: 'Mechanisms',
              cell: ({ mechanisms }) => (
                <span class="badges">
                  {mechanisms.map((each) => (
                    <Badge key={each}>{each}</Badge>
                  ))}
                </span>
              ),
            },
            {
              title: 'Actions',
              width: 5.5,
              style: 'actions',
              cell: (user) =>
                mayChange && (
                  <>
                    <Button
                      kind="icon"
                      icon="edit"
                      label={`Change the password of ${user.name}`}
                      onClick={() => openUser(user)}
                    />
                    <Button kind="icon" icon="trash" label={`Delete ${user.name}`} onClick={() => remove(user.name)} />
                  </>
                ),
            },
          ]}
          empty={
            <Empty title={users.length > 0 ? 'No user matches' : 'No users'} icon="access">
              This list has the SCRAM users. Those of PLAIN are in the configs of the brokers.
            </Empty>
          }
        />
      )}
    </Loaded>
  );
}

function Acls({ mayChange }: ListProps): JSX.Element {
  const matches = useFilter();
  const { principal: wanted } = useRoute().query;
  const remove = (acl: AclRow): void =>
    confirm('Delete ACL', <code>{aclText(acl)}</code>, () => call('deleteAcl', acl).then(() => 'Deleted the ACL.'));
  return (
    <Loaded from={useCall('acls', {}, SLOW_MS)}>
      {(acls) => (
        <Table
          label="ACLs"
          rows={acls
            .filter((each) => matches(aclText(each)) && [wanted ?? each.principal, ALL_USERS].includes(each.principal))
            .sort((one, other) => aclText(one).localeCompare(aclText(other)))}
          keyOf={(each) => JSON.stringify(each)}
          columns={[
            { title: 'Principal', cell: ({ principal }) => principal, sort: ({ principal }) => principal },
            {
              title: 'Right',
              sort: ({ operation }) => operation,
              cell: ({ permission, operation }) => (
                <>
                  <Badge tone={permission === 'allow' ? 'good' : 'bad'}>{permission}</Badge> {operation}
                </>
              ),
            },
            {
              title: 'Resource',
              sort: ({ resourceName }) => resourceName,
              cell: ({ resourceType, resourceName, pattern }) => (
                <>
                  <span class="muted">{resourceType}</span> <code>{resourceName}</code>{' '}
                  {pattern === 'prefixed' && <Badge>prefix</Badge>}
                </>
              ),
            },
            {
              title: 'Host',
              width: 9,
              style: 'extra',
              cell: ({ host }) => (host === '*' ? <span class="muted">all</span> : host),
            },
            {
              title: 'Actions',
              width: 3.5,
              style: 'actions',
              cell: (each) =>
                mayChange && (
                  <Button kind="icon" icon="trash" label={`Delete: ${aclText(each)}`} onClick={() => remove(each)} />
                ),
            },
          ]}
          empty={<Empty title={acls.length > 0 ? 'No ACL matches' : 'No ACLs'} icon="access" />}
        />
      )}
    </Loaded>
  );
}

const QUOTAS: Readonly<Record<string, string>> = {
  producer_byte_rate: 'Produce, bytes per second',
  consumer_byte_rate: 'Fetch, bytes per second',
  request_percentage: 'Request time, percent',
  controller_mutation_rate: 'Partition changes per second',
  connection_creation_rate: 'Connections per second',
};
const ENTITIES = { user: 'User', 'client-id': 'Client id', ip: 'IP address' };
const DEFAULT_ENTITY = '<default>';

const entityText = ({ entity }: QuotaRow): string =>
  Object.entries(entity)
    .map(([type, name]) => `${type} ${name ?? DEFAULT_ENTITY}`)
    .join(', ');

function openQuota(known?: QuotaRow): void {
  const save = async ({ text, number }: Values): Promise<string> => {
    const named = Object.keys(ENTITIES)
      .map((type) => [type, text(type).trim()] as const)
      .filter(([, name]) => name !== '');
    const entity = Object.fromEntries(named.map(([type, name]) => [type, name === DEFAULT_ENTITY ? null : name]));
    const { warnings } = await call('setQuota', {
      entity,
      name: text('name'),
      ...known,
      value: number('value') ?? 0,
      isNew: known === undefined,
    });
    return ['Saved the quota.', ...warnings].join(' ');
  };
  openDialog(
    known ? `Quota of ${entityText(known)}` : 'New quota',
    <Form action="Save" run={save}>
      {known === undefined && (
        <>
          <div class="fields">
            {Object.entries(ENTITIES).map(([name, label]) => (
              <Field key={name} label={label} name={name} suggestions={[DEFAULT_ENTITY]} />
            ))}
          </div>
          <p class="muted">
            Name a user, a client id, both, or an IP address. {DEFAULT_ENTITY} stands for each that has no quota.
          </p>
          <Field label="Quota" name="name" choices={QUOTAS} />
        </>
      )}
      <Field label="Limit" name="value" type="number" initial={known?.value ?? undefined} required />
    </Form>,
    'wide',
  );
}

function Quotas({ mayChange }: ListProps): JSX.Element {
  const matches = useFilter();
  const remove = (quota: QuotaRow): void =>
    confirm(
      'Delete quota',
      <code>
        {quota.name} of {entityText(quota)}
      </code>,
      () => call('setQuota', { ...quota, value: null }).then(() => 'Deleted the quota.'),
    );
  return (
    <Loaded from={useCall('quotas', {}, SLOW_MS)}>
      {(quotas) => (
        <Table
          label="Quotas"
          rows={quotas.filter((each) => matches(entityText(each), each.name))}
          keyOf={(each) => JSON.stringify([each.entity, each.name])}
          columns={[
            { title: 'Applies to', cell: entityText, sort: entityText },
            { title: 'Quota', cell: ({ name }) => QUOTAS[name] ?? name, sort: ({ name }) => name },
            {
              title: 'Limit',
              width: 7,
              style: 'number',
              cell: ({ name, value }) => (name.endsWith('byte_rate') ? `${bytes(value)}/s` : (value ?? NONE)),
            },
            {
              title: 'Actions',
              width: 5.5,
              style: 'actions',
              cell: (each) =>
                mayChange && (
                  <>
                    <Button
                      kind="icon"
                      icon="edit"
                      label={`Edit ${each.name} of ${entityText(each)}`}
                      onClick={() => openQuota(each)}
                    />
                    <Button
                      kind="icon"
                      icon="trash"
                      label={`Delete ${each.name} of ${entityText(each)}`}
                      onClick={() => remove(each)}
                    />
                  </>
                ),
            },
          ]}
          empty={<Empty title={quotas.length > 0 ? 'No quota matches' : 'No quotas'} icon="control" />}
        />
      )}
    </Loaded>
  );
}
