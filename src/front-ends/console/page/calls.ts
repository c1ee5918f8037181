import { useLayoutEffect, useState } from 'preact/hooks';
import type { AllCalls, Calls, CheckedImport, Failure, ImportOptions } from '../api.ts';

export type Output<Name extends keyof AllCalls> = AllCalls[Name]['output'];

export const SESSION = 'ottla-session';

/** Each tab has its own `sessionStorage`. The key names the session, so that a sign-out in one tab counts for all. */
const controlKey = (): string => `ottla-control ${localStorage.getItem(SESSION) ?? ''}`;

export const saveControlToken = (token: string): void => sessionStorage.setItem(controlKey(), token);

/** Forgets the tokens of sessions that have ended. */
function controlToken(): string {
  for (const key of Object.keys(sessionStorage))
    if (key.startsWith('ottla-control') && key !== controlKey()) sessionStorage.removeItem(key);
  return sessionStorage.getItem(controlKey()) ?? '';
}

export class CallError extends Error implements Failure {
  readonly kind: Failure['kind'];

  constructor({ kind, message }: Failure) {
    super(message);
    this.kind = kind;
  }
}

export const failureOf = (error: unknown): Failure =>
  error instanceof CallError ? error : { kind: 'failed', message: (error as Error).message };

const events = new EventTarget();

/** Makes all views load their data again. */
export const refresh = (): void => void events.dispatchEvent(new Event('refresh'));

async function post<T>(path: string, body: BodyInit, signal?: AbortSignal): Promise<T> {
  const headers = {
    'x-ottla-session': localStorage.getItem(SESSION) ?? '',
    'x-ottla-control': controlToken(),
  };
  let response: Response;
  let json: unknown;
  try {
    response = await fetch(`api/${path}`, { method: 'POST', headers, body, signal: signal ?? null });
    json = await response.json();
  } catch {
    throw new CallError({ kind: 'gone', message: 'The process that serves the console does not answer.' });
  }
  if (response.ok) return json as T;
  // The guard against other web pages answers without a kind.
  const { kind = 'denied', message = '' } = json as Partial<Failure>;
  if (kind === 'signIn' && path !== 'signIn' && localStorage.getItem(SESSION) === headers['x-ottla-session']) {
    localStorage.removeItem(SESSION);
    refresh();
  }
  throw new CallError({ kind, message });
}

export const call = <Name extends keyof AllCalls>(
  name: Name,
  input: AllCalls[Name]['input'],
  signal?: AbortSignal,
): Promise<Output<Name>> => post(name, JSON.stringify(input), signal);

/** Names a change, so that the server makes it only once. Without TLS, a page has no `randomUUID`. */
export const newChangeId = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

export const importRecords = (options: ImportOptions, file: Blob, signal: AbortSignal): Promise<CheckedImport> =>
  post(`importRecords?${new URLSearchParams(options).toString()}`, file, signal);

/** Neither is set while the first call is in progress. The data stay while no broker answers. */
export interface Loading<T> {
  readonly data?: T | undefined;
  readonly failure?: Failure | undefined;
  /** Whether the call that renews the data takes long. */
  readonly isLate?: boolean;
}

export const LIVE_MS = 2_000;
/** For what people change, such as configs and ACLs. */
export const SLOW_MS = 5_000;
/** On a slow cluster, the pause after a call is this multiple of its duration. */
const PAUSE_FACTOR = 3;
const LATE_MS = 4_000;
const MAX_PAUSE_MS = 10_000;
/** Brokers learn of a change a moment after the controller has confirmed it, so a view calls again after this time, ms. */
const SETTLE_MS = 400;

/** Calls at once, after each `refresh` or change of `version`, and at an interval while the page is visible. Without an input, it does not call. */
export function useCall<Name extends keyof AllCalls>(
  name: Name,
  input: AllCalls[Name]['input'] | undefined,
  everyMs?: number,
  version = 0,
): Loading<Output<Name>> {
  const key = name + JSON.stringify(input);
  const [state, setState] = useState<Loading<Output<Name>> & { readonly key?: string }>({});
  useLayoutEffect(() => {
    if (input === undefined) return undefined;
    let current = new AbortController();
    let timer: number | undefined;
    const stop = (): void => {
      current.abort();
      clearTimeout(timer);
    };
    const load = async (isAfterChange = false): Promise<void> => {
      stop();
      const { signal } = (current = new AbortController());
      const beganMs = performance.now();
      timer = setTimeout(() => setState((old) => ({ ...old, isLate: true })), LATE_MS);
      const result: Loading<Output<Name>> = await call(name, input, signal).then(
        (data) => ({ data }),
        (error) => ({ failure: failureOf(error) }),
      );
      if (signal.aborted) return;
      clearTimeout(timer);
      const isGone = result.failure?.kind === 'gone';
      setState((old) => ({ key, ...(isGone && old.key === key && { data: old.data }), ...result }));
      const slowMs = Math.min(PAUSE_FACTOR * (performance.now() - beganMs), MAX_PAUSE_MS);
      const pauseMs = isAfterChange ? SETTLE_MS : everyMs;
      if (isGone) timer = setTimeout(again, LIVE_MS);
      else if (pauseMs !== undefined) timer = setTimeout(again, Math.max(pauseMs, slowMs));
    };
    const again = (): void => {
      if (document.hidden) timer = setTimeout(again, LIVE_MS);
      else void load();
    };
    const changed = (): void => void load(true);
    void load();
    events.addEventListener('refresh', changed);
    return () => {
      stop();
      events.removeEventListener('refresh', changed);
    };
  }, [key, everyMs, version]);
  return state.key === key ? state : {};
}

/** Rights rarely change, and a broker may log each check as a denial. */
const RIGHTS_MS = 60_000;

/** Returns whether the page shows the button for a call. It shows none until the rights are known. */
export function useAllowed(scope: Calls['allowed']['input']['scope'], name?: string): (call: keyof Calls) => boolean {
  const { data } = useCall('allowed', { scope, name }, RIGHTS_MS);
  return (call) => data?.includes(call) === true;
}
