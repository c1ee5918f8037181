import { mkdtempSync, rmSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import type * as Sdk from '@aws-sdk/client-s3';
import { freePort } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { minioProgram } from '../../support/toolchain.ts';
import { until } from '../../support/topics.ts';

export const KEYS = { accessKeyId: 'made-up-id', secretAccessKey: 'made-up-secret' };
export const BUCKET = 'records';

/** Makes the AWS SDK of this process and of its children use this server only, and no account or metadata service. */
function confineSdk(endpoint: string): void {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  Object.assign(process.env, {
    AWS_ENDPOINT_URL: endpoint,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: KEYS.accessKeyId,
    AWS_SECRET_ACCESS_KEY: KEYS.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: 'true',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
  });
}

/** A MinIO server on loopback with an empty bucket. Its data is removed when it stops. */
export class Minio {
  readonly port: number;
  readonly sdk: typeof Sdk;
  /** A client that shares no code with Ottla. */
  readonly client: Sdk.S3Client;
  readonly #program: Program;
  readonly #folder: string;

  private constructor(port: number, program: Program, folder: string, sdk: typeof Sdk) {
    this.port = port;
    this.sdk = sdk;
    this.client = new sdk.S3Client({ forcePathStyle: true, responseChecksumValidation: 'WHEN_REQUIRED' });
    this.#program = program;
    this.#folder = folder;
  }

  /** @param isApart as if on another machine: it keeps its data in memory, and gets only idle processors. Needs Linux. */
  static async start(isApart = false): Promise<Minio> {
    const [command = '', ...before] = [...(isApart ? ['chrt', '--idle', '0'] : []), await minioProgram()];
    const port = await freePort();
    confineSdk(`http://127.0.0.1:${port}`);
    const folder = mkdtempSync(join(isApart ? '/dev/shm' : tmpdir(), 'ottla-minio-'));
    process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
    const program = new Program('minio', {
      command,
      args: [
        ...before,
        'server',
        join(folder, 'data'),
        '--address',
        `127.0.0.1:${port}`,
        '--certs-dir',
        join(folder, 'certs'),
      ],
      env: {
        ...{ MINIO_ROOT_USER: KEYS.accessKeyId, MINIO_ROOT_PASSWORD: KEYS.secretAccessKey },
        ...{ MINIO_UPDATE: 'off', MINIO_BROWSER: 'off', MINIO_CALLHOME_ENABLE: 'off' },
      },
    });
    program.start();
    const minio = new Minio(port, program, folder, await import('@aws-sdk/client-s3'));
    await until(async () => {
      if (!program.isRunning) throw new Error(`MinIO did not start: ${program.lastOutput}`);
      return minio.client.send(new minio.sdk.CreateBucketCommand({ Bucket: BUCKET })).then(
        () => true,
        (error: Error) => error.name === 'BucketAlreadyOwnedByYou',
      );
    }, 120_000);
    return minio;
  }

  /** The keys with this prefix. */
  async keys(Prefix: string): Promise<string[]> {
    const keys: string[] = [];
    for await (const page of this.sdk.paginateListObjectsV2({ client: this.client }, { Bucket: BUCKET, Prefix }))
      keys.push(...(page.Contents ?? []).map(({ Key = '' }) => Key));
    return keys;
  }

  async get(Key: string): Promise<Buffer> {
    const { Body } = await this.client.send(new this.sdk.GetObjectCommand({ Bucket: BUCKET, Key }));
    return Buffer.from((await Body?.transformToByteArray()) ?? []);
  }

  async put(Key: string, Body: Buffer): Promise<void> {
    await this.client.send(new this.sdk.PutObjectCommand({ Bucket: BUCKET, Key, Body }));
  }

  /** The number of unfinished multipart uploads of a key. */
  async uploads(Prefix: string): Promise<number> {
    const { Uploads = [] } = await this.client.send(
      new this.sdk.ListMultipartUploadsCommand({ Bucket: BUCKET, Prefix }),
    );
    return Uploads.length;
  }

  async stop(): Promise<void> {
    this.client.destroy();
    await this.#program.kill();
    rmSync(this.#folder, { recursive: true });
  }
}
