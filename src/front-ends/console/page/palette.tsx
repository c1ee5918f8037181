import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Status } from '../api.ts';
import { useCall } from './calls.ts';
import { closeDialog, openDialog } from './parts/dialog.tsx';
import { Icon, type IconName } from './parts/icon.tsx';
import { go, link } from './route.ts';

const SECTIONS: readonly (readonly [IconName, string])[] = [
  ['overview', 'Overview'],
  ['topics', 'Topics'],
  ['search', 'Search'],
  ['groups', 'Groups'],
  ['transactions', 'Transactions'],
  ['schemas', 'Schemas'],
  ['connect', 'Connect'],
  ['clients', 'Clients'],
  ['access', 'Access'],
  ['control', 'Control'],
];

export const sectionsOf = ({ hasControl, hasConnect }: Status): typeof SECTIONS =>
  SECTIONS.filter(([name]) => (name !== 'control' || hasControl) && (name !== 'connect' || hasConnect));

const MAX_SHOWN = 12;

/** Finds a page, topic, group or subject by a part of its name. */
export const openPalette = (status: Status): void => openDialog('Go to', <Palette status={status} />, 'palette');

function Palette({ status }: { readonly status: Status }): JSX.Element {
  const [text, setText] = useState('');
  const [chosen, choose] = useState(0);
  const named = (icon: IconName, kind: string, names: readonly string[] = []) =>
    names.map((name) => ({ icon, kind, name, path: [icon, name] }));
  const all = [
    ...sectionsOf(status).map(([icon, name]) => ({
      icon,
      kind: 'Page',
      name,
      path: [icon],
    })),
    ...named(
      'topics',
      'Topic',
      useCall('topics', {}).data?.map(({ name }) => name),
    ),
    ...named(
      'groups',
      'Group',
      useCall('groups', {}).data?.map(({ id }) => id),
    ),
    ...named(
      'schemas',
      'Subject',
      useCall('subjects', {}).data?.map(({ name }) => name),
    ),
  ];
  const found = all
    .map((each) => ({ ...each, at: each.name.toLowerCase().indexOf(text.trim().toLowerCase()) }))
    .filter(({ at }) => at >= 0)
    .sort((one, other) => one.at - other.at)
    .slice(0, MAX_SHOWN);
  useEffect(() => document.getElementById(`found-${chosen}`)?.scrollIntoView({ block: 'nearest' }), [chosen]);
  const open = (at: number): void => {
    const path = found[at]?.path;
    if (path === undefined) return;
    closeDialog();
    go(link(path));
  };
  const pressed = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') open(chosen);
    else if (event.key === 'ArrowDown') choose(Math.min(chosen + 1, found.length - 1));
    else if (event.key === 'ArrowUp') choose(Math.max(chosen - 1, 0));
    else return;
    event.preventDefault();
  };
  return (
    <>
      <input
        type="text"
        role="combobox"
        aria-label="Name"
        aria-expanded={found.length > 0}
        aria-controls="found"
        aria-activedescendant={found.length > 0 ? `found-${chosen}` : undefined}
        placeholder="Go to a topic, group, subject or page"
        onKeyDown={pressed}
        onInput={({ currentTarget }) => {
          setText(currentTarget.value);
          choose(0);
        }}
      />
      <ul id="found" role="listbox" aria-label="Matches">
        {found.map(({ icon, kind, name }, at) => (
          <li key={kind + name} id={`found-${at}`} role="option" aria-selected={at === chosen} onClick={() => open(at)}>
            <Icon name={icon} />
            <span>{name}</span>
            <small>{kind}</small>
          </li>
        ))}
      </ul>
      {found.length === 0 && <p>Nothing that the console has loaded has this name.</p>}
    </>
  );
}
