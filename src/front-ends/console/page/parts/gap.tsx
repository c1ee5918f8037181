/** The reasons why a list can be incomplete. */
import type { JSX } from 'preact';
import { LIVE_MS, useCall } from '../calls.ts';
import type { IconName } from './icon.tsx';
import type { Parent } from './layout.tsx';
import { Empty, Notice, sentence, Skeleton } from './states.tsx';

/** Null if the list is complete; undefined until that is known. */
export type Gap = string | null | undefined;

export function useGap(name: 'topicsGap' | 'groupsGap' | 'transactionsGap' | 'clientsGap'): Gap {
  const { data, failure } = useCall(name, {}, LIVE_MS);
  return failure === undefined ? data : `this list can be incomplete: ${failure.message}`;
}

export const GapNotice = ({ gap }: { readonly gap: Gap }): JSX.Element | null =>
  gap ? <Notice>{sentence(gap).replace(/\.?$/, '.')}</Notice> : null;

interface NoneProps extends Parent {
  readonly gap: Gap;
  /** In the plural. */
  readonly what: string;
  /** What is true if the list is complete. */
  readonly title: string;
  readonly icon?: IconName;
}

/** An empty list. It says that there is nothing only if that is known. */
export function None({ gap, what, ...known }: NoneProps): JSX.Element {
  if (gap === undefined) return <Skeleton />;
  return gap === null ? (
    <Empty {...known} />
  ) : (
    <Empty title={`No ${what} are visible, but some can exist`} icon="warning" />
  );
}
