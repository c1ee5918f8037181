/** kafka-consumer-groups (Kafka's ConsumerGroupCommand). */
import { NO_ZOOKEEPER } from '../connecting.ts';
import { scriptWithFlags } from '../script.ts';
import { deleteSelectedGroups, deleteSelectedOffsets } from './deleting.ts';
import { describe } from './describing.ts';
import { checkedAction, flags, type GroupOptions } from './flags.ts';
import { list } from './listing.ts';
import { resetSelectedGroups } from './resetting.ts';
import { runAction } from './running.ts';

const actions = {
  list,
  describe,
  delete: deleteSelectedGroups,
  'delete-offsets': deleteSelectedOffsets,
  'reset-offsets': resetSelectedGroups,
};

export const kafkaConsumerGroups = scriptWithFlags({
  purpose: 'Lists, describes and deletes consumer groups, and changes their offsets.',
  flags,
  refused: NO_ZOOKEEPER,
  async run(options: GroupOptions, session) {
    const action = checkedAction(options);
    if (action === 'validate-regex') {
      const pattern = options.required(action);
      return session.print(`The regular expression \`${pattern}\` is ${await validity(pattern)}.`);
    }
    return runAction('consumer', actions[action], options, session);
  },
});

async function validity(pattern: string): Promise<string> {
  const { RE2JS, RE2JSSyntaxException } = await import('re2js');
  try {
    RE2JS.compile(pattern);
    return 'valid';
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return `invalid: ${error.getDescription()}`;
    throw error;
  }
}
