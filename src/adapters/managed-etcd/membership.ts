/**
 * How a voter becomes a member of the etcd cluster:
 *
 * - The lowest id founds the cluster, and only when all voters have folders that know of no cluster. The founding has a random token
 *   and names these folders. Each of them may start once as a first member.
 * - Any other folder needs an admission: a running member removes the voter's former member and adds a new one. That takes a
 *   quorum without the voter, so the others have all committed writes, and the voter may discard what it has.
 */
import { randomUuid, Slots, type Logger, type Random } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { UNKNOWN_TOKEN, type Founding, type MemberFolder } from './member-folder.ts';
import type { Description, Finding, OtherVoter, VoterOptions } from './other-voter.ts';
import { areTooFarApart } from './versions.ts';

const LOST_QUORUM = 'If most voters have lost their folders, see docs/operating/recovery.md';
const LEFT_OUT = 'If this lasts, check that the others reach this node, and that no second process has its node.id';

export interface MembershipOptions extends VoterOptions {
  readonly etcdVersion: string;
  readonly folder: MemberFolder;
  readonly cluster: EtcdCluster;
  readonly others: readonly OtherVoter[];
  readonly random: Random;
  readonly logger: Logger;
}

/** The description of a node that knows of no etcd cluster. */
export const emptyDescription = ({ nodeId, voters }: Pick<VoterOptions, 'nodeId' | 'voters'>): Description => ({
  errorCode: ErrorCode.NONE,
  problem: '',
  nodeId,
  voters: voters.map(({ id }) => ({ voterId: id })),
  folderId: '',
  token: '',
  founders: [],
  hasLeader: false,
  needsAdmission: false,
  members: [],
  etcdVersion: '',
});

const foundingIn = ({ token, founders }: Description): Founding => ({
  token,
  founders: founders.map(({ folderId }) => folderId),
});

export class Membership {
  readonly #options: MembershipOptions;
  readonly #voterIds: number[];
  readonly #changes = new Slots(1);
  #needsAdmission = false;

  constructor(options: MembershipOptions) {
    this.#options = options;
    this.#voterIds = options.voters.map(({ id }) => id);
  }

  describe(hasLeader: boolean): Description {
    const { id, founding } = this.#options.folder;
    return {
      ...emptyDescription(this.#options),
      folderId: id,
      token: founding?.token ?? '',
      founders: founding?.founders.map((folderId) => ({ folderId })) ?? [],
      hasLeader,
      etcdVersion: this.#options.etcdVersion,
      needsAdmission: this.#needsAdmission,
    };
  }

  /** Takes the next step towards a start of etcd. Resolves to what the node waits for; to undefined if etcd can start. */
  async prepare(): Promise<string | undefined> {
    const { folder } = this.#options;
    const obstacle = folder.founding === undefined ? await this.#learnFounding() : undefined;
    if (obstacle !== undefined) return obstacle;
    return folder.hasData || folder.firstStart !== undefined ? undefined : this.renew();
  }

  /** Asks for an admission. Resolves to the obstacle; to undefined if the folder is now that of a new member. */
  async renew(): Promise<string | undefined> {
    const { folder, others, logger } = this.#options;
    const findings = await this.#survey();
    const at = findings.findIndex(
      ({ description }) => description?.hasLeader === true && !this.#isForeign(description),
    );
    const sponsor = others[at];
    if (sponsor === undefined) return this.#explain(findings);
    this.#needsAdmission = true;
    const { description, obstacle } = await sponsor.ask('admit');
    this.#needsAdmission = false;
    if (description === undefined) return obstacle;
    await folder.join(foundingIn(description), {
      state: 'existing',
      members: description.members.map((each) => each.voterId),
    });
    logger.info(`this node joins the voters' etcd as a new member, through ${sponsor.name}`);
    return undefined;
  }

  /** Resolves to the voters that are then members, or to the problem. */
  admit(voterId: number): Promise<number[] | string> {
    const { cluster, others } = this.#options;
    return this.#changes.run(async () => {
      // A late request, or one of a second process with that id, must not remove a working member.
      const found = await others.find(({ id }) => id === voterId)?.ask('describe');
      if (found?.description?.needsAdmission !== true)
        return `it cannot confirm the request with ${found?.obstacle ?? `the process at its address of voter ${voterId}`}`;
      return (await cluster.keepOnly(this.#voterIds.filter((id) => id !== voterId))) ?? cluster.add(voterId);
    });
  }

  /** Members that are no longer voters would count towards the quorum. They are removed once all voters agree, and run. */
  async removeFormerVoters(): Promise<void> {
    const { cluster, logger } = this.#options;
    const former = (await cluster.members()).map(({ voterId }) => voterId).filter((id) => !this.#voterIds.includes(id));
    if (former.length === 0 || !(await this.#survey()).every(({ description }) => description?.hasLeader)) return;
    const problem = await this.#changes.run(() => cluster.keepOnly(this.#voterIds));
    if (problem === undefined) logger.info(`the former voters ${former.join(', ')} are removed from etcd`);
  }

  async runsElsewhere(): Promise<boolean> {
    return (await this.#survey()).some(({ description }) => description?.hasLeader);
  }

  /** Why this node's etcd has no leader. */
  async obstacle(): Promise<string> {
    return this.#explain(await this.#survey());
  }

  #survey(): Promise<Finding[]> {
    return Promise.all(this.#options.others.map((other) => other.ask('describe')));
  }

  async #learnFounding(): Promise<string | undefined> {
    const { nodeId, etcdVersion, folder, others, random, logger } = this.#options;
    const findings = await this.#survey();
    const descriptions = findings.flatMap(({ description }) => description ?? []);
    const known = descriptions.find(({ token }) => token !== '');
    const firstStart = { state: 'new' as const, members: this.#voterIds };
    if (known !== undefined) {
      const founding = foundingIn(known);
      await folder.join(founding, founding.founders.includes(folder.id) ? firstStart : undefined);
      return undefined;
    }
    const obstacles = findings.flatMap(({ description, obstacle }, at) =>
      description?.folderId === '' ? `${others[at]?.name}: it is starting` : (obstacle ?? []),
    );
    if (obstacles.length > 0) return `a new etcd needs all voters. ${obstacles.join('; ')}`;
    const versions = [etcdVersion, ...descriptions.map((each) => each.etcdVersion)];
    if (versions.some((one) => versions.some((other) => areTooFarApart(one, other))))
      return `the voters have etcd ${versions.join(', ')}, which do not work together: install the same version on all`;
    if (nodeId !== this.#voterIds[0]) return `voter ${this.#voterIds[0]} has not founded etcd yet; see its log`;
    const founders = [folder.id, ...descriptions.map(({ folderId }) => folderId)];
    await folder.join({ token: randomUuid(random), founders }, firstStart);
    logger.info(`the voters ${this.#voterIds.join(', ')} found their etcd`);
    return undefined;
  }

  /** Whether this node has data of another etcd cluster than the other voter. */
  #isForeign({ token }: Description): boolean {
    const { founding, hasData } = this.#options.folder;
    const tokens = [token, founding?.token];
    return hasData && token !== founding?.token && !tokens.includes('') && !tokens.includes(UNKNOWN_TOKEN);
  }

  #explain(findings: readonly Finding[]): string {
    const { folder, others } = this.#options;
    const states = findings.map(({ description, obstacle }, at) => {
      if (description === undefined) return obstacle;
      const state = description.hasLeader ? 'its etcd has a leader' : 'its etcd has no leader';
      const foreign = `it belongs to another etcd cluster than ${folder.path}; remove the folder that is wrong`;
      return `${others[at]?.name}: ${this.#isForeign(description) ? foreign : state}`;
    });
    const runsElsewhere = findings.some(({ description }) => description?.hasLeader === true);
    return runsElsewhere
      ? `etcd runs without this node. ${states.join('; ')}. ${LEFT_OUT}`
      : `etcd needs most of its members. ${states.join('; ')}. ${LOST_QUORUM}`;
  }
}
