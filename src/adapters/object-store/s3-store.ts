import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  UploadPartCommand,
  type CompletedPart,
  type S3Client,
  type StorageClass,
} from '@aws-sdk/client-s3';
import { nextTurn, type Clock } from '../../base/index.ts';
import {
  absent,
  conflict,
  DONE,
  failure,
  success,
  tooShort,
  totalBytes,
  type ByteSource,
  type ObjectInfo,
  type ObjectStore,
  type Outcome,
  type PutCondition,
  type StoredObject,
  type StoreFailure,
} from './object-store.ts';
import { PartBuffers } from './part-buffers.ts';
import { s3Client, SILENCE_MS } from './s3-client.ts';
import { failureOf, type S3Error } from './s3-failure.ts';
import type { S3Location } from './store-location.ts';

const DEFAULT_PART_BYTES = 8 * 2 ** 20;
const PARTS_IN_MEMORY = 4;
/** MD5 takes about 0.1 ms for this. */
const HASH_BYTES = 64 * 1024;
const MAX_HASH_MS = 2;
/** The SDK repeats a request only until the headers of the response have arrived. */
const DOWNLOAD_TRIES = 3;
/** A slower download has stalled. It would block its segment for hours, while another connection may work. */
const MIN_BYTES_PER_MS = 1;

export async function openS3Store(location: S3Location, clock: Clock): Promise<ObjectStore> {
  return new S3Store(await s3Client(location), location, clock);
}

interface Call {
  readonly abortSignal: AbortSignal;
}

class S3Store implements ObjectStore {
  readonly name: string;
  readonly #client: S3Client;
  readonly #location: S3Location;
  readonly #clock: Clock;
  readonly #partBytes: number;
  readonly #parts: PartBuffers;
  readonly #calls = new Set<AbortController>();
  /** Some servers, such as Backblaze B2, refuse a write with a condition. They then get writes without one. */
  #refusesConditions = false;
  #isClosed = false;

  constructor(client: S3Client, location: S3Location, clock: Clock) {
    this.name = `s3://${location.bucket}`;
    this.#client = client;
    this.#location = location;
    this.#clock = clock;
    this.#partBytes = location.partBytes ?? DEFAULT_PART_BYTES;
    this.#parts = new PartBuffers(PARTS_IN_MEMORY, this.#partBytes);
  }

  async put(key: string, bytes: Uint8Array, condition?: PutCondition): Promise<Outcome<string>> {
    const sent = this.#refusesConditions ? undefined : condition;
    const command = new PutObjectCommand({
      ...this.#object(key),
      Body: bytes,
      ContentMD5: await this.#md5(bytes),
      ...(sent === 'absent' ? { IfNoneMatch: '*' } : sent && { IfMatch: sent.version }),
    });
    let wasRepeated = false;
    const written = await this.#call(
      async (call) => (await this.#client.send(command, call)).ETag ?? '',
      ({ name, $metadata }) => {
        wasRepeated = ($metadata?.attempts ?? 1) > 1;
        if (sent !== undefined && (name === 'NotImplemented' || $metadata?.httpStatusCode === 501))
          this.#refusesConditions = true;
        const isConflict = /^(PreconditionFailed|ConditionalRequestConflict|NoSuchKey)$/.test(name ?? '');
        return isConflict ? conflict(this.name, key) : undefined;
      },
    );
    if (!written.ok && sent !== undefined && this.#refusesConditions) return this.put(key, bytes);
    // The SDK takes an error or the page of a proxy with status 200 for a success, without an ETag. And the other writer of a conflict
    // may be the first attempt of this call, whose response was lost.
    const isInDoubt = written.ok ? written.value === '' : written.kind === 'conflict' && wasRepeated;
    if (!isInDoubt) return written;
    const current = await this.get(key);
    if (current.ok && current.value.bytes.equals(bytes)) return success(current.value.version);
    return written.ok ? failure('unreachable', `${this.name} has not confirmed the write of ${key}`) : written;
  }

  async upload(key: string, source: ByteSource): Promise<Outcome> {
    const written = await (source.size > this.#partBytes
      ? this.#uploadParts(key, source)
      : this.#uploadWhole(key, source));
    if (!written.ok) return written;
    const info = await this.head(key);
    if (!info.ok) return info;
    if (info.value.size === source.size) return DONE;
    return failure('damaged', `${this.name} has stored ${info.value.size} of the ${source.size} bytes of ${key}`);
  }

  get(key: string): Promise<Outcome<StoredObject>> {
    return this.#call(
      async (call) => {
        const { Body, ETag = '' } = await this.#client.send(new GetObjectCommand(this.#object(key)), call);
        const pieces: Buffer[] = [];
        await this.#receive(Body as Readable, (piece) => pieces.push(piece));
        return { bytes: Buffer.concat(pieces), version: ETag };
      },
      ({ name }) => (name === 'NoSuchKey' ? absent(this.name, key) : undefined),
    );
  }

  async read(key: string, position: number, targets: readonly Buffer[]): Promise<Outcome> {
    const end = position + totalBytes(targets);
    const unfilled = targets.filter(({ length }) => length > 0);
    let at = position;
    const fill = (piece: Buffer): void => {
      for (let used = 0, target; used < piece.length && (target = unfilled[0]) !== undefined;) {
        const copied = piece.copy(target, 0, used);
        used += copied;
        at += copied;
        if (copied === target.length) unfilled.shift();
        else unfilled[0] = target.subarray(copied);
      }
    };
    for (let tries = 1; at < end; tries++) {
      const from = at;
      const received = await this.#call(
        async (call) => {
          const command = new GetObjectCommand({ ...this.#object(key), Range: `bytes=${from}-${end - 1}` });
          const { Body, ContentRange = 'bytes 0-' } = await this.#client.send(command, call);
          const body = Body as Readable;
          if (!ContentRange.startsWith(`bytes ${from}-`)) {
            body.destroy();
            throw new Error('the response has another range than the request');
          }
          await this.#receive(body, fill);
          if (at < end && Number(ContentRange.split('/')[1]) >= end)
            throw new Error('the response is shorter than its range');
        },
        ({ name, $metadata }) => {
          if ($metadata?.httpStatusCode === 416) return tooShort(this.name, key, end);
          return name === 'NoSuchKey' ? absent(this.name, key) : undefined;
        },
      );
      if (received.ok) break;
      if (at === from || tries === DOWNLOAD_TRIES) return received;
    }
    return at === end ? DONE : tooShort(this.name, key, end);
  }

  head(key: string): Promise<Outcome<ObjectInfo>> {
    return this.#call(
      async (call) => {
        const { ContentLength, LastModified } = await this.#client.send(new HeadObjectCommand(this.#object(key)), call);
        return { key, size: ContentLength ?? 0, modifiedMs: LastModified?.getTime() ?? 0 };
      },
      ({ name }) => (name === 'NotFound' ? absent(this.name, key) : undefined),
    );
  }

  async *list(prefix: string, after = ''): AsyncIterable<Outcome<readonly ObjectInfo[]>> {
    let token: string | undefined;
    do {
      const command = new ListObjectsV2Command({
        Bucket: this.#location.bucket,
        Prefix: prefix,
        ContinuationToken: token,
        StartAfter: token === undefined && after !== '' ? after : undefined,
      });
      const page = await this.#call((call) => this.#client.send(command, call));
      if (!page.ok) {
        yield page;
        return;
      }
      const { Contents = [], IsTruncated, NextContinuationToken } = page.value;
      const next = IsTruncated === true ? NextContinuationToken : undefined;
      // The SDK reads a response without a listing, such as the page of a proxy, as an empty one.
      if (IsTruncated !== false && (!next || next === token)) {
        yield failure('unreachable', `${this.name} returns a listing that may be incomplete`);
        return;
      }
      token = next;
      yield success(
        Contents.map(({ Key = '', Size = 0, LastModified }) => ({
          key: Key,
          size: Size,
          modifiedMs: LastModified?.getTime() ?? 0,
        })),
      );
    } while (token !== undefined);
  }

  async delete(key: string): Promise<Outcome> {
    const deleted = await this.#call(
      (call) => this.#client.send(new DeleteObjectCommand(this.#object(key)), call),
      // Google Cloud Storage answers so.
      ({ name }) => (name === 'NoSuchKey' ? absent(this.name, key) : undefined),
    );
    return deleted.ok || deleted.kind === 'absent' ? DONE : deleted;
  }

  async abortUploads(key: string): Promise<Outcome> {
    // MinIO lists uploads only for a whole key.
    const command = new ListMultipartUploadsCommand({ Bucket: this.#location.bucket, Prefix: key });
    const listed = await this.#call(
      (call) => this.#client.send(command, call),
      ({ name }) => (name === 'NoSuchUpload' || name === 'NotImplemented' ? absent(this.name, key) : undefined),
    );
    if (!listed.ok) return listed.kind === 'absent' ? DONE : listed;
    for (const { Key, UploadId } of listed.value.Uploads ?? []) {
      const aborted = Key === key ? await this.#abort(key, UploadId) : DONE;
      if (!aborted.ok) return aborted;
    }
    return DONE;
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#calls) call.abort();
    this.#client.destroy();
  }

  async #uploadWhole(key: string, source: ByteSource): Promise<Outcome<unknown>> {
    const buffer = await this.#parts.take();
    try {
      const Body = buffer.subarray(0, source.size);
      const ContentMD5 = await this.#md5(Body, (piece, at) => source.read(piece, at));
      const command = new PutObjectCommand({ ...this.#uploaded(key), Body, ContentMD5 });
      return await this.#call((call) => this.#client.send(command, call));
    } finally {
      this.#parts.giveBack(buffer);
    }
  }

  async #uploadParts(key: string, source: ByteSource): Promise<Outcome<unknown>> {
    const created = await this.#call((call) =>
      this.#client.send(new CreateMultipartUploadCommand(this.#uploaded(key)), call),
    );
    if (!created.ok) return created;
    const { UploadId } = created.value;
    let completed: Outcome<{ readonly ETag?: string | undefined }> | undefined;
    try {
      const parts = await this.#sendParts(key, UploadId, source);
      if (!parts.ok) return parts;
      const command = new CompleteMultipartUploadCommand({
        ...this.#object(key),
        UploadId,
        MultipartUpload: { Parts: parts.value },
      });
      return (completed = await this.#call((call) => this.#client.send(command, call)));
    } finally {
      // If this fails too, `abortUploads` removes the parts.
      if (completed?.ok !== true || completed.value.ETag === undefined) await this.#abort(key, UploadId);
    }
  }

  /** Reads the parts in order and sends them concurrently. */
  async #sendParts(key: string, UploadId: string | undefined, source: ByteSource): Promise<Outcome<CompletedPart[]>> {
    const parts: CompletedPart[] = [];
    const sending: Promise<void>[] = [];
    let failed: StoreFailure | undefined;
    const send = async (PartNumber: number, Body: Buffer, ContentMD5: string): Promise<void> => {
      const command = new UploadPartCommand({ ...this.#object(key), UploadId, PartNumber, Body, ContentMD5 });
      const sent = await this.#call((call) => this.#client.send(command, call));
      if (sent.ok) parts[PartNumber - 1] = { PartNumber, ETag: sent.value.ETag };
      else failed ??= sent;
    };
    try {
      for (let start = 0; start < source.size && failed === undefined; start += this.#partBytes) {
        const buffer = await this.#parts.take();
        const body = buffer.subarray(0, source.size - start);
        const md5 = await this.#md5(body, (piece, at) => source.read(piece, start + at)).catch((error: unknown) => {
          this.#parts.giveBack(buffer);
          throw error;
        });
        sending.push(send(sending.length + 1, body, md5).finally(() => this.#parts.giveBack(buffer)));
      }
    } finally {
      await Promise.all(sending);
    }
    return failed ?? success(parts);
  }

  async #abort(key: string, UploadId: string | undefined): Promise<Outcome> {
    const aborted = await this.#call(
      (call) => this.#client.send(new AbortMultipartUploadCommand({ ...this.#object(key), UploadId }), call),
      ({ name }) => (name === 'NoSuchUpload' ? absent(this.name, key) : undefined),
    );
    return aborted.ok || aborted.kind === 'absent' ? DONE : aborted;
  }

  /**
   * Hashes in pieces, each after `fill` has filled it. Takes a quarter of the time of the other work in each turn of the event loop:
   * so it hardly delays the requests of a quiet broker, and still advances on a busy one.
   */
  async #md5(bytes: Uint8Array, fill?: (piece: Buffer, at: number) => Promise<void>): Promise<string> {
    const hash = createHash('md5');
    let yieldAt = 0;
    for (let at = 0; at < bytes.length; at += HASH_BYTES) {
      const before = this.#clock.elapsed();
      if (at > 0 && before >= yieldAt) {
        await nextTurn(this.#clock);
        const now = this.#clock.elapsed();
        yieldAt = now + Math.min(MAX_HASH_MS, (now - before) / 4);
      }
      const piece = Buffer.from(bytes.buffer, bytes.byteOffset + at, Math.min(HASH_BYTES, bytes.length - at));
      await fill?.(piece, at);
      hash.update(piece);
    }
    return hash.digest('base64');
  }

  /** Rejects if the body breaks off, or stalls. */
  async #receive(body: Readable, take: (piece: Buffer) => void): Promise<void> {
    const silenceMs = Math.min(SILENCE_MS, this.#location.attemptTimeoutMs ?? Infinity);
    let bytes = 0;
    const check = (): void => {
      if (bytes < MIN_BYTES_PER_MS * silenceMs)
        body.destroy(Object.assign(new Error('the download has stalled'), { code: 'ETIMEDOUT' }));
      else timer = this.#clock.after(silenceMs, check);
      bytes = 0;
    };
    let timer = this.#clock.after(silenceMs, check);
    try {
      body.on('data', (piece: Buffer) => {
        bytes += piece.length;
        take(piece);
      });
      await finished(body);
    } finally {
      timer.cancel();
    }
  }

  /** @param ofObject returns the failure for an error that is about the object instead of the store */
  async #call<T>(
    action: (call: Call) => Promise<T>,
    ofObject?: (error: S3Error) => StoreFailure | undefined,
  ): Promise<Outcome<T>> {
    if (this.#isClosed) return failure('unreachable', `the connection to ${this.name} is closed`);
    const { callTimeoutMs } = this.#location;
    const controller = new AbortController();
    const timer = callTimeoutMs === undefined ? undefined : this.#clock.after(callTimeoutMs, () => controller.abort());
    this.#calls.add(controller);
    try {
      return success(await action({ abortSignal: controller.signal }));
    } catch (error) {
      if (this.#isClosed) return failure('unreachable', `the connection to ${this.name} is closed`);
      if (controller.signal.aborted) return failure('slow', `${this.name} does not answer within ${callTimeoutMs} ms`);
      return ofObject?.(error as S3Error) ?? failureOf(this.name, error as S3Error);
    } finally {
      timer?.cancel();
      this.#calls.delete(controller);
    }
  }

  #object(key: string): { Bucket: string; Key: string } {
    return { Bucket: this.#location.bucket, Key: key };
  }

  #uploaded(key: string): { Bucket: string; Key: string; StorageClass: StorageClass | undefined } {
    return { ...this.#object(key), StorageClass: this.#location.storageClass as StorageClass | undefined };
  }
}
