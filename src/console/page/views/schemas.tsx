import { diffLines } from 'diff';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { SchemaVersion } from '../../api.ts';
import { call, SLOW_MS, useCall } from '../calls.ts';
import { counted, indented } from '../format.ts';
import { Code, Copy } from '../parts/code.tsx';
import { confirm, Field, Form, openDialog, type Values } from '../parts/dialog.tsx';
import { Badge, Button, Card, Filter, Page, useFilter } from '../parts/layout.tsx';
import { Empty, Loaded } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { go, link, linkWith, useRoute } from '../route.ts';

const TYPES: Readonly<Record<string, string>> = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };
const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];
const MAX_DIFF_MS = 1_000;

const textOf = ({ type, text }: SchemaVersion): string => (type === 'PROTOBUF' ? text.trimEnd() : indented(text));

function openRegister(latest?: SchemaVersion): void {
  const register = async ({ text }: Values): Promise<string> => {
    const subject = latest?.name ?? text('subject').trim();
    const { id } = await call('registerSchema', {
      subject,
      type: text('type'),
      text: text('text'),
      references: latest?.references ?? [],
    });
    go(link(['schemas', subject]));
    return `Registered as schema ${id}.`;
  };
  openDialog(
    latest ? 'New version' : 'New subject',
    <Form action="Register" run={register}>
      <div class="fields">
        {latest === undefined && <Field label="Subject" name="subject" placeholder="orders-value" required />}
        <Field label="Type" name="type" choices={TYPES} initial={latest?.type} />
      </div>
      <Field label="Schema" name="text" rows={16} initial={latest && textOf(latest)} required />
    </Form>,
    'wide',
  );
}

export function SubjectsPage(): JSX.Element {
  const subjects = useCall('subjects', {}, SLOW_MS);
  const matches = useFilter();
  return (
    <Page
      title="Schemas"
      facts={subjects.data && counted(subjects.data.length, 'subject')}
      actions={
        subjects.data && <Button kind="primary" icon="plus" label="New subject" onClick={() => openRegister()} />
      }
    >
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
                  <Empty title="No subject matches" icon="search" />
                ) : (
                  <Empty title="No schemas yet" icon="schemas">
                    Serializers register them on their first record.
                  </Empty>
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
        choices={LEVELS}
        initial={current}
        hint="The registry refuses new versions that break this rule."
      />
    </Form>,
  );

const openDelete = (subject: string): void =>
  confirm(
    'Delete subject',
    <>
      All versions of <code>{subject}</code> will be deleted. Records with their ids stay readable.
    </>,
    async () => {
      await call('deleteSubject', { subject });
      go(link(['schemas']));
      return `Deleted ${subject}.`;
    },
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
  const actions = (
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
              <Difference shown={shown} base={base} />
            )}
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

function Difference({ shown, base }: { readonly shown: SchemaVersion; readonly base: number }): JSX.Element {
  const older = useCall('schema', { subject: shown.name, version: base });
  const parts = useMemo(
    () => older.data && diffLines(`${textOf(older.data)}\n`, `${textOf(shown)}\n`, { timeout: MAX_DIFF_MS }),
    [older.data, shown],
  );
  const marked = (text: string, mark: string): string => text.replace(/^(?=.|\n)/gm, mark);
  return (
    <Loaded from={older}>
      {() =>
        parts === undefined ? (
          <Empty title="The versions differ too much to compare" />
        ) : (
          <pre class="code diff" tabIndex={0} role="group" aria-label="Differences">
            {parts.map(({ added, removed, value }, at) =>
              added ? (
                <ins key={at}>{marked(value, '+ ')}</ins>
              ) : removed ? (
                <del key={at}>{marked(value, '- ')}</del>
              ) : (
                <span key={at}>{marked(value, '  ')}</span>
              ),
            )}
          </pre>
        )
      }
    </Loaded>
  );
}
