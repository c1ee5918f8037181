/** Asks a worker which configs of a connector have the type PASSWORD. */
import { systemClock, within } from '../../../../base/index.ts';
import { Refusal } from '../refusal.ts';
import type { Config } from './secrets.ts';
import { pathPart, type Ask } from './worker.ts';

interface Definition {
  readonly name: string;
  readonly type: string;
  readonly documentation: string | null;
}

export interface Validation {
  readonly configs: readonly {
    readonly definition: Definition | null;
    readonly value: { readonly name: string; readonly errors: readonly string[] } | null;
  }[];
}

/** A connector may call its database to validate a config. A view waits for this time, ms, and then masks more. */
const WAIT_MS = 2_000;
/** A failed validation is repeated after this time, ms. */
const RETRY_MS = 60_000;
const MAX_CONFIGS = 1_000;
/** The settings of every connector, which the definitions of its class lack. */
const COMMON = /^(name|connector\.class|tasks\.max|topics?|topics\.regex|transforms|predicates|\w+\.converter)$/;

const pluginPath = (config: Config): string => `/connector-plugins/${pathPart(config['connector.class'] ?? '')}/config`;

export const validate = (ask: Ask, config: Config): Promise<Validation> =>
  ask('PUT', `${pluginPath(config)}/validate`, config);

const passwordsAmong = (definitions: readonly (Definition | null)[]): string[] =>
  definitions.flatMap((each) => (each?.type === 'PASSWORD' ? each.name : []));

/** Only a validation has the definitions of transforms, converters and clients, and those that depend on other values. */
export class DeclaredSecrets {
  /** By the JSON of a config. The result is undefined if the validation has failed. */
  readonly #known = new Map<string, { readonly result: Promise<Validation | undefined>; retryAtMs: number }>();

  /** The names of the configs that are, or can be, passwords. */
  async namesIn(ask: Ask, config: Config, validation?: Validation): Promise<string[]> {
    const ofClass = await ask<Definition[]>('GET', pluginPath(config)).catch((error: unknown) => {
      if (error instanceof Refusal && error.kind === 'missing') return [];
      throw error;
    });
    const validated = validation ?? (await within(systemClock, WAIT_MS, this.#validation(ask, config), undefined));
    if (validated !== undefined)
      return passwordsAmong([...ofClass, ...validated.configs.map(({ definition }) => definition)]);
    const plain = new Set(ofClass.filter(({ type }) => type !== 'PASSWORD').map(({ name }) => name));
    return Object.keys(config).filter((name) => !plain.has(name) && !COMMON.test(name));
  }

  #validation(ask: Ask, config: Config): Promise<Validation | undefined> {
    const key = JSON.stringify(Object.entries(config).sort());
    const known = this.#known.get(key);
    if (known !== undefined && systemClock.elapsed() < known.retryAtMs) return known.result;
    const failed = (): undefined => void (entry.retryAtMs = systemClock.elapsed() + RETRY_MS);
    const entry = { result: validate(ask, config).then(onlyPasswords).catch(failed), retryAtMs: Infinity };
    this.#known.set(key, entry);
    const [oldest = ''] = this.#known.keys();
    if (this.#known.size > MAX_CONFIGS) this.#known.delete(oldest);
    return entry.result;
  }
}

/** Saves the memory for the documentation of all other configs. */
const onlyPasswords = ({ configs }: Validation): Validation => ({
  configs: configs.filter(({ definition }) => definition?.type === 'PASSWORD'),
});
