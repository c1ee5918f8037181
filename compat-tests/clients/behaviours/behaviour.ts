import assert from 'node:assert/strict';
import { until } from '../../../test/support/until.ts';
import { KafkaFailure, type Fault, type Ability, type Client, type Verb, type Verbs } from './client.ts';
import type { Stage } from './stage.ts';
import { codeOfMessage, assertNamesError, type Wording } from './wording.ts';

/** A check that runs with every client that supports it. */
export interface Behaviour {
  readonly name: string;
  /** Verbs and abilities that a client must have. */
  readonly needs: readonly Verb[];
  readonly abilities: readonly Ability[];
  /** Runs the behaviour. The result is passed to `afterRestart`. */
  run(client: Verbs, stage: Stage): Promise<unknown>;
  /** Runs after a restart of the broker. */
  afterRestart?(client: Verbs, kept: unknown): Promise<void>;
}

/** Defines a behaviour. `run` can use only the verbs that the behaviour lists. */
export function behaviour<const N extends Verb>(
  name: string,
  needs: readonly N[],
  run: (client: Pick<Verbs, N>, stage: Stage) => Promise<void>,
  abilities: readonly Ability[] = [],
): Behaviour {
  return { name, needs, abilities, run };
}

/** Defines a behaviour with a second part, which runs after a restart of the broker and gets the result of the first. */
export function behaviourOverRestart<const N extends Verb, Kept>(
  name: string,
  needs: readonly N[],
  run: (client: Pick<Verbs, N>, stage: Stage) => Promise<Kept>,
  afterRestart: (client: Pick<Verbs, N>, kept: Kept) => Promise<void>,
): Behaviour {
  return { name, needs, abilities: [], run, afterRestart: (client, kept) => afterRestart(client, kept as Kept) };
}

/** Whether the client supports the behaviour. */
export function isFor(each: Behaviour, client: Client): boolean {
  return (
    each.needs.every((verb) => verb in client.verbs) && each.abilities.every((ability) => client.abilities.has(ability))
  );
}

/** Repeats a request until `isDone` returns true for its result. Fails with the last result after the time limit. */
export async function eventually<T>(
  what: string,
  ask: () => Promise<T>,
  isDone: (result: T) => boolean,
  limitMs = 20_000,
): Promise<T> {
  const results: T[] = [];
  await until(async () => isDone((results[0] = await ask())), what, limitMs, 50).catch((error: Error) => {
    error.message += `; last result: ${JSON.stringify(results).slice(0, 300)}`;
    throw error;
  });
  return results[0] as T;
}

/** Expects a request to fail with this error code. If the client's wording is known, its message must name the error. */
export async function expectError(code: number, attempt: Promise<unknown>, { wording }: Stage): Promise<void> {
  try {
    await attempt;
  } catch (error) {
    assertError({ code: error instanceof KafkaFailure ? error.code : null, message: String(error) }, code, wording);
    return;
  }
  throw new Error(`error ${code} expected, but the request succeeded`);
}

/** Checks the code of an error and, if the client's wording is known, that the message names the error. */
export function assertError({ code, message }: Fault, expected: number, wording: Wording | undefined): void {
  // librdkafka replaces some broker errors with its own codes and quotes the original error.
  const actual = code === null || code < 0 ? codeOfMessage(message) : code;
  assert.equal(actual, expected, `error ${expected} expected, got ${message}`);
  if (wording !== undefined) assertNamesError(wording, expected, message);
}
