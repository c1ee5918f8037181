import type { ComponentChildren, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { words } from '../format.ts';
import { link, replaceQuery, useRoute } from '../route.ts';
import { visible } from '../visible-text.ts';
import { Icon, type IconName } from './icon.tsx';

export interface Parent {
  readonly children?: ComponentChildren;
}

export type Tone = 'good' | 'warn' | 'bad' | 'info' | 'plain';

interface PageProps extends Parent {
  readonly title: string;
  /** The label and the link of the list that has this page. */
  readonly parent?: readonly [string, string];
  readonly facts?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

export function Page({ title, parent, facts, actions, children }: PageProps): JSX.Element {
  useEffect(() => void (document.title = `${visible(title)} · Ottla`), [title]);
  return (
    <>
      <header class="page-head">
        <div>
          <div class="title">
            {parent && <a href={parent[1]}>{parent[0]}</a>}
            <h1>{title}</h1>
          </div>
          {facts && <div class="facts">{facts}</div>}
        </div>
        <div class="actions">{actions}</div>
      </header>
      {children}
    </>
  );
}

export const Card = ({
  title,
  aside,
  children,
}: Parent & { readonly title?: string; readonly aside?: ComponentChildren }): JSX.Element => (
  <section class="card">
    {title !== undefined && (
      <div class="card-head">
        <h2>{title}</h2>
        {aside}
      </div>
    )}
    {children}
  </section>
);

interface TabsProps {
  readonly base: readonly string[];
  /** Labels by the last part of the path. The first is the default. */
  readonly tabs: Readonly<Record<string, string>>;
  readonly current: string;
}

export const Tabs = ({ base, tabs, current }: TabsProps): JSX.Element => (
  <nav class="tabs" aria-label="Views">
    {Object.entries(tabs).map(([name, label]) => (
      <a key={name} href={link([...base, name])} aria-current={name === current ? 'page' : undefined}>
        {label}
      </a>
    ))}
  </nav>
);

export const Badge = ({ tone = 'plain', children }: Parent & { readonly tone?: Tone }): JSX.Element => (
  <span class={`badge ${tone}`}>{children}</span>
);

export const toneOfState = (state: string): Tone =>
  state === 'Stable' ? 'good' : state === 'Empty' || state === 'Dead' ? 'plain' : 'warn';

export const GroupState = ({ state }: { readonly state: string }): JSX.Element => (
  <Badge tone={toneOfState(state)}>{words(state)}</Badge>
);

export const Stat = ({
  label,
  value,
  tone,
  children,
}: Parent & { readonly label: string; readonly value: string; readonly tone?: Tone }): JSX.Element => (
  <div class={`card stat ${tone ?? ''}`}>
    <span>{label}</span>
    <strong>{value}</strong>
    <small>{children}</small>
  </div>
);

interface ButtonProps {
  readonly label: string;
  readonly icon?: IconName;
  /** With `icon`, the label is only for screen readers and the tooltip. */
  readonly kind?: 'primary' | 'danger' | 'icon';
  readonly disabled?: boolean;
  readonly onClick: () => void;
}

export const Button = ({ label, icon, kind, disabled = false, onClick }: ButtonProps): JSX.Element => (
  <button
    type="button"
    class={kind && `is-${kind}`}
    disabled={disabled}
    onClick={onClick}
    {...(kind === 'icon' && { 'aria-label': label, title: label })}
  >
    {icon && <Icon name={icon} />}
    {kind !== 'icon' && label}
  </button>
);

/** Edits the parameter `q` of the URL. */
export function Filter({ label }: { readonly label: string }): JSX.Element {
  const { q = '' } = useRoute().query;
  return (
    <label class="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        value={q}
        onInput={({ currentTarget }) => replaceQuery({ q: currentTarget.value })}
      />
      <kbd aria-hidden="true">/</kbd>
    </label>
  );
}

/** Returns whether the texts of a row have all words of the Filter. */
export function useFilter(): (...texts: readonly string[]) => boolean {
  const wanted = (useRoute().query['q'] ?? '').toLowerCase().split(/\s+/);
  return (...texts) => wanted.every((word) => texts.some((text) => text.toLowerCase().includes(word)));
}

/** Switches a parameter of the URL. */
export function Toggle({ name, label }: { readonly name: string; readonly label: string }): JSX.Element {
  const isOn = useRoute().query[name] !== undefined;
  return (
    <label class="check">
      <input type="checkbox" checked={isOn} onChange={() => replaceQuery({ [name]: isOn ? undefined : '1' })} />
      {label}
    </label>
  );
}
