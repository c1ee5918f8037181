/** `prefix` is put before each key as it is, so it usually ends with `/`. */
export type StoreLocation =
  | { readonly kind: 'memory' }
  | { readonly kind: 'folder'; readonly path: string; readonly prefix: string }
  | S3Location;

export interface S3Location {
  readonly kind: 's3';
  readonly bucket: string;
  readonly prefix: string;
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  /** Whether the bucket is in the path instead of the host name. By default it is, with an endpoint. */
  readonly isPathStyle?: boolean | undefined;
  readonly credentials?:
    | { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string }
    | undefined;
  readonly checksCertificate?: boolean | undefined;
  /** Of the objects of `upload`. */
  readonly storageClass?: string | undefined;
  readonly partBytes?: number | undefined;
  /** For a request with its retries. */
  readonly callTimeoutMs?: number | undefined;
  readonly attemptTimeoutMs?: number | undefined;
}
