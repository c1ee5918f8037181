/** The effect `corrupt`. It decides at the response, because an idle consumer would otherwise use up the fault. */
import { wholeAnswer, type RunRequest } from '../../server/index.ts';
import { decodeMessage, readResponseHeader, type Chunk } from '../../wire/index.ts';
import type { Exchange, TopicNames } from '../../observing/index.ts';
import type { TopicPartition } from './partitions.ts';

/** The place of the CRC in a batch. */
const CRC_AT = 17;
const SIZE_BYTES = 4;

/** The fields of the responses of Fetch and ShareFetch. */
interface Fetched {
  readonly responses: readonly {
    readonly topic?: string;
    readonly topicId: string;
    readonly partitions: readonly { readonly partitionIndex: number; readonly records: Buffer | null }[];
  }[];
}

/** @param choose gets the partitions with records, and returns the one to damage */
export const withWrongChecksum =
  (
    { api, version }: Exchange,
    names: TopicNames,
    choose: (partitions: readonly TopicPartition[]) => TopicPartition | undefined,
    run: RunRequest,
  ): RunRequest =>
  (...request) => {
    const damaged = async (chunks: readonly Chunk[]): Promise<readonly Chunk[]> => {
      // A copy, of which the decoded records are parts.
      const frame = await wholeAnswer(chunks);
      const bytes = frame.subarray(SIZE_BYTES);
      const { bodyAt } = readResponseHeader(bytes, api.response, version);
      const { responses } = decodeMessage(api.response, version, bytes, bodyAt) as unknown as Fetched;
      const filled = new Map<TopicPartition, Buffer>();
      for (const { topic, topicId, partitions } of responses)
        for (const { partitionIndex: partition, records } of partitions)
          if (records !== null && records.length > CRC_AT)
            filled.set({ topic: topic || (names(topicId) ?? ''), partition }, records);
      const chosen = filled.size === 0 ? undefined : choose([...filled.keys()]);
      const records = chosen && filled.get(chosen);
      records?.writeUInt8(records.readUInt8(CRC_AT) ^ 0xff, CRC_AT);
      return [frame];
    };
    const begun = run(...request);
    return { ...begun, reply: Promise.resolve(begun.reply).then(damaged) };
  };
