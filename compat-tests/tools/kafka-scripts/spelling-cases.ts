/** Odd spellings of the values that the scripts parse. */
import { type Case } from './case.ts';

const REASON = /(?<=(due to|command :) ).*/g;
const RESET = 'consumer-groups --reset-offsets --group idle --topic times';

/** The topic `times` has a record at each of these times. */
export const TIMES = [0, 5, 50, 123, 500, 1_000, 3_600_000, 5_400_000].map((ms) => Date.UTC(2025, 2, 4, 12) + ms);

const each = (start: string, values: string): Case[] =>
  values
    .trim()
    .split(/\s+/)
    .map((value) => ({ line: start + value, ignored: REASON }));

export const spellingCases: readonly Case[] = [
  ...each(
    `${RESET} --to-datetime `,
    `2025-03-04T12:00:00.5 2025-03-04T12:00:00.50 2025-03-04T12:00:00.000123 2025-03-04T12:00:00.654321 2025-03-04T12:00:00.1000
    2025-3-4T12:0:1.0 2025-03-04T14:30:00.000+01:30 2025-03-04T11:00:00.000-02 2025-03-04T12:00:00.050Z 2025-02-30T12:00:00.000
    2025-03-04T24:00:00.000 2025-03-04T12:00:60.000 2025-03-04t12:00:00.000 2025-03-04T12:00:00,000 2025-03-04 1741089600000
    2025-03-04T12:00:00.000+24:00`,
  ),
  ...each(`${RESET} --by-duration `, 'p9999d PT1,5S PT1.S PT0.1234567891S -PT1H PT-1H-1M P1W P1M PT P1DT 1h PT1.5H'),
  ...each(`${RESET} --to-offset `, '+3 03 -1 9223372036854775807 9223372036854775808 3.0 3L 0x3 1e1 1_0'),
  ...each(`${RESET}:`, '+0 00 0, 0,,0 -1 a 0:1').map(({ line, ...more }) => ({ ...more, line: `${line} --to-latest` })),
  ...each('get-offsets --topic times --time ', '-1 -01 +1741089600005 1741089600005.0 LATEST max-timestamp -4 0 -7'),
  ...each('get-offsets --topic orders --partitions ', '+1,02 1, ,1 1-2 -1 a'),
  ...each(
    'get-offsets --topic-partitions ',
    'orders:-2 orders:10- :1 orders: orders:2-1 orders:01 orders:1-2-3 times,,',
  ),
  ...each('topics --describe --topic times --partition-size-limit-per-response ', '+1 1.0 2147483648'),
];
