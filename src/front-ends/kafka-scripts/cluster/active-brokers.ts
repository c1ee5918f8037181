import { describeCluster, type BrokerDescription, type Client } from '../../../client/index.ts';

/** The nodes of `Admin.describeCluster`. */
export const activeBrokers = async (client: Client): Promise<BrokerDescription[]> =>
  (await describeCluster(client)).brokers.filter(({ isFenced }) => !isFenced);
