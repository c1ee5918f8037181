/** A test can take a timeout for the absence of a topic, a group or lag, as `.not` does. A misspelt name must not give that verdict. */
import { messageOf } from '../../base/index.ts';
import { groupIdsOf } from '../../operations/target/index.ts';
import { warn } from '../../input/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { WaitTimeoutError } from '../access/wait-time.ts';

interface Names {
  readonly group?: string;
  readonly topics?: readonly string[] | undefined;
}

/** Turns the timeout of a wait into another error if a name is misspelt, and warns if it may be. */
export async function withCheckedNames<T>(kit: Kit, { group, topics = [] }: Names, wait: Promise<T>): Promise<T> {
  const isSameTest = kit.activity.currentTest();
  try {
    return await wait;
  } catch (cause) {
    if (!(cause instanceof WaitTimeoutError)) throw cause;
    try {
      for (const topic of topics)
        if (isSameTest()) kit.traffic.emptyReads.noteUse(topic, `a wait for ${topic} has timed out`);
        else kit.traffic.emptyReads.checkName(topic);
      if (group !== undefined) await checkGroup(kit, group);
    } catch (mistake) {
      throw new Error(`${cause.message}\n${messageOf(mistake)}`, { cause: mistake });
    }
    throw cause;
  }
}

async function checkGroup({ nodes, traffic }: Kit, group: string): Promise<void> {
  const listed = nodes.brokers().length === nodes.brokerNodes.length ? await groupIdsOf(nodes) : [];
  const doubt = traffic.history.doubtOf(group, listed);
  if (doubt?.meant === 'often') warn(nodes.settings.logger, doubt.text);
  else if (doubt !== undefined) throw new Error(doubt.text);
}
