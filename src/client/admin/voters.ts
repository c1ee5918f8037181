/** Changes of a dynamic quorum of controllers (KIP-853). */
import {
  AddRaftVoter,
  RemoveRaftVoter,
  UnregisterController,
  type AddRaftVoterRequest,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked } from '../kafka-error.ts';

type Voter = Pick<AddRaftVoterRequest, 'voterId' | 'voterDirectoryId'>;

export async function addVoter(client: Client, voter: Voter & Pick<AddRaftVoterRequest, 'listeners'>): Promise<void> {
  const body = { ...voter, clusterId: null, timeoutMs: client.requestTimeoutMs };
  checked(await client.toAny(AddRaftVoter, body), `controller ${voter.voterId}`);
}

export async function removeVoter(client: Client, voter: Voter): Promise<void> {
  checked(await client.toAny(RemoveRaftVoter, { ...voter, clusterId: null }), `controller ${voter.voterId}`);
}

export async function unregisterController(client: Client, controllerId: number): Promise<void> {
  checked(await client.toAny(UnregisterController, { controllerId }), `controller ${controllerId}`);
}
