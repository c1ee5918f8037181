/** The whole state of a view is in the fragment of its URL, such as `#/topics/orders?q=timeout`. */
import { useLayoutEffect, useState } from 'preact/hooks';

export type Query = Readonly<Record<string, string | undefined>>;

export interface Route {
  readonly path: readonly string[];
  readonly query: Query;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function currentRoute(): Route {
  const [path = '', query = ''] = location.hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  return { path: path.split('/').map(decoded), query: Object.fromEntries(new URLSearchParams(query)) };
}

export function link(path: readonly (string | number)[], query: Query = {}): string {
  const given = Object.entries(query).filter((entry): entry is [string, string] => Boolean(entry[1]));
  const search = new URLSearchParams(given).toString();
  return `#/${path.map(encodeURIComponent).join('/')}${search && `?${search}`}`;
}

/** The current view with other parameters. */
export function linkWith(changes: Query): string {
  const { path, query } = currentRoute();
  return link(path, { ...query, ...changes });
}

export const go = (href: string): void => void (location.hash = href);

/** Changes parameters without a new entry in the history. */
export function replaceQuery(changes: Query): void {
  history.replaceState(null, '', linkWith(changes));
  dispatchEvent(new Event('hashchange'));
}

export function useRoute(): Route {
  const [, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const changed = (): void => setHash(location.hash);
    changed();
    addEventListener('hashchange', changed);
    return () => removeEventListener('hashchange', changed);
  }, []);
  return currentRoute();
}
