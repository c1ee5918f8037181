import { ApiVersions, type ApiVersionsResponse } from '../../wire/messages/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { checked } from '../kafka-error.ts';

export type SupportedApi = ApiVersionsResponse['apiKeys'][number];

export async function apiVersionsOf(client: Client, nodeId: number, options: CallOptions): Promise<SupportedApi[]> {
  const software = { clientSoftwareName: 'ottla', clientSoftwareVersion: 'client' };
  return checked(await client.toBroker(nodeId, ApiVersions, software, options), `broker ${nodeId}`).apiKeys;
}
