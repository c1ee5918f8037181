import type { NewTopic } from '../../client/index.ts';
import { refuse, type Variables } from './variables.ts';

const TOPICS = 'KAFKA_CREATE_TOPICS';

/** Parses wurstmeister's `name:partitions:replicas:cleanup.policy`. Throws UnusableConfigError. */
export function topicsToCreate(variables: Variables): NewTopic[] {
  const separator = variables[`${TOPICS}_SEPARATOR`] || ',';
  // As in the shell's IFS, each character separates. The image's manual writes a line end as $'\n'.
  const separators = new Set(separator.replace(/^\$+'\\n'$/, '\n'));
  const entries = [...(variables[TOPICS] ?? '')].map((sign) => (separators.has(sign) ? '\n' : sign)).join('');
  return entries
    .split('\n')
    .map((entry) => entry.trim().replace(/^["']|["']$/g, ''))
    .filter((entry) => entry !== '')
    .map((entry) => {
      const [, name = '', partitions, replicas, policy] =
        /^([^:]+)(?::\s*(\d{1,9})(?::\s*(\d{1,4})(?::([^:]*))?)?)?$/.exec(entry) ??
        refuse(TOPICS, `has '${entry}': write name:partitions:replicas, or name:partitions:replicas:cleanup.policy`);
      return {
        name: name.trim(),
        partitions: Number(partitions ?? -1),
        replicationFactor: Number(replicas ?? -1),
        configs: policy ? { 'cleanup.policy': policy } : {},
      };
    });
}
