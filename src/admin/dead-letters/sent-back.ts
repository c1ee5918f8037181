/**
 * Remembers in a topic which dead letters were sent back, so that all consoles and commands know it, also after a crash. A note with the
 * state `begun` is written before the records, and one with `done` after they are acknowledged.
 */
import * as v from 'valibot';
import { ErrorCode } from '../../wire/index.ts';
import {
  allSucceeded,
  createTopics,
  describeTopics,
  offsetsAt,
  Producer,
  readRanges,
  topicRights,
  type Client,
} from '../../client/index.ts';

export const SENT_BACK_TOPIC = '_ottla_sent_back';

const NOTE = v.object({
  state: v.picklist(['begun', 'done']),
  partition: v.number(),
  /** After an unclean election, letters of a later epoch can have the same offsets. */
  leaderEpoch: v.optional(v.number()),
  /** The first and the last offset of each run, in ascending order. */
  runs: v.array(v.tuple([v.number(), v.number()])),
  /** Hashes of the records that the letters stand for. They count for the letters of all topics. */
  originals: v.optional(v.array(v.string())),
  to: v.optional(v.object({ name: v.string(), id: v.string() })),
});
type Note = v.InferOutput<typeof NOTE>;

export interface Letter {
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly original?: string | undefined;
}

export interface SentLetter extends Letter {
  /** The topic that it goes to. */
  readonly to: NonNullable<Note['to']>;
}

const NEW_TOPIC = {
  name: SENT_BACK_TOPIC,
  partitions: 1,
  configs: { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' },
};
const PLACE = { topic: SENT_BACK_TOPIC, partition: 0 };
/** Keeps a note far below the size limit of a record. */
const NOTE_OFFSETS = 2_000;

/** The notes about one topic. */
export class SentBack {
  readonly #client: Client;
  readonly #key: Buffer;
  readonly #notes: Note[] = [];
  readonly #originals = new Map<string, Note['state']>();
  readonly #producer: Producer;
  #exists = false;

  private constructor(client: Client, key: string) {
    this.#client = client;
    this.#key = Buffer.from(key);
    this.#producer = new Producer(client);
  }

  /**
   * Changes nothing. Rejects if the user cannot read or add notes.
   * @param key names the topic of the dead letters, and differs from that of an earlier topic with its name
   */
  static async read(client: Client, key: string): Promise<SentBack> {
    const sentBack = new SentBack(client, key);
    const may = await topicRights(client, SENT_BACK_TOPIC);
    if (!may('Read') || !may('Write'))
      throw new Error(`the notes about that need Read and Write on the topic ${SENT_BACK_TOPIC}`);
    const [topic] = await describeTopics(client, [SENT_BACK_TOPIC]);
    if (topic?.error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) await sentBack.#create(true);
    else await sentBack.#load();
    return sentBack;
  }

  /** Returns a function that tells the state of each of these letters, which are in order and of one partition. */
  statesOf(letters: readonly Letter[]): (letter: SentLetter) => Note['state'] | undefined {
    const { partition, offset: lowest = 0 } = letters[0] ?? {};
    const highest = letters.at(-1)?.offset ?? -1;
    const near = this.#notes.filter(
      (note) =>
        note.partition === partition && (note.runs[0]?.[0] ?? 0) <= highest && (note.runs.at(-1)?.[1] ?? 0) >= lowest,
    );
    return ({ offset, leaderEpoch, to }) => {
      const notes = near
        // A topic that was created again has not got the letters of its predecessor.
        .filter((note) => note.to?.name !== to.name || note.to.id === to.id)
        .filter((note) => leaderEpoch <= (note.leaderEpoch ?? Infinity))
        .filter(({ runs }) => runs.some(([first, last]) => first <= offset && offset <= last));
      return notes.some(({ state }) => state === 'done') ? 'done' : notes[0]?.state;
    };
  }

  stateOfOriginal(original: string | undefined): Note['state'] | undefined {
    return this.#originals.get(original ?? '');
  }

  async note(state: Note['state'], letters: readonly SentLetter[]): Promise<void> {
    if (letters.length === 0) return;
    if (!this.#exists) await this.#create(false);
    const sorted = letters.toSorted((one, other) => one.partition - other.partition || one.offset - other.offset);
    let count = 0;
    const shares = Map.groupBy(
      sorted,
      ({ partition, leaderEpoch, to }) =>
        `${to.name} ${partition} ${leaderEpoch} ${Math.floor(count++ / NOTE_OFFSETS)}`,
    );
    const notes = [...shares.values()].map((share): Note => ({
      state,
      partition: share[0]?.partition ?? 0,
      leaderEpoch: share[0]?.leaderEpoch,
      to: share[0]?.to,
      runs: runsOf(share),
      originals: share.flatMap(({ original }) => original ?? []),
    }));
    await this.#producer.send(
      notes.map((note) => ({ ...PLACE, key: this.#key, value: Buffer.from(JSON.stringify(note)) })),
    );
  }

  async #create(validateOnly: boolean): Promise<void> {
    const created = await createTopics(this.#client, [NEW_TOPIC], { validateOnly });
    allSucceeded(created.filter(({ error }) => error?.code !== ErrorCode.TOPIC_ALREADY_EXISTS));
    this.#exists = !validateOnly;
  }

  async #load(): Promise<void> {
    const [[offset = 0], [end = 0]] = await Promise.all([
      offsetsAt(this.#client, [PLACE], 'earliest', undefined),
      offsetsAt(this.#client, [PLACE], 'latest', undefined),
    ]);
    for await (const records of readRanges(this.#client, [{ ...PLACE, offset, end }]))
      for (const { key, value } of records) {
        const note = v.parse(NOTE, JSON.parse(String(value)));
        if (key?.equals(this.#key) === true) this.#notes.push(note);
        for (const original of note.originals ?? []) this.#originals.set(original, note.state);
      }
    this.#exists = true;
  }
}

function runsOf(sorted: readonly Letter[]): Note['runs'] {
  const runs: Note['runs'] = [];
  for (const { offset } of sorted) {
    const run = runs.at(-1);
    if (run?.[1] === offset - 1) run[1] = offset;
    else runs.push([offset, offset]);
  }
  return runs;
}
