/** A cluster chooses these configs for each of its nodes. */
export const CONFIGS_OF_ONE_NODE = {
  role: ['node.id', 'broker.id', 'process.roles', 'controller.quorum.voters', 'controller.quorum.bootstrap.servers'],
  folders: ['log.dirs', 'log.dir', 'metadata.log.dir'],
} as const;
