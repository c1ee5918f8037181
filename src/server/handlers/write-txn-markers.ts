/**
 * WriteTxnMarkers v1-2: writes transaction markers to partitions that this broker leads. Transaction coordinators on
 * other brokers send it, and admin clients that abort a hanging transaction. v2 adds the transaction version, which
 * determines whether the marker's epoch must be higher than that of the records.
 */
import type { MarkerOutcome } from '../../transactions/index.ts';
import type { Input } from '../../wire/index.ts';
import { WriteTxnMarkers, WriteTxnMarkersResponse, type WriteTxnMarkersRequest } from '../../wire/messages/index.ts';
import { LateMarkers, type LateMarkersServices, type MayBeLate } from '../coordinators/late-markers.ts';
import type { LocalMarkers } from '../coordinators/transaction-markers.ts';
import { route, type Route } from '../route.ts';

type RequestedMarker = WriteTxnMarkersRequest['markers'][number];
type Answer = Input<typeof WriteTxnMarkersResponse>['markers'][number];

export function writeTxnMarkers(services: LateMarkersServices & { readonly markers: LocalMarkers }): Route {
  const lateMarkers = new LateMarkers(services);
  return route(WriteTxnMarkers, { versions: [1, 2] }, async ({ markers }, context) => {
    const mayBeLate = lateMarkers.received(context);
    const written = await Promise.all(markers.map((marker) => write(services.markers, marker, mayBeLate)));
    // As in Kafka, the response has one entry per producer id, and each partition once.
    const byProducer = new Map<number, Map<string, Map<number, number>>>();
    for (const [i, outcomes] of written.entries())
      for (const { topic, partition, errorCode } of outcomes) {
        const topics = valueOf(byProducer, (markers[i] as RequestedMarker).producerId);
        valueOf(topics, topic).set(partition, errorCode);
      }
    return { markers: [...byProducer].map(([producerId, topics]) => ({ producerId, topics: topicResults(topics) })) };
  });
}

function write(
  channel: LocalMarkers,
  requested: RequestedMarker,
  mayBeLate: MayBeLate,
): Promise<readonly MarkerOutcome[]> {
  const { producerId, producerEpoch, transactionResult: isCommit, coordinatorEpoch, transactionVersion } = requested;
  const partitions = new Map<string, Set<number>>();
  const marker = { producerId, producerEpoch, isCommit, coordinatorEpoch, transactionVersion, partitions };
  for (const { name: topic, partitionIndexes } of requested.topics)
    for (const partition of partitionIndexes)
      partitions.set(topic, (partitions.get(topic) ?? new Set()).add(partition));
  return channel.write(marker, mayBeLate);
}

const topicResults = (topics: ReadonlyMap<string, ReadonlyMap<number, number>>): Answer['topics'] =>
  [...topics].map(([name, partitions]) => ({
    name,
    partitions: [...partitions].map(([partitionIndex, errorCode]) => ({ partitionIndex, errorCode })),
  }));

function valueOf<K, Key, Value>(map: Map<K, Map<Key, Value>>, key: K): Map<Key, Value> {
  const value = map.get(key) ?? new Map<Key, Value>();
  map.set(key, value);
  return value;
}
