import { setTimeout as sleep } from 'node:timers/promises';
import { WireClient } from '../../../test/support/wire-client.ts';
import { decodeMessage, encodeRequestFrame, readResponseHeader } from '../../../src/wire/index.ts';
import { apis, type Api } from '../../../src/wire/messages/index.ts';
import { fit, pick, type Fields } from './fit.ts';
import { normal, Symbols } from './normal.ts';

/** Host and port of a broker. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A request and its result, in a form that is comparable between both brokers. */
export interface Step {
  readonly label: string;
  /** An `Answer` until the end of the conversation, then the normalised response. */
  outcome: unknown;
}

/**
 * A response that is normalised at the end of the conversation, so that ids are numbered in the order of requests instead of
 * responses.
 */
class Answer {
  readonly form: () => unknown;

  constructor(form: () => unknown) {
    this.form = form;
  }
}

const byName = new Map<string, Api>([...apis.values()].map((each) => [each.name, each]));
/** Apache Kafka hides the latest version of InitProducerId, which is unstable. */
const highest = (api: Api): number => api.request.versions[1] - (api.latestVersionUnstable ? 1 : 0);

/** The highest version of each API of an older release, by API key. Undefined for the latest release. */
let offered: ReadonlyMap<number, number> | undefined;

/** Lowers the versions of all further requests to those of an older release. */
export function limitVersions(highestByKey: ReadonlyMap<number, number>): void {
  offered = highestByKey;
}

export const isOffered = (name: string, version = 0): boolean =>
  offered === undefined || version <= (offered.get(apiNamed(name).apiKey) ?? -1);

function limited(api: Api, version: number): number {
  if (!isOffered(api.name, api.request.versions[0])) throw new Error(`the release has no ${api.name}`);
  return Math.min(version, offered?.get(api.apiKey) ?? version);
}

export function apiNamed(name: string): Api {
  const api = byName.get(name);
  if (api === undefined) throw new Error(`unknown API ${name}`);
  return api;
}

/** Returns the versions that Apache Kafka supports if `unstable.api.versions.enable` is false. */
export function servedVersions(name: string): number[] {
  const api = apiNamed(name);
  const [low] = api.request.versions;
  return Array.from({ length: highest(api) - low + 1 }, (_, i) => low + i);
}

interface Options {
  /** Default: the tested version for the tested API, otherwise the latest. */
  readonly version?: number;
  readonly clientId?: string;
  readonly limitMs?: number;
}

/** One of several requests that are sent without waiting for responses. */
export interface Pipelined {
  readonly api: string;
  readonly value: Fields;
  readonly version?: number;
  readonly withoutResponse?: boolean;
}

/** The client of a conversation with one broker. Records all results in the order of the requests. */
export class Talk {
  readonly address: Address;
  readonly steps: Step[];
  /** The tested version of the tested API. */
  readonly version: number;
  readonly #api: string;
  readonly #name: string;
  readonly #symbols: Symbols;
  readonly #opened: WireClient[];
  #wire: WireClient | undefined;
  #marker: Promise<{ readonly name: string }> | undefined;

  constructor(address: Address, api: string, version: number, name: string, from?: Talk) {
    this.address = address;
    this.version = version;
    this.#api = api;
    this.#name = name;
    this.steps = from?.steps ?? [];
    this.#symbols = from === undefined ? new Symbols(name) : from.#symbols;
    this.#opened = from === undefined ? [] : from.#opened;
  }

  /** Opens another connection for the same conversation. */
  another(): Talk {
    return new Talk(this.address, this.#api, this.version, this.#name, this);
  }

  /** Returns a name that no other conversation uses. */
  name(what: string): string {
    return `${this.#name}-${what}`;
  }

  /**
   * Sends a request, records the response and returns it unchanged. Returns an empty object if the broker closed the
   * connection.
   */
  async ask(label: string, api: string, value: Fields, options: Options = {}): Promise<Fields> {
    const step: Step = { label, outcome: 'nothing' };
    this.steps.push(step);
    const answer = await this.askUnrecorded(api, value, options);
    if (answer === 'no response') {
      step.outcome = answer;
      return {};
    }
    step.outcome =
      answer === undefined ? 'closed' : new Answer(() => normal(apiNamed(api).response, answer, this.#symbols));
    return answer ?? {};
  }

  /** Sends a request without recording the response, for preparation. Returns undefined if the broker closed the connection. */
  async askUnrecorded(name: string, value: Fields, options: Options = {}): Promise<Fields | 'no response' | undefined> {
    const api = apiNamed(name);
    const version = limited(api, options.version ?? (name === this.#api ? this.version : highest(api)));
    const header = { correlationId: 7, clientId: options.clientId ?? 'talk' };
    const body = fit(api.request.shape, version, value);
    const frame = Buffer.concat(encodeRequestFrame(api.request, version, header, body as never));
    return this.#exchange(frame, api, version, options.limitMs);
  }

  /** Sends the given bytes as a request of the tested version and records the response. */
  async askFrame(label: string, name: string, request: Buffer, options: Options = {}): Promise<void> {
    const step: Step = { label, outcome: 'nothing' };
    this.steps.push(step);
    const size = Buffer.alloc(4);
    size.writeInt32BE(request.length);
    const api = apiNamed(name);
    const answer = await this.#exchange(Buffer.concat([size, request]), api, this.version, options.limitMs);
    if (answer === undefined || answer === 'no response') step.outcome = answer ?? 'closed';
    else step.outcome = new Answer(() => normal(api.response, answer, this.#symbols));
  }

  async #exchange(
    request: Buffer,
    api: Api,
    version: number,
    limitMs = 10_000,
  ): Promise<Fields | 'no response' | undefined> {
    const wire = await this.#connected();
    wire.send(request);
    const frame = await within(limitMs, wire.frame());
    if (frame === undefined || frame === 'no response') {
      this.#wire = undefined;
      return frame;
    }
    const { bodyAt } = readResponseHeader(frame, api.response, version);
    return decodeMessage(api.response, version, frame, bodyAt);
  }

  /** Sends a request that has no response. Records whether the next request gets a response or the connection closes. */
  async askWithoutResponse(label: string, name: string, value: Fields, version = this.version): Promise<void> {
    const api = apiNamed(name);
    const wire = await this.#connected();
    const body = fit(api.request.shape, version, value);
    wire.send(
      Buffer.concat(encodeRequestFrame(api.request, version, { correlationId: 7, clientId: 'talk' }, body as never)),
    );
    const next = await this.askUnrecorded('ApiVersions', {}, { version: 0 });
    this.note(label, next === undefined || next === 'no response' ? (next ?? 'closed') : 'answered');
  }

  /**
   * Sends all requests at once on a separate connection. Records the responses in the order of arrival, with the number of each
   * request. Requests with `withoutResponse` have no response.
   */
  async askAtOnce(label: string, requests: readonly Pipelined[]): Promise<void> {
    const step: Step = { label, outcome: 'nothing' };
    this.steps.push(step);
    const encoded = requests.map(({ api: name, value, version, withoutResponse = false }, correlationId) => {
      const api = apiNamed(name);
      const v = limited(api, version ?? (name === this.#api ? this.version : highest(api)));
      const body = fit(api.request.shape, v, value);
      const frame = encodeRequestFrame(api.request, v, { correlationId, clientId: 'talk' }, body as never);
      return { api, version: v, withoutResponse, frame: Buffer.concat(frame) };
    });
    const wire = await WireClient.connect(this.address.port, this.address.host);
    wire.send(Buffer.concat(encoded.map(({ frame }) => frame)));
    const outcomes: unknown[] = [];
    for (const { api, version, withoutResponse } of encoded) {
      if (withoutResponse) continue;
      const frame = await within(10_000, wire.frame());
      if (frame === undefined || frame === 'no response') {
        outcomes.push(frame ?? 'closed');
        break;
      }
      const { bodyAt } = readResponseHeader(frame, api.response, version);
      const answer: Fields = decodeMessage(api.response, version, frame, bodyAt);
      outcomes.push(new Answer(() => [frame.readInt32BE(0), normal(api.response, answer, this.#symbols)]));
    }
    wire.close();
    step.outcome = new Answer(() => outcomes.map(normalised));
  }

  /** Sends bytes on a separate connection. Records the received frames and whether the broker closed the connection. */
  async sendRaw(label: string, bytes: Buffer, answers = 1): Promise<void> {
    const step: Step = { label, outcome: 'nothing' };
    this.steps.push(step);
    const wire = await WireClient.connect(this.address.port, this.address.host);
    wire.send(bytes);
    const frames: string[] = [];
    for (let i = 0; i < answers; i++) {
      const frame = await within(1000, wire.frame());
      frames.push(frame === undefined ? 'closed' : frame === 'no response' ? frame : shown(frame));
    }
    wire.close();
    step.outcome = frames;
  }

  /** Records any other value that must be equal for both brokers. */
  note(label: string, outcome: unknown): void {
    this.steps.push({ label, outcome });
  }

  /** Creates a topic, waits until it is ready for use, and returns its id. */
  async topic(
    what: string,
    options: { readonly partitions?: number; readonly configs?: Readonly<Record<string, string>> } = {},
  ): Promise<{ readonly name: string; readonly topicId: string }> {
    const { partitions = 1, configs = {} } = options;
    const name = this.name(what);
    const answer = await this.askUnrecorded(
      'CreateTopics',
      {
        topics: [
          {
            name,
            numPartitions: partitions,
            replicationFactor: 1,
            configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
          },
        ],
        timeoutMs: 10_000,
      },
      { version: 7 },
    );
    const errorCode = pick(answer, 'topics', 0, 'errorCode');
    if (errorCode !== 0) throw new Error(`${name} could not be created: ${String(errorCode)}`);
    await this.untilReady(name, partitions);
    return { name, topicId: pick(answer, 'topics', 0, 'topicId') as string };
  }

  /** Waits until the leaders of all partitions respond. Apache Kafka's broker learns of a new topic after the response. */
  async untilReady(name: string, partitions: number): Promise<void> {
    const partitionsToList = Array.from({ length: partitions }, (_, partitionIndex) => ({
      partitionIndex,
      timestamp: -1,
    }));
    await this.until(`leaders of ${name}`, async () => {
      const answer = await this.askUnrecorded(
        'ListOffsets',
        { topics: [{ name, partitions: partitionsToList }] },
        { version: 7 },
      );
      return partitionsToList.every((_, i) => pick(answer, 'topics', 0, 'partitions', i, 'errorCode') === 0);
    });
  }

  /** Waits until the broker has applied all previous config changes. */
  async untilConfigsApplied(): Promise<void> {
    this.#marker ??= this.topic('marker');
    const { name } = await this.#marker;
    const value = String(1_000_000 + ++marks);
    const resource = { resourceType: 2, resourceName: name };
    const configs = [{ name: 'retention.ms', configOperation: 0, value }];
    await this.askUnrecorded('IncrementalAlterConfigs', { resources: [{ ...resource, configs }] }, { version: 1 });
    await this.until('changes of configs', async () => {
      const wanted = { resources: [{ ...resource, configurationKeys: ['retention.ms'] }] };
      const answer = await this.askUnrecorded('DescribeConfigs', wanted, { version: 4 });
      return pick(answer, 'results', 0, 'configs', 0, 'value') === value;
    });
    await sleep(30);
  }

  /** Calls `isTrue` until it returns true. Throws after a minute, or sooner for an older release, which lacks much. */
  async until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
    for (
      const deadline = Date.now() + (offered === undefined || what.startsWith('all ') ? 60_000 : 15_000);
      !(await isTrue());
      await sleep(10)
    ) {
      if (Date.now() > deadline) throw new Error(`waited in vain for ${what}`);
    }
  }

  /** Ends the conversation and normalises the recorded responses. */
  close(): void {
    for (const wire of this.#opened) wire.close();
    for (const step of this.steps) step.outcome = normalised(step.outcome);
  }

  async #connected(): Promise<WireClient> {
    if (this.#wire === undefined) {
      this.#wire = await WireClient.connect(this.address.port, this.address.host);
      this.#opened.push(this.#wire);
    }
    return this.#wire;
  }
}

function within<T>(limitMs: number, answer: Promise<T>): Promise<T | 'no response'> {
  return new Promise<T | 'no response'>((resolve, reject) => {
    const timer = setTimeout(() => resolve('no response'), limitMs);
    answer.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

const normalised = (outcome: unknown): unknown => (outcome instanceof Answer ? outcome.form() : outcome);

/** Number of config changes by `untilConfigsApplied`. */
let marks = 0;

/** Long responses contain hosts and ids, which differ. Of these, only the arrival is compared. */
const shown = (frame: Buffer): string => (frame.length > 64 ? 'answered' : frame.toString('hex'));
