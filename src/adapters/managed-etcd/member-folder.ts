import { join, resolve } from 'node:path';
import * as v from 'valibot';
import {
  makeDurableDirectory,
  randomUuid,
  replacingFile,
  runSteps,
  runStepsLater,
  type DiskSteps,
  type FileSystem,
  type Random,
} from '../../base/index.ts';
import { ManagedEtcdError } from './managed-etcd-error.ts';

/** Stands for the token of a folder whose file is damaged. */
export const UNKNOWN_TOKEN = 'unknown';

const Founding = v.object({ token: v.string(), founders: v.array(v.string()) });
const FirstStart = v.object({ state: v.picklist(['new', 'existing']), members: v.array(v.number()) });
const State = v.object({
  folderId: v.string(),
  nodeId: v.optional(v.number()),
  founding: v.optional(Founding),
  firstStart: v.optional(FirstStart),
  etcdVersion: v.optional(v.string()),
});
const StateText = v.pipe(v.string(), v.parseJson(), State);

/** The identity of an etcd cluster, and the ids of the folders that may start as its first members. */
export type Founding = v.InferOutput<typeof Founding>;
/** The permission to start etcd once without data. */
export type FirstStart = v.InferOutput<typeof FirstStart>;

/** A voter's folder for etcd: etcd's own data, and what the voter knows about the cluster. Its methods fail with FileError. */
export class MemberFolder {
  readonly path: string;
  readonly dataPath: string;
  readonly #fs: FileSystem;
  readonly #file: string;
  #state: v.InferOutput<typeof State>;

  /** Throws ManagedEtcdError for the folder of another voter: etcd would run as that member, and could get the original removed. */
  constructor(fs: FileSystem, path: string, nodeId: number, random: Random) {
    this.path = resolve(path);
    this.dataPath = join(this.path, 'data');
    this.#fs = fs;
    this.#file = join(this.path, 'member.json');
    const text = fs.info(this.#file) === undefined ? undefined : fs.readFile(this.#file).toString();
    const stored = v.safeParse(StateText, text);
    const folderId = randomUuid(random);
    // A folder that has lost only this file must not count as empty: it has belonged to a cluster.
    const wasUsed = text !== undefined || this.hasData;
    const founding = wasUsed ? { token: UNKNOWN_TOKEN, founders: [] } : undefined;
    const owner = stored.success ? stored.output.nodeId : undefined;
    this.#state = { ...(stored.success ? stored.output : { folderId, founding }), nodeId };
    if (owner !== undefined && owner !== nodeId) {
      if (this.founding !== undefined)
        throw new ManagedEtcdError(`${this.path} belongs to voter ${owner}: correct node.id, or empty that folder`);
      this.#state = { folderId, nodeId };
    }
    makeDurableDirectory(fs, this.path);
    if (owner !== nodeId) runSteps(this.#storing(this.#state));
  }

  get id(): string {
    return this.#state.folderId;
  }

  get founding(): Founding | undefined {
    return this.#state.founding;
  }

  /** etcd creates its log atomically. */
  get hasData(): boolean {
    return this.#fs.info(join(this.dataPath, 'member', 'wal')) !== undefined;
  }

  get firstStart(): FirstStart | undefined {
    return this.#state.firstStart;
  }

  /** The version of etcd that has last worked with the data; undefined if that is unknown. */
  get dataVersion(): string | undefined {
    return this.hasData ? this.#state.etcdVersion : undefined;
  }

  async noteVersion(etcdVersion: string): Promise<void> {
    if (etcdVersion !== this.#state.etcdVersion) await runStepsLater(this.#storing({ ...this.#state, etcdVersion }));
  }

  /** Without `firstStart`, the member needs an admission. With it, the data of an earlier membership is removed. */
  async join(founding: Founding, firstStart: FirstStart | undefined): Promise<void> {
    if (firstStart !== undefined) {
      await this.#fs.removeLater(this.dataPath);
      await this.#fs.syncDirectoryLater(this.path);
    }
    await runStepsLater(this.#storing({ ...this.#state, founding, firstStart, etcdVersion: undefined }));
  }

  /** Withdraws the permission once etcd has data: a member that loses its data has forgotten its votes, and needs a new identity. */
  async noteData(): Promise<void> {
    if (this.firstStart !== undefined && this.hasData)
      await runStepsLater(this.#storing({ ...this.#state, firstStart: undefined }));
  }

  *#storing(state: v.InferOutput<typeof State>): DiskSteps {
    yield* replacingFile(this.#fs, this.#file, `${JSON.stringify(state)}\n`);
    this.#state = state;
  }
}
