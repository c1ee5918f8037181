/** Tells the page which buttons to show. The brokers and the registry check each change again. */
import {
  clusterRights,
  groupRights,
  mayEndTransaction,
  mayOnSomeTopic,
  topicRights,
} from '../../../../client/index.ts';
import { groupToReset, isOnlyCompacted } from '../../../../admin/index.ts';
import { RegistryRequestError } from '../../../../schemas/serde/index.ts';
import type { Calls } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Session } from '../session.ts';
import { pathOf } from './schemas.ts';

type Allowed = Partial<Record<keyof Calls, boolean>>;

async function onCluster({ client }: Session): Promise<Allowed> {
  const may = await clusterRights(client);
  const alters = may('Alter');
  return {
    planConfig: may('AlterConfigs'),
    setQuota: may('AlterConfigs'),
    setUser: alters,
    createAcls: alters,
    startMoves: alters,
    saveConnector: alters,
  };
}

async function onTopic({ client, visibility }: Session, topic: string): Promise<Allowed> {
  const [may, cluster] = await Promise.all([topicRights(client, topic), clusterRights(client)]);
  const isOrdinary = (await visibility.stateOf(topic)).contents === undefined;
  return {
    planDeleteTopic: isOrdinary && may('Delete'),
    planEmptyTopic: isOrdinary && may('Delete') && !(may('DescribeConfigs') && (await isOnlyCompacted(client, topic))),
    growTopic: isOrdinary && may('Alter'),
    produce: isOrdinary && may('Write'),
    planConfig: may('AlterConfigs'),
    startMoves: cluster('Alter'),
  };
}

async function onGroup({ client }: Session, groupId: string): Promise<Allowed> {
  const may = await groupRights(client, await groupToReset(client, groupId));
  return { planReset: may('Read'), planDeleteGroup: may('Delete'), planConfig: may('AlterConfigs') };
}

/** No registry tells rights. It checks them before it refuses a request without a schema. */
async function mayRegister(session: Session, subject: string): Promise<boolean> {
  try {
    await (await session.registry()).request('POST', `${pathOf(subject)}/versions`, {});
    return true;
  } catch (error) {
    if (!(error instanceof RegistryRequestError)) throw error;
    return error.status !== 401 && error.status !== 403;
  }
}

const SCOPES = {
  cluster: onCluster,
  topic: onTopic,
  group: onGroup,
  topics: async ({ client }: Session) => ({
    createTopic: await mayOnSomeTopic(client, 'Create'),
    sendBack: await mayOnSomeTopic(client, 'Write'),
  }),
  transaction: async ({ client }: Session, id: string) => ({ planAbort: await mayEndTransaction(client, id) }),
  subject: async (session: Session, subject: string) => ({ registerSchema: await mayRegister(session, subject) }),
  subjects: async (session: Session) => ({
    registerSchema: (await mayOnSomeTopic(session.client, 'Write')) || (await mayRegister(session, 'any-subject')),
  }),
} satisfies Record<Calls['allowed']['input']['scope'], (session: Session, name: string) => Promise<Allowed>>;

export const rightsCalls: Handlers<'allowed'> = {
  async allowed(session, { scope, name }) {
    if (session.target.isReadOnly === true) return [];
    const allowed: Allowed = await SCOPES[scope](session, name);
    return (Object.keys(allowed) as (keyof Calls)[]).filter((call) => allowed[call]);
  },
};
