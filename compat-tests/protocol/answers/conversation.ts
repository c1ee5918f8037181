import { servedVersions, type Talk } from './talk.ts';

/** A sequence of requests that is sent to both brokers, once for each version of the tested API. */
export interface Conversation {
  readonly api: string;
  readonly title: string;
  readonly versions: readonly number[];
  /** Whether no other conversation may run at the same time. */
  readonly alone: boolean;
  readonly run: (talk: Talk) => Promise<void>;
}

export function conversation(
  api: string,
  title: string,
  run: (talk: Talk) => Promise<void>,
  options: { readonly versions?: readonly number[]; readonly alone?: boolean } = {},
): Conversation {
  return { api, title, run, versions: options.versions ?? servedVersions(api), alone: options.alone ?? false };
}
