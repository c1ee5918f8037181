/** Reads the records of a run as `ottla consume` does, so that nothing else in the hunt knows their format. */
import { contentOf as hashOf } from '../../observing/index.ts';
import { parseExactJson, PREFIX_BYTES, schemaHeaderOf, type RegistryClient } from '../../schemas/serde/index.ts';
import { contentOf, isDecodeError, Schemas } from '../../schemas/readable-records/index.ts';
import type { RecordCursor } from '../../wire/records/index.ts';
import { KEPT_BYTES, type Written } from './history.ts';

const copyOf = (bytes: Buffer | null | undefined): Buffer | null => (bytes ? Buffer.from(bytes) : null);

const partsOf = (key: Buffer | null, value: Buffer | null): Pick<Written, 'content' | 'key' | 'value'> => ({
  content: hashOf({ key, value }),
  key: key?.toString('latin1') ?? null,
  value: copyOf(value?.subarray(0, KEPT_BYTES)),
});

export class Decoder {
  /** Whether the registry has failed, so that some records are not decoded. */
  hasFailed = false;
  readonly #schemas: Schemas;
  readonly #pending = new Set<Promise<void>>();

  constructor(registry: () => Promise<RegistryClient>) {
    this.#schemas = new Schemas(registry, (error) => (this.hasFailed ||= !isDecodeError(error)));
  }

  /** A key or value with a schema has its bytes until `settle` resolves. */
  read<Rest extends Pick<Written, 'topicName'>>(cursor: RecordCursor, rest: Rest): Written & Rest {
    const { key, value } = cursor;
    const headers = cursor.headers();
    const parts = partsOf(key, value);
    const written = { ...rest, ...parts, bytesHash: parts.content };
    const keyId = copyOf(schemaHeaderOf(headers, 'key')) ?? undefined;
    const valueId = copyOf(schemaHeaderOf(headers, 'value')) ?? undefined;
    if (this.#schemas.mayDecode(key, keyId) || this.#schemas.mayDecode(value, valueId)) {
      const decoding = this.#decode(written, [copyOf(key), keyId], [copyOf(value), valueId]);
      this.#pending.add(decoding);
      void decoding.then(() => this.#pending.delete(decoding));
    }
    return written;
  }

  async settle(): Promise<void> {
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  async #decode(written: Written, [key, keyId]: Framed, [value, valueId]: Framed): Promise<void> {
    const decodedKey = await this.#schemas.decode(key, keyId, `${written.topicName}-key`);
    const usedIn = `${written.topicName}-value`;
    const decoded = await this.#schemas.decode(value, valueId, usedIn);
    Object.assign(written, partsOf(contentOf(key, decodedKey), contentOf(value, decoded)));
    const choice = decoded && { id: decoded.schemaId, usedIn, message: decoded.message };
    const encoder = choice && (await this.#schemas.encoder(choice).catch(() => undefined));
    if (encoder === undefined) return;
    const encode: Written['encode'] = (json) =>
      encoder(parseExactJson(json), Buffer.from(json)).subarray(valueId === undefined ? 0 : PREFIX_BYTES);
    Object.assign(written, { encode });
  }
}

/** The bytes of a key or value, and the header that names its schema. */
type Framed = readonly [bytes: Buffer | null, header: Buffer | undefined];
