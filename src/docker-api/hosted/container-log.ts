import { EventEmitter } from 'node:events';
import { systemClock } from '../../base/index.ts';

export interface LogLine {
  readonly stream: 'stdout' | 'stderr';
  /** With its line end. */
  readonly text: string;
  readonly ms: number;
}

/** Older lines are dropped, as by Docker's rotation. */
const MAX_LINES = 50_000;

export class ContainerLog extends EventEmitter<{ line: [LogLine] }> {
  readonly lines: LogLine[] = [];

  print(output: string, stream: LogLine['stream'] = 'stdout'): void {
    for (const text of output.match(/[^\n]*\n|[^\n]+/g) ?? []) {
      const line = { stream, text, ms: systemClock.now() };
      if (this.lines.push(line) > MAX_LINES) this.lines.splice(0, MAX_LINES / 2);
      this.emit('line', line);
    }
  }
}
