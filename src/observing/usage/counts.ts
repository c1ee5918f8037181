/**
 * Counts the requests of clients and the errors that they get. Each process appends to its own file at once, because a test can kill
 * it. A line is a new event as JSON, or the number of an earlier one.
 */
import { diskFileSystem, PrivateFolder, systemRandom } from '../../base/index.ts';
import { errorCounter, type ConnectionContext } from '../../server/index.ts';
import { ApiVersions, type Api } from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { stableName } from '../traffic/varying-names.ts';
import { SURVIVABLE, TRAITS } from './survivable-errors.ts';

export interface CountedEvent {
  readonly clientId: string;
  /** Null if the client does not name it. */
  readonly software: string | null;
  readonly api: string;
  readonly version: number;
  /** The code of an error. Without it, the event is a request. */
  readonly code?: number;
  readonly traits?: readonly string[];
}

export class Counts {
  static readonly #byFolder = new Map<string, Counts | undefined>();
  readonly #append: (text: string) => void;
  readonly #numbers = new Map<string, number>();
  readonly #software = new WeakMap<ConnectionContext, string>();
  readonly #errorCounters = new Map<Api, ReturnType<typeof errorCounter>>();

  private constructor(folder: string) {
    this.#append = new PrivateFolder(folder).appendTo(systemRandom.bytes(8).toString('hex'));
  }

  /** Undefined if the run has ended, and so has removed its folder. */
  static in(folder: string): Counts | undefined {
    return Counts.#byFolder.getOrInsertComputed(folder, () => diskFileSystem.info(folder) && new Counts(folder));
  }

  /** Returns the function that counts the errors of the delivered response; undefined for Ottla's own clients. */
  requested(exchange: Exchange): ((reply: unknown) => void) | undefined {
    const { api, connection } = exchange;
    const { clientSoftwareName: name, clientSoftwareVersion } = exchange.bodyOf(ApiVersions.request) ?? {};
    if (name) this.#software.set(connection, `${name} ${clientSoftwareVersion}`);
    const software = this.#software.get(connection) ?? null;
    if (software?.startsWith('ottla ') === true) return undefined;
    const event = {
      clientId: stableName(exchange.clientId ?? ''),
      software,
      api: api.name,
      version: exchange.sentVersion,
    };
    const asked = new Set(SURVIVABLE[api.name]?.flatMap(({ trait }) => trait ?? []));
    this.#note({ ...event, traits: [...asked].filter((trait) => TRAITS[trait](exchange.body ?? {})) }, 1);
    return (reply) => {
      const codes = new Map<number, number>();
      this.#errorCounters.getOrInsertComputed(api, () => errorCounter(api.response))(reply, codes);
      for (const [code, count] of codes) this.#note({ ...event, code }, count);
    };
  }

  #note(event: CountedEvent, count: number): void {
    const text = JSON.stringify(event);
    const isNew = !this.#numbers.has(text);
    const number = this.#numbers.getOrInsert(text, this.#numbers.size);
    this.#append(`${isNew ? text : number}\n${`${number}\n`.repeat(count - 1)}`);
  }
}

/** The events of all processes. Equal ones of different processes are not joined. */
export const readCounts = (folder: string): (CountedEvent & { count: number })[] =>
  diskFileSystem.list(folder).flatMap((name) => {
    const events: (CountedEvent & { count: number })[] = [];
    for (const [line] of diskFileSystem
      .readFile(`${folder}/${name}`)
      .toString()
      .matchAll(/[^\n]+\n/g)) {
      const known = events[Number(line)];
      if (known === undefined) events.push({ ...(JSON.parse(line) as CountedEvent), count: 1 });
      else known.count++;
    }
    return events;
  });
