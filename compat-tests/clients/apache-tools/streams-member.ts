import { setTimeout as sleep } from 'node:timers/promises';
import { FindCoordinator } from '../../../src/wire/messages/index.ts';
import { StreamsMember, topologyOf } from '../../../test/support/streams-member.ts';
import { WireClient } from '../../../test/support/wire-client.ts';

/** What the only member of the streams group `shop` does. It reads the topic `shopping`. */
export type StreamsStep = 'join' | 'leave';

const limitMs = 60_000;

/** Joining ends when the member has its tasks. The group's epoch depends on the time that this takes. */
export async function runStreamsMember(port: number, step: StreamsStep): Promise<void> {
  const wire = await WireClient.connect(port);
  try {
    await wire.request(FindCoordinator, 4, { coordinatorKeys: ['shop'] });
    const member = new StreamsMember('shop', 'thread', topologyOf(['shopping'], 'shop-store-changelog'));
    if (step === 'leave') return void (await member.heartbeat(wire, { memberEpoch: -1 }));
    for (const deadline = Date.now() + limitMs; member.partitions.length === 0; await sleep(50)) {
      const { errorCode } = await member.heartbeat(wire);
      if (Date.now() > deadline) throw new Error(`no tasks after ${limitMs} ms; error code ${errorCode}`);
    }
  } finally {
    wire.close();
  }
}
