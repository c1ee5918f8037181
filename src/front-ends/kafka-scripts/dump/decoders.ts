/** The text of keys and values. */
import { messageOf } from '../../../base/index.ts';
import { decodeCompatible, decodeMessage, type Message } from '../../../wire/index.ts';
import { ConsumerProtocolAssignment, ConsumerProtocolSubscription } from '../../../wire/messages/index.ts';
import * as logs from '../../../wire/messages/logs/index.ts';
import { controlRecordTypeOf, coordinatorEpochOf, type Record } from '../../../wire/records/index.ts';
import { fail } from '../failures.ts';
import { coordinatorJson, type Log } from '../java/coordinator-json.ts';
import { messageJson } from '../java/message-json.ts';
import { constantName } from '../java/text.ts';
import type { DumpOptions } from './flags.ts';
import { segmentEventText } from './remote-metadata.ts';

export type Decoder = (record: Record) => { readonly key?: string | undefined; readonly payload?: string | undefined };

/** Undefined if the flags do not ask for keys and values. */
export async function decoderIn(options: DumpOptions): Promise<Decoder | undefined> {
  if (options.has('offsets-decoder')) return coordinatorDecoder(logs.consumerOffsetsLog, withConsumerProtocol);
  if (options.has('transaction-log-decoder')) return coordinatorDecoder(logs.transactionStateLog);
  if (options.has('cluster-metadata-decoder')) return metadataDecoder;
  if (options.has('remote-log-metadata-decoder')) return remoteMetadataDecoder();
  if (options.has('share-group-state-decoder')) return coordinatorDecoder(logs.shareGroupStateLog);
  if (!options.has('print-data-log', 'key-decoder-class', 'value-decoder-class')) return undefined;
  const keyText = textOfClass(options.value('key-decoder-class'));
  const valueText = textOfClass(options.value('value-decoder-class'));
  return ({ key, value }) => ({
    key: key === null ? undefined : keyText(key),
    payload: value === null ? undefined : valueText(value),
  });
}

function textOfClass(name = 'org.apache.kafka.tools.api.StringDecoder'): (bytes: Buffer) => string {
  const type = /^(?:org\.apache\.kafka\.tools\.api|kafka\.serializer)\.(String|Integer|Long)Decoder$/.exec(name)?.[1];
  if (type === undefined)
    fail(`Ottla cannot load the class ${name}. It has StringDecoder, IntegerDecoder and LongDecoder.`);
  if (type === 'String') return String;
  return (bytes) => {
    if (bytes.length < (type === 'Long' ? 8 : 4)) fail(`${bytes.length} bytes are too few for ${name}`);
    return String(type === 'Long' ? bytes.readBigInt64BE() : bytes.readInt32BE());
  };
}

/** @param readable replaces parts of the JSON of a value */
const coordinatorDecoder =
  (log: Log, readable = (json: string): string => json): Decoder =>
  ({ key, value, offset }) => {
    if (key === null)
      fail(`Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`);
    try {
      const { typeId, keyJson, version, valueJson } = coordinatorJson(log, key, value);
      if (keyJson === undefined) return { key: `Unknown record type ${typeId} at offset ${offset}, skipping.` };
      return {
        key: `{"type":"${typeId}","data":${keyJson}}`,
        payload: valueJson === undefined ? '<DELETE>' : `{"version":"${version}","data":${readable(valueJson)}}`,
      };
    } catch (error) {
      return { key: `Error at offset ${offset}, skipping. ${messageOf(error)}` };
    }
  };

/** Decodes the subscriptions and assignments of a classic group of consumers. */
function withConsumerProtocol(json: string): string {
  if (!json.startsWith('{"protocolType":"consumer"')) return json;
  return json.replace(/"(subscription|assignment)":"([^"]+)"/g, (whole, name: string, base64: string) => {
    const message: Message = name === 'subscription' ? ConsumerProtocolSubscription : ConsumerProtocolAssignment;
    const bytes = Buffer.from(base64, 'base64');
    const decoded = decodeCompatible(message, bytes);
    return decoded === undefined ? whole : `"${name}":${messageJson(message, bytes.readInt16BE(), decoded)}`;
  });
}

const metadataDecoder: Decoder = ({ value, offset }) => {
  try {
    const { type, version, value: data } = logs.decodeMetadataRecord(value ?? Buffer.alloc(0));
    return {
      payload: `{"type":"${constantName(type)}","version":${version},"data":${messageJson(logs[type], version, data)}}`,
    };
  } catch (error) {
    return { payload: `Error at ${offset}, skipping. ${messageOf(error)}` };
  }
};

async function remoteMetadataDecoder(): Promise<Decoder> {
  const { decodeEvent } = await import('../../../remote/tiered/index.ts');
  return ({ value, offset }) => {
    const event = decodeEvent(value ?? Buffer.alloc(0));
    return {
      payload: event ? segmentEventText(event) : `Error at offset ${offset}, skipping. It is no event of a segment`,
    };
  };
}

const KRAFT_RECORDS = {
  LEADER_CHANGE: ['LeaderChange:', logs.LeaderChangeMessage],
  SNAPSHOT_HEADER: ['SnapshotHeader', logs.SnapshotHeaderRecord],
  SNAPSHOT_FOOTER: ['SnapshotFooter', logs.SnapshotFooterRecord],
  KRAFT_VERSION: ['KRaftVersion', logs.KRaftVersionRecord],
  KRAFT_VOTERS: ['KRaftVoters', logs.VotersRecord],
} as const;

export function controlText({ key, value }: Record): string {
  const type = controlRecordTypeOf(key);
  if (type === 'ABORT' || type === 'COMMIT')
    return `endTxnMarker: ${type} coordinatorEpoch: ${coordinatorEpochOf(value)}`;
  if (type === 'UNKNOWN' || value === null || value.length < 2) return `controlType: ${type}(${key?.readInt16BE(2)})`;
  const [title, message] = KRAFT_RECORDS[type];
  // The version is the first field of the message.
  const version = value.readInt16BE();
  return `${title} ${messageJson(message, version, decodeMessage<Message>(message, version, value))}`;
}
