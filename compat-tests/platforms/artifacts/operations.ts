/**
 * Each package must have all operations of the control API, and its tests must send them. The packages remove NODE_OPTIONS from
 * the broker's environment, so they get a script in place of their command, which sets it again.
 */
import { ok } from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { operations } from '../../../src/test-kit/control/control-operations.ts';

const RECORDER = join(import.meta.dirname, 'record-operations.cjs');

/** Writes a script that runs `command`. Returns a check that the brokers of that script have received every operation. */
export function recordOperations(script: string, command: string): () => void {
  const record = `${script}.operations`;
  mkdirSync(dirname(script), { recursive: true });
  writeFileSync(record, '');
  const variables = `RECORDED_OPERATIONS='${record}' NODE_OPTIONS='--require "${RECORDER}"'`;
  writeFileSync(script, `#!/bin/sh\n${variables} exec '${command}' "$@"\n`, { mode: 0o755 });
  return () => {
    const received = new Set(readFileSync(record, 'utf8').split('\n'));
    const missing = Object.keys(operations).filter((name) => !received.has(`/${name}`));
    ok(missing.length === 0, `no test of the package sends these operations of the control API: ${missing.join(', ')}`);
  };
}
