/** The result of a tool. */
export interface Outcome {
  readonly code: number | null;
  readonly output: string;
  /** Kafka's error code, if an error of the broker ended the tool. */
  readonly error: number | null;
}

export interface Named {
  readonly port: number;
}

/** Configs that differ because the brokers are started differently. */
const ownConfigs =
  /^ {2}(advertised\.listeners|listeners|listener\.security\.protocol\.map|controller\.\S+|log\.dirs?|node\.id|broker\.id|process\.roles|\S+\.replication\.factor|\S+\.min\.isr|group\.initial\.rebalance\.delay\.ms)=/;

/** Lines whose values change over time or are random. */
const changingLine = /^(LeaderEpoch|HighWatermark|MaxFollowerLag\w*|ClusterId|LeaderId):\s+\S+$/;

/** The output of a tool, without values that differ between brokers. A failure has no lines, because messages may differ. */
export interface Printed {
  readonly code: number | null;
  /** The error code, or else the class of the exception. */
  readonly failure: string | undefined;
  readonly lines: readonly string[];
}

export function printed({ code, output, error }: Outcome, { port }: Named): Printed {
  const failure = error === null ? /java\.lang\.(\w+)/.exec(output)?.[0] : `error ${error}`;
  if (failure !== undefined || code !== 0) return { code, failure, lines: [] };
  const text = output
    .replace(/\b[\w-]{22}\b(?!\()/g, (word) => (/[A-Z]/.test(word) && /[a-z]/.test(word) ? '<id>' : word))
    .replaceAll(String(port), '<port>')
    .replace(/(127\.0\.0\.1|localhost):(\d+|<port>)/g, '<address>')
    .replace(/\/127\.0\.0\.1/g, '/<client>')
    .replace(/(localhost|127\.0\.0\.1)/g, '<host>')
    .replace(/\/tmp\/[^\s"\]]*/g, '<path>')
    .replace(/-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, '-<uuid>')
    .replace(/Epoch: \d+$/gm, 'Epoch: <number>')
    .replace(/\b1[7-9]\d{11}\b/g, '<time>')
    .replace(/^(1 +\t)(<id>|A{22})\t.*\t(\w+)[ \t]*$/gm, '$1<id>\t<changing>\t$3');
  const lines = text
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '' && !/^\s+at |^SLF4J|^\[\d{4}-/.test(line))
    .filter((line) => !ownConfigs.test(line))
    .map((line) => line.replace(changingLine, '$1: <changing>'));
  return { code, failure, lines: withoutChangingColumns(lines) };
}

/** Durations grow, and the first producer id of Ottla is random. The width of their columns changes too. */
function withoutChangingColumns(lines: readonly string[]): string[] {
  const titles = lines[0]?.split('\t') ?? [];
  const isChanging = titles.map((title) => /^(TransactionDurationMs|Duration\(min\)|ProducerId)/.test(title));
  return lines.map((line) =>
    line
      .split('\t')
      .map((cell, column) => (isChanging[column] ? '<changing>' : cell))
      .join('\t'),
  );
}
