import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { AclRow } from '../../api.ts';
import { call, useCall } from '../calls.ts';
import { counted } from '../format.ts';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Notice } from '../parts/states.tsx';

const PRESETS = { '': 'Single operations', producer: 'A producer', consumer: 'A consumer' };
const PATTERNS = { literal: 'Exact name', prefixed: 'Names with this prefix' };
const RESOURCES = ['Topic', 'Group', 'Cluster', 'TransactionalId', 'DelegationToken', 'User'];
const OPERATIONS = [
  ...['Read', 'Write', 'Describe', 'Create', 'Delete', 'Alter', 'DescribeConfigs', 'AlterConfigs', 'ClusterAction'],
  ...['IdempotentWrite', 'CreateTokens', 'DescribeTokens', 'TwoPhaseCommit', 'All'],
];

export const aclText = ({
  permission,
  principal,
  operation,
  resourceType,
  resourceName,
  pattern,
  host,
}: AclRow): string =>
  `${permission} ${principal} ${operation} on ${resourceType} ${resourceName}` +
  `${pattern === 'prefixed' ? ' (prefix)' : ''}${host === '*' ? '' : ` from ${host}`}`;

/** The presets are those of `kafka-acls --producer` and `--consumer`. */
function aclsOf({ text, all }: Values): AclRow[] {
  const principal = text('principal').trim();
  const shared = {
    principal: principal.includes(':') ? principal : `User:${principal}`,
    permission: text('permission') || 'allow',
    host: text('host').trim() || '*',
  };
  const on = (resourceType: string, resourceName: string, pattern: string, operations: readonly string[]): AclRow[] =>
    resourceName === ''
      ? []
      : operations.map((operation) => ({ ...shared, resourceType, resourceName, pattern, operation }));
  const named = (type: string, operations: readonly string[]): AclRow[] =>
    on(type, text(type), text(`${type}-pattern`), operations);
  if (text('preset') === 'producer')
    return [...named('Topic', ['Write', 'Describe', 'Create']), ...named('TransactionalId', ['Write', 'Describe'])];
  if (text('preset') === 'consumer') return [...named('Topic', ['Read', 'Describe']), ...named('Group', ['Read'])];
  if (text('resourceType') === 'Cluster') return on('Cluster', 'kafka-cluster', 'literal', all('operation'));
  return on(text('resourceType'), text('resourceName'), text('pattern'), all('operation'));
}

export const openAcl = (): void => openDialog('New ACL', <NewAcl />, 'wide');

const Named = ({
  type,
  label,
  isOptional = false,
}: {
  readonly type: string;
  readonly label: string;
  readonly isOptional?: boolean;
}): JSX.Element => (
  <div class="fields">
    <Field label={label} name={type} required={!isOptional} placeholder={isOptional ? 'None' : ''} />
    <Field label={`${label} match`} name={`${type}-pattern`} choices={PATTERNS} />
  </div>
);

function NewAcl(): JSX.Element {
  const [{ preset, acls }, setDraft] = useState({ preset: '', acls: [] as readonly AclRow[] });
  const [confirmed, setConfirmed] = useState<string>();
  const warnings = useCall('aclWarnings', { acls }).data ?? [];
  const create = async (values: Values): Promise<string | undefined> => {
    const given = aclsOf(values);
    if (given.length === 0) throw new Error('Give a name, and choose at least one operation.');
    const needsAnswer = confirmed !== JSON.stringify(given) && (await call('aclWarnings', { acls: given })).length > 0;
    if (needsAnswer) return void setConfirmed(JSON.stringify(given));
    const existing = new Set((await call('acls', {})).map(aclText));
    const known = given.filter((acl) => existing.has(aclText(acl))).length;
    await call('createAcls', { acls: given });
    return `Created ${counted(given.length - known, 'ACL')}${known > 0 ? `; ${known} existed already` : ''}.`;
  };
  return (
    <Form
      action={confirmed === JSON.stringify(acls) ? 'Create anyway' : 'Create'}
      run={create}
      onInput={(values) => setDraft({ preset: values.text('preset'), acls: aclsOf(values) })}
    >
      <div class="fields">
        <Field label="Principal" name="principal" placeholder="User:alice" required />
        <Field label="Rights of" name="preset" choices={PRESETS} />
        <Field label="Host" name="host" placeholder="All hosts" />
      </div>
      {preset !== '' && <Named type="Topic" label="Topic" />}
      {preset === 'producer' && <Named type="TransactionalId" label="Transactional id" isOptional />}
      {preset === 'consumer' && <Named type="Group" label="Group" />}
      {preset === '' && <SingleOperations />}
      {preset !== '' && acls.length > 0 && (
        <ul class="loss" aria-label="Preview">
          {acls.map((acl) => (
            <li key={aclText(acl)}>
              <code>{aclText(acl)}</code>
            </li>
          ))}
        </ul>
      )}
      {warnings.map((warning) => (
        <Notice key={warning}>{warning}</Notice>
      ))}
    </Form>
  );
}

const SingleOperations = (): JSX.Element => (
  <>
    <div class="fields">
      <Field label="Resource" name="resourceType" choices={RESOURCES} />
      <Field label="Match" name="pattern" choices={PATTERNS} />
      <Field label="Name" name="resourceName" initial="*" hint="* alone stands for all." />
      <Field label="Permission" name="permission" choices={{ allow: 'Allow', deny: 'Deny' }} />
    </div>
    <fieldset>
      <legend>Operations</legend>
      {OPERATIONS.map((each) => (
        <label key={each} class="check">
          <input type="checkbox" name="operation" value={each} />
          {each}
        </label>
      ))}
    </fieldset>
  </>
);
