/** The program of the schema process. It applies the time limit itself, so it ends even if the broker is killed during a task. */
import { serialize } from 'node:v8';
import { withinCpuTime } from '../../../base/index.ts';
import { MAX_SCHEMA_SIZE } from '../limits.ts';
import { asRegistryError, errors } from '../registry-error.ts';
import type { TaskRequest, TaskResponse } from './protocol.ts';
import { loadSchemaType, tasks } from './tasks.ts';
import { PatternTimeoutError } from '../../../adapters/regex/index.ts';

/** Room for the largest schema with its other fields. The broker's event loop has to handle the result. */
const MAX_RESULT_BYTES = 2 * MAX_SCHEMA_SIZE;
/** Error messages quote parts of the schema. */
const MAX_MESSAGE_LENGTH = 64 * 1024;

async function respond({ name, input, timeLimitMs }: TaskRequest): Promise<TaskResponse> {
  try {
    if ('schemaType' in input[0]) await loadSchemaType(input[0].schemaType);
    const result = withinCpuTime(timeLimitMs, () => (tasks[name] as (...all: typeof input) => unknown)(...input));
    if (result === undefined) return { kind: 'timed out' };
    if (serialize(result.value).length > MAX_RESULT_BYTES)
      throw errors.schemaTooLarge(`it results in more than ${MAX_RESULT_BYTES} bytes`);
    return { kind: 'done', value: result.value };
  } catch (error) {
    const refusal =
      error instanceof PatternTimeoutError ? errors.schemaTooComplex(error.message) : asRegistryError(error);
    if (refusal === undefined) return { kind: 'failed', stack: String((error as Error).stack) };
    return { kind: 'refused', code: refusal.code, message: refusal.message.slice(0, MAX_MESSAGE_LENGTH) };
  }
}

process.title = 'ottla schemas';
// Sending fails only if the broker has ended; then this process ends too.
process.on(
  'message',
  (request: TaskRequest) => void respond(request).then((response) => process.send?.(response, () => {})),
);
