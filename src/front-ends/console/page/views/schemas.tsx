import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { COMPATIBILITY_LEVELS } from '../../../../schemas/registry/compatibility-levels.ts';
import type { SchemaVersion } from '../../api.ts';
import { call, failureOf, SLOW_MS, useAllowed, useCall } from '../calls.ts';
import { counted } from '../format.ts';
import { Code, Copy } from '../parts/code.tsx';
import { Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { GapNotice, None, useGap } from '../parts/gap.tsx';
import { Badge, Button, Card, Filter, Page, useFilter } from '../parts/layout.tsx';
import { confirmPlan } from '../parts/plan-form.tsx';
import { Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { go, link, linkWith, useRoute } from '../route.ts';
import { textOf } from './field-places.ts';
import { Difference, Refusal, refusalOf, type Refused } from './schema-difference.tsx';

const TYPES: Readonly<Record<string, string>> = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

const openRegister = (latest?: SchemaVersion): void =>
  openDialog(latest ? 'New version' : 'New subject', <Register latest={latest} />, 'wide');

function Register({ latest }: { readonly latest: SchemaVersion | undefined }): JSX.Element {
  const [refused, setRefused] = useState<Refused>();
  const register = async ({ text }: Values): Promise<string | undefined> => {
    const subject = latest?.name ?? text('subject').trim();
    const schema = { type: text('type'), text: text('text') };
    setRefused(undefined);
    try {
      const { id, isRegistered } = await call('registerSchema', {
        subject,
        ...schema,
        references: latest?.references ?? [],
        isNew: latest === undefined,
      });
      go(link(['schemas', subject]));
      return isRegistered
        ? `Registered as schema ${id}.`
        : `No new version: the subject has this schema already, with the id ${id}.`;
    } catch (error) {
      const refusal = latest && refusalOf(failureOf(error).message, schema, latest.version);
      if (refusal === undefined) throw error;
      return void setRefused(refusal);
    }
  };
  return (
    <Form action="Register" run={register}>
      <div class="fields">
        {latest === undefined && <Field label="Subject" name="subject" placeholder="orders-value" required />}
        <Field label="Type" name="type" choices={TYPES} initial={latest?.type} />
      </div>
      <Field label="Schema" name="text" rows={refused ? 7 : 16} initial={latest && textOf(latest)} required />
      {latest && refused && <Refusal subject={latest.name} refused={refused} />}
    </Form>
  );
}

export function SubjectsPage(): JSX.Element {
  const subjects = useCall('subjects', {}, SLOW_MS);
  const may = useAllowed('subjects');
  const topicsGap = useGap('topicsGap');
  const gap = topicsGap && 'the registry can leave out the subjects of topics that you do not see';
  const matches = useFilter();
  return (
    <Page
      title="Schemas"
      facts={subjects.data && counted(subjects.data.length, gap === null ? 'subject' : 'visible subject')}
      actions={
        subjects.data &&
        may('registerSchema') && (
          <Button kind="primary" icon="plus" label="New subject" onClick={() => openRegister()} />
        )
      }
    >
      {subjects.data && <GapNotice gap={gap} />}
      <div class="toolbar">
        <Filter label="Filter subjects" />
      </div>
      <Card>
        <Loaded from={subjects}>
          {(all) => (
            <Table
              label="Subjects"
              rows={all.filter(({ name, type }) => matches(name, type))}
              keyOf={({ name }) => name}
              href={({ name }) => link(['schemas', name])}
              columns={[
                { title: 'Subject', cell: ({ name }) => name, sort: ({ name }) => name },
                {
                  title: 'Type',
                  cell: ({ type }) => <Badge>{TYPES[type] ?? type}</Badge>,
                  sort: ({ type }) => type,
                  width: 8,
                },
                { title: 'Version', figure: ({ version }) => version, format: String },
                { title: 'Schema id', figure: ({ id }) => id, format: String, style: 'number extra' },
              ]}
              empty={
                all.length > 0 ? (
                  <None gap={gap} what="matching subjects" title="No subject matches" icon="search" />
                ) : (
                  <None gap={gap} what="subjects" title="No schemas yet" icon="schemas">
                    Serializers register them on their first record.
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

const openCompatibility = (subject: string, current: string): void =>
  openDialog(
    'Compatibility',
    <Form
      action="Save"
      run={({ text }) =>
        call('setCompatibility', { subject, level: text('level') }).then(() => 'Changed the compatibility.')
      }
    >
      <Field
        label="Level"
        name="level"
        choices={COMPATIBILITY_LEVELS}
        initial={current}
        hint="The registry refuses new versions that break this rule."
      />
    </Form>,
  );

function SubjectUse({ topic }: { readonly topic: string }): JSX.Element | null {
  const exists = useCall('topic', { topic }).data !== undefined;
  const groups = useCall('topicActivity', { topic }).data?.groups.map(({ id }) => id) ?? [];
  return !exists ? null : (
    <ul class="loss">
      <li>
        Producers of <code>{topic}</code> fail without it, unless they register their schema again.
      </li>
      {groups.length > 0 && <li>The topic is read by {groups.join(', ')}.</li>}
    </ul>
  );
}

const openDelete = (subject: string): void =>
  confirmPlan(
    'Delete subject',
    ['planDeleteSubject', { subject }],
    <>
      <code>{subject}</code> will be deleted.
      {/.-(key|value)$/.test(subject) && <SubjectUse topic={subject.replace(/-(key|value)$/, '')} />}
    </>,
    () => go(link(['schemas'])),
  );

export const SubjectPage = ({ subject }: { readonly subject: string }): JSX.Element => {
  const loading = useCall('subject', { subject }, SLOW_MS);
  if (loading.data !== undefined) return <Subject subject={subject} {...loading.data} />;
  return (
    <Page title={subject} parent={['Schemas', link(['schemas'])]}>
      <Loaded from={loading}>{() => null}</Loaded>
    </Page>
  );
};

function Subject({
  subject,
  versions,
  compatibility,
}: {
  readonly subject: string;
  readonly versions: readonly number[];
  readonly compatibility: string | null;
}): JSX.Element {
  const { query } = useRoute();
  const version = Number(query['version'] ?? versions.at(-1));
  const base = query['compare'] === undefined ? undefined : Number(query['compare']);
  const schema = useCall('schema', { subject, version });
  const facts = (
    <>
      {schema.data && <Badge>{TYPES[schema.data.type] ?? schema.data.type}</Badge>}
      <span>{counted(versions.length, 'version')}</span>
      {compatibility !== null && <span>compatibility {compatibility}</span>}
    </>
  );
  const actions = useAllowed('subject', subject)('registerSchema') && (
    <>
      <Button label="Compatibility" onClick={() => openCompatibility(subject, compatibility ?? '')} />
      <Button label="Delete" kind="danger" onClick={() => openDelete(subject)} />
      <Button
        label="New version"
        kind="primary"
        icon="plus"
        disabled={schema.data === undefined}
        onClick={() => openRegister(schema.data)}
      />
    </>
  );
  const options = (label: string) =>
    versions.toReversed().map((each) => (
      <option key={each} value={each}>
        {label} {each}
      </option>
    ));
  return (
    <Page title={subject} parent={['Schemas', link(['schemas'])]} facts={facts} actions={actions}>
      <div class="toolbar">
        <select
          aria-label="Version"
          value={version}
          onChange={({ currentTarget }) => go(linkWith({ version: currentTarget.value }))}
        >
          {options('Version')}
        </select>
        <select
          aria-label="Compare"
          value={base ?? ''}
          onChange={({ currentTarget }) => go(linkWith({ compare: currentTarget.value }))}
        >
          <option value="">No comparison</option>
          {options('Compare with version')}
        </select>
      </div>
      <Loaded from={schema}>
        {(shown) => (
          <Card
            title={`Version ${version}, schema id ${shown.id}`}
            aside={<Copy what="the schema" text={textOf(shown)} />}
          >
            {shown.references.length > 0 && (
              <div class="facts inset">
                Refers to{' '}
                {shown.references.map((each) => (
                  <a key={each.name} href={link(['schemas', each.subject], { version: String(each.version) })}>
                    {each.subject} {each.version}
                  </a>
                ))}
              </div>
            )}
            {base === undefined ? (
              <Code label="Schema" text={textOf(shown)} isJson />
            ) : (
              <Difference subject={subject} shown={shown} base={base} />
            )}
          </Card>
        )}
      </Loaded>
    </Page>
  );
}
