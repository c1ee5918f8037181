import { Agent } from 'node:https';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import type { S3Location } from './store-location.ts';

/** A request fails after this long without a byte in either direction. The SDK tries three times. */
export const SILENCE_MS = 15_000;
const CONNECT_MS = 10_000;
const MAX_SOCKETS = 64;
/** Servers other than AWS accept it by default, and AWS redirects from it. */
const DEFAULT_REGION = 'us-east-1';

/** What the location leaves open comes from the SDK's variables and files: credentials, region, endpoint. */
export async function s3Client(location: S3Location): Promise<S3Client> {
  const { endpoint, credentials, attemptTimeoutMs } = location;
  // The second variable is that of the AWS command line, which the SDK does not read.
  const region = location.region ?? (process.env['AWS_REGION'] || process.env['AWS_DEFAULT_REGION'] || undefined);
  // The SDK is bundled, so its warning about future releases does not concern users.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  const hasEndpoint = Boolean(endpoint ?? (process.env['AWS_ENDPOINT_URL_S3'] || process.env['AWS_ENDPOINT_URL']));
  const config: S3ClientConfig = {
    ...(endpoint !== undefined && { endpoint }),
    ...(region !== undefined && { region }),
    ...(credentials !== undefined && { credentials: { ...credentials } }),
    forcePathStyle: location.isPathStyle ?? hasEndpoint,
    followRegionRedirects: true,
    // Garage and rclone fail with the SDK's default checksums. Writes have a Content-MD5 instead.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    requestHandler: {
      connectionTimeout: CONNECT_MS,
      socketTimeout: SILENCE_MS,
      ...(attemptTimeoutMs !== undefined && { requestTimeout: attemptTimeoutMs, throwOnRequestTimeout: true }),
      httpAgent: { maxSockets: MAX_SOCKETS },
      httpsAgent: new Agent({
        keepAlive: true,
        maxSockets: MAX_SOCKETS,
        ...(location.checksCertificate === false && { rejectUnauthorized: false }),
      }),
    },
  };
  const configured = new S3Client(config);
  const hasRegion = await configured.config.region().then(Boolean, () => false);
  const client = hasRegion ? configured : new S3Client({ ...config, region: DEFAULT_REGION });
  // The signature covers Content-MD5. A SHA-256 of each part would block the event loop for tens of milliseconds.
  client.middlewareStack.add(
    (next) => (call) => {
      const { headers } = call.request as { readonly headers: Record<string, string> };
      if (headers['content-md5'] !== undefined) headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
      return next(call);
    },
    { step: 'build' },
  );
  return client;
}
