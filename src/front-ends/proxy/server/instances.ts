import { Slots, type Clock } from '../../../base/index.ts';
import type { Caller } from './caller.ts';
import { CODE, ProxyError } from './errors.ts';
import { Instance, type InstanceSettings } from './instance.ts';
import { IDLE_MS, MAX_FETCHING_AHEAD, MAX_INSTANCES } from './limits.ts';

const keyOf = ({ group, name }: Pick<InstanceSettings, 'group' | 'name'>): string => JSON.stringify([group, name]);

/** The consumer instances of a proxy. A caller sees only its own. */
export class Instances {
  readonly #clock: Clock;
  readonly #byCaller = new Map<Caller, Map<string, Instance>>();
  /** The time of the last request of each instance. */
  readonly #usedMs = new Map<Instance, number>();
  /** In the order of their last read. */
  readonly #fetchingAhead = new Set<Instance>();
  readonly #largeFetches = new Slots(MAX_FETCHING_AHEAD);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(caller: Caller, settings: InstanceSettings): void {
    const own = this.#byCaller.get(caller) ?? new Map<string, Instance>();
    if (own.has(keyOf(settings)))
      throw new ProxyError(CODE.instanceExists, `group ${settings.group} already has the instance ${settings.name}`);
    if (this.#usedMs.size >= MAX_INSTANCES)
      throw new ProxyError(
        CODE.busy,
        `the proxy has ${MAX_INSTANCES} consumer instances: delete those that are not used`,
      );
    const instance = new Instance(caller, settings, this.#largeFetches);
    this.#byCaller.set(caller, own.set(keyOf(settings), instance));
    this.#usedMs.set(instance, this.#clock.elapsed());
  }

  /** Runs `work` after the earlier requests for the instance. */
  async use<T>(caller: Caller, group: string, name: string, work: (instance: Instance) => Promise<T>): Promise<T> {
    const instance = this.#byCaller.get(caller)?.get(keyOf({ group, name }));
    const missing = (): ProxyError =>
      new ProxyError(CODE.notFound, `Consumer instance not found: ${name} in group ${group}`);
    if (instance === undefined) throw missing();
    try {
      return await instance.requests.run(async () => {
        await instance.settle();
        if (!this.#usedMs.has(instance)) throw missing();
        return work(instance);
      });
    } finally {
      if (this.#usedMs.has(instance)) this.#usedMs.set(instance, this.#clock.elapsed());
    }
  }

  noteRead(instance: Instance): void {
    this.#fetchingAhead.delete(instance);
    const [oldest] = this.#fetchingAhead.add(instance);
    if (oldest === undefined || this.#fetchingAhead.size <= MAX_FETCHING_AHEAD) return;
    this.#fetchingAhead.delete(oldest);
    void oldest.requests.run(() => oldest.dropFetched());
  }

  hasAny(caller: Caller): boolean {
    return this.#byCaller.has(caller);
  }

  /** The instance still has to leave its group. */
  remove(instance: Instance): void {
    const own = this.#byCaller.get(instance.caller);
    if (!this.#usedMs.delete(instance) || own === undefined) return;
    own.delete(keyOf(instance.settings));
    if (own.size === 0) this.#byCaller.delete(instance.caller);
    this.#fetchingAhead.delete(instance);
  }

  /** Resolves when they have left their groups. */
  async endIdle(): Promise<void> {
    const isIdle = ([{ requests }, usedMs]: [Instance, number]): boolean =>
      requests.isIdle && this.#clock.elapsed() - usedMs >= IDLE_MS;
    await Promise.all([...this.#usedMs].filter(isIdle).map(([instance]) => this.#end(instance)));
  }

  async endAll(caller: Caller): Promise<void> {
    await Promise.all([...(this.#byCaller.get(caller)?.values() ?? [])].map((instance) => this.#end(instance)));
  }

  #end(instance: Instance): Promise<void> {
    this.remove(instance);
    return instance.requests.run(() => instance.settle().then(() => instance.readFrom(undefined)));
  }
}
