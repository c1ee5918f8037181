/** What a view shows instead of its data. */
import type { ComponentChildren, JSX } from 'preact';
import type { Failure } from '../../api.ts';
import type { Loading } from '../calls.ts';
import { Icon, type IconName } from './icon.tsx';
import type { Parent, Tone } from './layout.tsx';

export const Empty = ({
  title,
  icon = 'inbox',
  children,
}: Parent & { readonly title: string; readonly icon?: IconName }): JSX.Element => (
  <div class="empty">
    <Icon name={icon} />
    <strong>{title}</strong>
    {children && <div>{children}</div>}
  </div>
);

const PROBLEMS: Readonly<Record<Failure['kind'], readonly [string, IconName]>> = {
  signIn: ['Your session has ended', 'access'],
  token: ['A token is needed', 'access'],
  denied: ['Access denied', 'access'],
  gone: ['No answer', 'clients'],
  missing: ['Not found', 'search'],
  off: ['Not available here', 'info'],
  invalid: ['The request was refused', 'warning'],
  failed: ['The request failed', 'warning'],
};

export const sentence = (text: string): string =>
  text.replace(/^[a-z]+(?= )/, (word) => word.charAt(0).toUpperCase() + word.slice(1));

export const Problem = ({ failure: { kind, message } }: { readonly failure: Failure }): JSX.Element => (
  <div role="alert">
    <Empty title={PROBLEMS[kind][0]} icon={PROBLEMS[kind][1]}>
      {sentence(message)}
    </Empty>
  </div>
);

export const Notice = ({ tone = 'warn', children }: Parent & { readonly tone?: Tone }): JSX.Element => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
    <Icon name={tone === 'info' ? 'info' : 'warning'} />
    <div>{children}</div>
  </div>
);

export const Skeleton = (): JSX.Element => (
  <div class="skeleton" role="status" aria-label="Loading">
    <i />
    <i />
    <i />
  </div>
);

export function Loaded<T>({
  from: { data, failure, isLate },
  children,
}: {
  readonly from: Loading<T>;
  readonly children: (data: T) => ComponentChildren;
}): JSX.Element {
  if (data === undefined) return failure === undefined ? <Skeleton /> : <Problem failure={failure} />;
  return (
    <>
      {failure && <Notice>These data may be outdated. {sentence(failure.message)}</Notice>}
      {isLate && !failure && <Notice>These data may be outdated. The cluster has not answered yet.</Notice>}
      {children(data)}
    </>
  );
}
