import { canBeHidden } from '../../client/index.ts';
import { executeRecovery, planRecovery } from '../../admin/index.ts';
import { counted } from '../output/text.ts';
import { PREVIEW } from '../session/action.ts';
import type { Session } from '../session/session.ts';

export async function recover(session: Session, { execute = false }: { readonly execute?: boolean }): Promise<void> {
  const client = await session.client();
  const plan = await planRecovery(client);
  // Brokers leave such topics out of the metadata without an error.
  const isPartial = await canBeHidden(client, 'Topic');
  if (isPartial) session.output.fail('not checked: the topics that this user may not describe');
  const elections = session.output.succeeded(execute && plan.length > 0 ? await executeRecovery(client, plan) : plan);
  const summary = `${counted(elections.length, 'unclean election')} for ${counted(plan.length, 'waiting partition')}`;
  const ending = execute
    ? `${isPartial || elections.length < plan.length ? 'Partly done' : 'Done'}: ${summary}.`
    : `${summary}. Consumers never get the records that only a broker which is down has.\n${PREVIEW}`;
  const ifNone = isPartial ? '' : 'No partition with a running replica waits for a broker.';
  await session.output.result(
    { executed: execute, elections },
    elections.map(({ endOffset, ...row }) => ({ ...row, end: endOffset })),
    plan.length === 0 ? ifNone : ending,
  );
}
