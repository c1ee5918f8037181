/** Checks that the logs still have the records that they have acknowledged. */
import { listOffsets } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { LogIdentity } from '../cluster-view.ts';
import { offsetsText, type Incident } from '../incident.ts';
import type { Lane } from '../lane.ts';
import { byPartition, partitionName } from '../partitions.ts';
import type { Acknowledged, Span } from './acknowledged.ts';

interface Check {
  readonly partition: Acknowledged;
  /** As they were at the start of the check, because the producer may continue. */
  readonly spans: readonly Span[];
  /** Undefined if the topic is missing. */
  readonly current?: (LogIdentity & { readonly hasFollowers: boolean }) | undefined;
}

/** With `acks=all` and no change of a leader, costs one request to each broker. Rejects with KafkaError if none answers. */
export async function confirmAll(
  client: Client,
  lane: Lane,
  all: readonly Acknowledged[],
  acks: 'all' | 'leader',
): Promise<Incident[]> {
  const deadline = client.deadline();
  const incidents: (Incident | undefined)[] = [];
  let open: Check[] = all
    .map((partition) => ({ partition, spans: partition.spans }))
    .filter(({ spans }) => spans.length > 0);
  while (open.length > 0) {
    const checks = await withCurrent(client, lane, open);
    const waiting = acks === 'all' ? new Map<Check, Incident>() : await uncopied(client, lane, checks);
    const ready = checks.filter((check) => !waiting.has(check));
    for (const incident of await Promise.all(
      ready.map(({ partition, spans, current }) => partition.confirm(client, lane, spans, current)),
    ))
      incidents.push(incident);
    open = [...waiting.keys()];
    if (open.length === 0 || (await deadline.backOff())) continue;
    for (const incident of waiting.values()) incidents.push(incident);
    break;
  }
  return incidents.filter((incident) => incident !== undefined);
}

async function withCurrent(client: Client, lane: Lane, checks: readonly Check[]): Promise<Check[]> {
  const { topics } = await client.newestMetadata(
    checks.map(({ partition }) => partition.topic),
    { lane },
  );
  const currentOf = byPartition(
    topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(({ partitionIndex, leaderId, leaderEpoch, isrNodes }) => ({
        topic: name ?? '',
        partition: partitionIndex,
        topicId,
        leaderId,
        leaderEpoch,
        hasFollowers: isrNodes.length > 1,
      })),
    ),
  );
  return checks.map((check) => ({ ...check, current: currentOf(check.partition) }));
}

/**
 * The partitions whose last records only the leader has. A leader that is cut off acknowledges records with `acks=1` until the
 * controller replaces it, but its high watermark stands still.
 */
async function uncopied(client: Client, lane: Lane, checks: readonly Check[]): Promise<Map<Check, Incident>> {
  const led = checks.filter(({ spans, current }) => {
    const last = spans.at(-1);
    return current?.hasFollowers === true && current.topicId === last?.topicId && current.leaderId === last.leaderId;
  });
  const waiting = new Map<Check, Incident>();
  const ends = await listOffsets(
    client,
    led.map(({ partition }) => partition),
    'latest',
    { lane, timeoutMs: 0 },
  );
  for (const [at, check] of led.entries()) {
    const { offset = -1, error } = ends[at] ?? {};
    const end = check.spans.at(-1)?.end ?? 0;
    if (offset >= end) continue;
    const offsets = offsetsText(Math.max(offset, check.spans[0]?.start ?? 0), end);
    const cause = error?.message ?? 'the other in-sync replicas have not copied them';
    const message = `${partitionName(check.partition)}: acknowledged records at ${offsets} may be lost: ${cause}`;
    waiting.set(check, { kind: 'lost', message });
  }
  return waiting;
}
