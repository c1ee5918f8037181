import { applyCommand } from '../../src/cli/contents/apply-command.ts';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { onTerminal, type Ran } from './client-command.ts';

/** Runs `ottla apply` in this process. */
export function apply(
  target: TestBroker,
  words: readonly string[],
  variables: Record<string, string> = {},
): Promise<Ran> {
  const env = { KAFKA_BOOTSTRAP_SERVERS: target.bootstrapServers, SCHEMA_REGISTRY_URL: target.schemaRegistryUrl };
  return onTerminal(async (terminal) => void (await applyCommand(terminal).parseAsync(words, { from: 'user' })), {
    env: { ...env, ...variables },
  });
}
