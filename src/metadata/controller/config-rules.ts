import {
  validateBrokerConfigs,
  validateClientMetricsConfigs,
  validateGroupConfigs,
  validateTopicConfigs,
  type AlterationProblem,
} from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ConfigResourceType, type ConfigResource } from '../configs.ts';
import { fitsRecord, MAX_TEXT_BYTES } from '../record.ts';
import type { ControllerContext } from './context.ts';
import { refused, type Refusal } from './refusal.ts';

export const MIN_ISR = 'min.insync.replicas';

/** The way that a request took. */
export type ConfigRequestOrigin = {
  /** Whether a client sent it to the controller's listener, so that no broker has validated it. */
  readonly isDirect?: boolean;
};

/** Validates all configs that a resource would have after a change; undefined if they are valid. */
export function configRefusal(
  context: ControllerContext,
  { type, name }: ConfigResource,
  after: ReadonlyMap<string, string>,
): Refusal | undefined {
  for (const [key, value] of after)
    if (!fitsRecord(name, key, value))
      return refused(
        ErrorCode.INVALID_CONFIG,
        `The configuration value cannot be added because it exceeds the maximum value size of ${MAX_TEXT_BYTES} bytes.`,
      );
  const [problem] = problemsOf(context, { type, name }, after);
  return problem === undefined ? undefined : refused(ErrorCode[problem.error], problem.message);
}

function problemsOf(
  context: ControllerContext,
  { type, name }: ConfigResource,
  after: ReadonlyMap<string, string>,
): readonly AlterationProblem[] {
  switch (type) {
    case ConfigResourceType.topic:
      return validateTopicConfigs(after, context.config, context.image.configs.of(type, name));
    case ConfigResourceType.group:
      return validateGroupConfigs(after, context.config);
    case ConfigResourceType.clientMetrics:
      return validateClientMetricsConfigs(after);
    default: {
      const { isElrEnabled, sessions, config } = context;
      // The static configs of other brokers are unknown here. Those brokers validate changes themselves before they
      // forward them.
      const current = sessions.isOwn(name === '' ? config.get('node.id') : Number(name)) ? config : undefined;
      return validateBrokerConfigs(after, name === '' ? 'cluster' : 'broker', current, { isElrEnabled, node: config });
    }
  }
}
