import { LOG_LEVELS, ROOT_LOGGER, type LoggerLevel, type LogLevels } from '../../base/index.ts';
import { configSource, type DescribedConfig } from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { IncrementalAlterConfigsRequest } from '../../wire/messages/index.ts';

type Change = IncrementalAlterConfigsRequest['resources'][number]['configs'][number];

interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const Operation = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/** The loggers of this broker as configs: names and effective levels. */
export function describeLoggers(levels: LogLevels): DescribedConfig[] {
  return levels.names.map((name) => ({
    name,
    value: levels.level(name),
    readOnly: false,
    isSensitive: false,
    configSource: configSource.dynamicBrokerLogger,
    configType: 0,
    documentation: '',
    synonyms: [],
  }));
}

/**
 * Changes the levels of loggers on this broker until it stops. If one change is invalid, none is applied (Kafka's
 * RuntimeLoggerManager).
 */
export function alterLoggers(levels: LogLevels, changes: readonly Change[], validateOnly: boolean): Refusal {
  for (const change of changes) {
    const refusal = problemOf(levels, change);
    if (refusal !== undefined) return refusal;
  }
  if (!validateOnly)
    for (const { name, configOperation, value } of changes) {
      if (configOperation === Operation.delete) levels.unset(name);
      else levels.set(name, value as LoggerLevel);
    }
  return { errorCode: ErrorCode.NONE, errorMessage: null };
}

function problemOf(levels: LogLevels, { name, configOperation, value }: Change): Refusal | undefined {
  const invalid = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
  const unknown: Refusal = { errorCode: ErrorCode.INVALID_CONFIG, errorMessage: `Logger ${name} does not exist!` };
  switch (configOperation) {
    case Operation.set:
      if (!levels.names.includes(name)) return unknown;
      if ((LOG_LEVELS as readonly string[]).includes(value ?? '')) return undefined;
      return {
        errorCode: ErrorCode.INVALID_CONFIG,
        errorMessage: `Cannot set the log level of ${name} to ${value} as it is not a supported log level. Valid log levels are ${[...LOG_LEVELS].sort().join(', ')}`,
      };
    case Operation.delete:
      if (!levels.names.includes(name)) return unknown;
      return name === ROOT_LOGGER
        ? invalid(`Removing the log level of the ${ROOT_LOGGER} logger is not allowed`)
        : undefined;
    case Operation.append:
      return invalid('APPEND operation is not allowed for the BROKER_LOGGER resource');
    case Operation.subtract:
      return invalid('SUBTRACT operation is not allowed for the BROKER_LOGGER resource');
    default:
      return invalid(`Unknown operation type ${configOperation} is not allowed for the BROKER_LOGGER resource`);
  }
}
