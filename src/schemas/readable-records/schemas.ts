import {
  DecodeError,
  hasSchemaId,
  Serde,
  type Decoded,
  type Encoder,
  type RegistryClient,
  type SchemaChoice,
} from '../serde/index.ts';
import { subjectsOf } from './id-check.ts';

const LONG_BYTES = 8;
const MAX_KEY_IDS = 10_000;

/** Decodes and encodes through the schema registry, which it contacts only for records that need it. */
export class Schemas {
  readonly #registry: () => Promise<RegistryClient>;
  readonly #onProblem: (error: Error) => void;
  readonly #encoders = new Map<string, Promise<Encoder>>();
  /** Whether a key can have the schema, by id and subject. */
  readonly #keyIds = new Map<string, Promise<boolean>>();
  #serde: Promise<Serde> | undefined;
  #opened: Serde | undefined;
  #isUnavailable = false;

  /** @param onProblem gets the errors of `decode`, and may throw them */
  constructor(registry: () => Promise<RegistryClient>, onProblem: (error: Error) => void) {
    this.#registry = registry;
    this.#onProblem = onProblem;
  }

  /** Whether a request has failed, after which nothing is decoded. */
  get isUnavailable(): boolean {
    return this.#isUnavailable;
  }

  /** @param header from `schemaHeaderOf` */
  mayDecode(bytes: Buffer | null, header: Buffer | undefined): bytes is Buffer {
    return bytes !== null && hasSchemaId(bytes, header) && !this.#isUnavailable;
  }

  /** Undefined if the bytes cannot be decoded. Binary data may only look as if it had a schema. @param subject `TOPIC-key` or `TOPIC-value` */
  async decode(bytes: Buffer | null, header: Buffer | undefined, subject: string): Promise<Decoded | undefined> {
    if (!this.mayDecode(bytes, header)) return undefined;
    try {
      return await (await this.#open()).decode(bytes, header, subject);
    } catch (error) {
      this.#isUnavailable = !isDecodeError(error as Error);
      this.#onProblem(error as Error);
      return undefined;
    }
  }

  /** Like `decode`, but returns a promise only while it must wait for the registry or report a problem. */
  decodeSoon(
    bytes: Buffer | null,
    header: Buffer | undefined,
    subject: string,
  ): Decoded | undefined | Promise<Decoded | undefined> {
    if (!this.mayDecode(bytes, header)) return undefined;
    try {
      return this.#opened?.decodeKnown(bytes, header, subject) ?? this.decode(bytes, header, subject);
    } catch {
      return this.decode(bytes, header, subject);
    }
  }

  /** Like `decodeSoon`. A Long from 2^24 on looks as if it had a schema id, so eight bytes need a schema for keys that fits them. */
  decodeKey(bytes: Buffer | null, header: Buffer | undefined, subject: string): ReturnType<Schemas['decodeSoon']> {
    if (bytes?.length !== LONG_BYTES || header !== undefined || !this.mayDecode(bytes, header))
      return this.decodeSoon(bytes, header, subject);
    const id = bytes.readInt32BE(1);
    if (this.#keyIds.size >= MAX_KEY_IDS) this.#keyIds.clear();
    const isOfKeys = async (): Promise<boolean> =>
      (await subjectsOf(await this.#registry(), id, subject)).some((each) => !each.endsWith('-value'));
    return this.#keyIds
      .getOrInsertComputed(`${id} ${subject}`, isOfKeys)
      .then(async (isKnown) => (isKnown ? (await this.#open()).decode(bytes, header, subject) : undefined))
      .catch(() => undefined);
  }

  encoder(choice: SchemaChoice): Promise<Encoder> {
    const key = JSON.stringify(choice);
    const encoder = this.#encoders.get(key) ?? this.#open().then((serde) => serde.encoder(choice));
    this.#encoders.set(key, encoder);
    return encoder;
  }

  #open(): Promise<Serde> {
    return (this.#serde ??= this.#registry().then((registry) => (this.#opened = new Serde(registry))));
  }
}

/** Whether the bytes do not fit their schema. Other errors are those of the registry. */
export const isDecodeError = (error: Error): boolean => error instanceof DecodeError;

/** Reads `42` as an id, `name` as the latest version of a subject, and `name:3` as one of its versions. */
export function schemaChoice(text: string, usedIn: string): SchemaChoice {
  if (/^\d+$/.test(text)) return { id: Number(text), usedIn };
  const [, subject = text, version = 'latest'] = /^(.+):(\d+|latest)$/.exec(text) ?? [];
  return { subject, version: version === 'latest' ? version : Number(version), usedIn };
}
