/** Keeps passwords and keys out of transcripts and recordings, which end up in the logs of CI and in bug reports. */
import { isSecretConfig } from '../../config/index.ts';
import { ConfigResourceType } from '../../metadata/index.ts';
import { encodeRequestFrame, encodeResponseFrame } from '../../wire/index.ts';
import type { Exchange } from '../../observing/index.ts';
import { HIDDEN } from '../../base/index.ts';

type Struct = Readonly<Record<string, unknown>>;

const WITH_SECRETS = /AlterConfigs|AlterUserScramCredentials|DelegationToken|SaslAuthenticate|Envelope/;
/** Their fields with secret bytes. An Envelope can contain each of the others. */
const SECRET_BYTES: ReadonlySet<string> = new Set([
  'saltedPassword',
  'hmac',
  'authBytes',
  'requestData',
  'responseData',
]);

export const mayHaveSecrets = ({ api }: Exchange): boolean => WITH_SECRETS.test(api.name);

/** The request without its secrets; undefined if it has none. Of a malformed request, only the header remains. */
export function hiddenRequest({
  api,
  version,
  correlationId,
  clientId,
  body,
  frame,
  bodyAt,
}: Exchange): Buffer | undefined {
  if (body === undefined) return frame.subarray(0, bodyAt);
  const encoded = (value: unknown): Buffer =>
    Buffer.concat(encodeRequestFrame(api.request, version, { correlationId, clientId }, value as Struct)).subarray(4);
  const without = encoded(hidden(body));
  return without.equals(encoded(body)) ? undefined : without;
}

/** The frame of an answer without its secrets. */
export const hiddenAnswer = ({ api, version, correlationId }: Exchange, body: unknown): Buffer =>
  Buffer.concat(encodeResponseFrame(api.response, version, correlationId, hidden(body) as Struct) as Buffer[]).subarray(
    4,
  );

function hidden(value: unknown, field = ''): unknown {
  if (value instanceof Uint8Array) return SECRET_BYTES.has(field) && value.length > 0 ? Buffer.from(HIDDEN) : value;
  if (Array.isArray(value)) return value.map((each) => hidden(each));
  if (typeof value !== 'object' || value === null) return value;
  const { resourceType, configs } = value as { readonly resourceType?: number; readonly configs?: readonly Struct[] };
  if (resourceType === ConfigResourceType.broker && configs !== undefined)
    return { ...value, configs: configs.map(hiddenConfig) };
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, hidden(each, name)]));
}

const hiddenConfig = (config: Struct): Struct =>
  config['value'] !== null && isSecretConfig(String(config['name'])) ? { ...config, value: HIDDEN } : config;
