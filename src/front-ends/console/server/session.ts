import { isLoopback, systemClock, type Clock, type Slots } from '../../../base/index.ts';
import { Client, type Transport } from '../../../client/index.ts';
import { checkCredentials, registryOf, transportOf, type Identity } from '../../caller/index.ts';
import { Schemas } from '../../../schemas/readable-records/index.ts';
import type { RegistryClient } from '../../../schemas/serde/index.ts';
import type { ImportStep } from '../api.ts';
import type { ConsoleTarget } from '../target.ts';
import type { DeclaredSecrets } from './connect/declared-secrets.ts';
import { KeptValues } from './kept-values.ts';
import type { MoveRun } from './move-run.ts';
import { PlanStore } from './plan-store.ts';
import { Sampler } from './sampler.ts';
import { Visibility } from './visibility.ts';

/** Limits of a call with its retries, ms. A view calls again; after a timeout of an action, its result is unknown. */
export const VIEW_MS = 8_000;
const ACTION_MS = 40_000;
const CLIENT = { clock: systemClock, clientId: 'ottla-console', failsFast: true };
const MAX_NOTES = 3;

interface SignIns {
  count(user: string): number;
  /** The next call of each of the user's sessions checks the password. */
  outdate(user: string): void;
}

/** What all sessions of a console have in common. */
export interface SharedState {
  readonly moveRun: MoveRun;
  /** One step of dead letters is sent at a time, so that each sees the notes of the one before. */
  readonly sendingBack: Slots;
  readonly declaredSecrets: DeclaredSecrets;
  /** Of the changes that have run, by their random ids. */
  readonly results: Map<string, Promise<string>>;
  readonly signIns: SignIns;
}

/** The connections of one user to the cluster and the schema registry. All of them have that user's rights. */
export class Session {
  readonly target: ConsoleTarget;
  readonly identity: Identity;
  readonly client: Client;
  /** For what a button does once. It waits longer for a busy cluster. */
  readonly actionClient: Client;
  readonly sampler: Sampler;
  readonly visibility: Visibility;
  /** The last search, and the offsets of its next round. */
  search: { readonly query: string; offsets: number | undefined } | undefined;
  readonly moveRun: MoveRun;
  readonly sendingBack: Slots;
  readonly declaredSecrets: DeclaredSecrets;
  readonly plans: PlanStore;
  readonly signIns: SignIns;
  /** The next step of each import. */
  readonly imports = new KeptValues<() => Promise<ImportStep>>();
  /** For each preview or sending of dead letters, the original records that it has met. */
  readonly resentOrigins = new KeptValues<Set<string>>();
  /** The brokers of the last metadata. */
  brokerIds: readonly number[] = [];
  readonly #transport: Transport;
  #registry: Promise<RegistryClient> | undefined;

  constructor(
    target: ConsoleTarget,
    { moveRun, sendingBack, declaredSecrets, results, signIns }: SharedState,
    identity: Identity,
  ) {
    this.target = target;
    this.identity = identity;
    this.plans = new PlanStore(results);
    this.signIns = signIns;
    this.moveRun = moveRun;
    this.sendingBack = sendingBack;
    this.declaredSecrets = declaredSecrets;
    this.#transport = transportOf(target, identity);
    this.client = new Client({ ...CLIENT, transport: this.#transport, timeoutMs: VIEW_MS });
    this.actionClient = this.newActionClient();
    this.visibility = new Visibility(this.client);
    this.sampler = new Sampler(this.client, this.visibility, () => target.control?.resets() ?? 0);
  }

  /** The caller closes it. */
  newActionClient(): Client {
    const { address } = this.identity;
    // Brokers see the address of the console, so the client id carries that of the browser into their audit logs.
    const clientId = isLoopback(address) ? CLIENT.clientId : `${CLIENT.clientId}@${address}`;
    // Records get the time of a test broker, whose retention would otherwise delete them as too old.
    const clock: Clock = { ...systemClock, now: () => (this.target.control ?? systemClock).now() };
    return new Client({ ...CLIENT, clock, clientId, transport: this.#transport, timeoutMs: ACTION_MS });
  }

  registry(): Promise<RegistryClient> {
    return (this.#registry ??= registryOf(this.target, this.identity));
  }

  /** @param notes gets the reasons why records are not decoded */
  schemas(notes: Set<string>): Schemas {
    return new Schemas(
      () => this.registry(),
      ({ message }) => void (notes.size < MAX_NOTES && notes.add(`Some records are shown as bytes: ${message}`)),
    );
  }

  close(): void {
    this.sampler.stop();
    this.client.close();
    this.actionClient.close();
  }
}

/** Rejects with a Refusal if the cluster does not accept the password. */
export const checkPassword = (target: ConsoleTarget, identity: Identity, timeoutMs = ACTION_MS): Promise<unknown> =>
  checkCredentials(target, identity, timeoutMs);
