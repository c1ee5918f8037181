/** kafka-reassign-partitions (Kafka's ReassignPartitionsCommand). */
import { listReassignments, partitionName, type Client } from '../../../client/index.ts';
import { connectToNodes, NO_ZOOKEEPER } from '../connecting.ts';
import { failureIn } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { cancel, execute } from './executing.ts';
import { checkedAction, flags, type ReassignOptions } from './flags.ts';
import { generate } from './generating.ts';
import { verify } from './verifying.ts';

async function list(client: Client, _: ReassignOptions, session: Session): Promise<void> {
  const part = (title: string, ids: readonly number[]): string => (ids.length > 0 ? ` ${title}: ${ids.join()}.` : '');
  const lines = (await listReassignments(client)).map(
    (each) =>
      `${partitionName(each)}:${part('replicas', each.replicas)}${part('adding', each.adding)}${part('removing', each.removing)}`,
  );
  session.printAll(
    lines.length === 0 ? ['No partition reassignments found.'] : ['Current partition reassignments:', ...lines],
  );
}

const actions = { generate, execute, verify, cancel, list };

export const kafkaReassignPartitions = scriptWithFlags({
  purpose: 'Moves replicas between brokers and between log directories.',
  flags,
  refused: NO_ZOOKEEPER,
  async run(options: ReassignOptions, session) {
    const action = checkedAction(options);
    const act = async (): Promise<void> => actions[action](await connectToNodes(options, session), options, session);
    const failure = await failureIn(act());
    if (failure === undefined) return 0;
    session.print(`Error: ${exceptionText(failure)}`);
    return 1;
  },
});
