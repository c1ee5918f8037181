import type { ScramUser } from '../../settings/index.ts';
import { refuse, type Container, type Variables } from './variables.ts';

const SCRIPT = 'kafka-configs --zookeeper';
const CREDENTIAL = /(SCRAM-SHA-(?:256|512))=\[(?:iterations=(\d{1,9}),)?password=([^\]]+)\],?/gi;

/**
 * The users that a start script has written to ZooKeeper before its broker ran. docker/bin/kafka-script leaves each as its name and
 * the value of --add-config, both ended by the character U+001F. Throws UnusableConfigError.
 */
export function queuedUsers(variables: Variables, container: Container): ScramUser[] {
  const path = `${variables['OTTLA_IMAGE_STATE']}.users`;
  const text = container.hasFile(path) ? container.readText(path, SCRIPT) : '';
  const fields = text.split('\x1f');
  const entries = Array.from({ length: (fields.length - 1) >> 1 }, (_, at) => fields.slice(2 * at, 2 * at + 2));
  const users = entries.flatMap(([user = '', configs = '']) =>
    configs.replace(CREDENTIAL, '').trim() === ''
      ? [...configs.matchAll(CREDENTIAL)].map(([, mechanism = '', iterations, password = '']) => ({
          user,
          password,
          mechanism: mechanism.toUpperCase() as ScramUser['mechanism'],
          iterations: iterations === undefined ? undefined : Number(iterations),
        }))
      : refuse(
          SCRIPT,
          `can only add SCRAM-SHA-256=[password=…] and SCRAM-SHA-512=[password=…] to ${user} before the broker runs`,
        ),
  );
  // A restarted container repeats its script.
  return [...new Map(users.map((each) => [`${each.mechanism} ${each.user}`, each])).values()];
}
