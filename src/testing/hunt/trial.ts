/** One run of the command, on a new cluster. */
import { silentLogger, sleep, systemClock } from '../../base/index.ts';
import { clientVariables } from '../../launch/index.ts';
import { LeaveGroup } from '../../wire/messages/index.ts';
import type { FaultRequest, Finding } from '../api/index.ts';
import { stableName } from '../faults/varying-names.ts';
import type { Archive } from '../findings/findings.ts';
import { Report } from '../findings/report.ts';
import type { Kit } from '../kit.ts';
import { untilMarkersAreWritten } from '../waits/ending-transactions.ts';
import { Bookkeeper } from './bookkeeper.ts';
import { differences, type Expected } from './comparing.ts';
import { Ledger, type Caller } from './ledger.ts';
import type { HuntOptions } from './options.ts';
import { Program } from './programs.ts';
import { describeEffect, isFailure, isOwnRule, OwnRules, type HuntRule } from './rules.ts';

const TICK_MS = 100;
/** How long nothing must happen before a run counts as over, ms. */
const QUIET = {
  /** With all records there, only a duplicate can follow. */
  complete: 700,
  calm: 3_000,
  /** The application has fetched and committed all its input. */
  committed: 5_000,
  /** A client may be in a backoff, or about to join its group again. */
  unsure: 20_000,
  /** Above the default timeouts of sessions and transactions. */
  stuck: 70_000,
} as const;
/** The longest wait for the first fetch of an application that may never fetch, ms. */
const FIRST_START_MS = 20_000;
const CLUSTER_CONFIG = {
  // On a busy machine, the short session of a test cluster would fence brokers.
  'broker.session.timeout.ms': 120_000,
  // With the default of 10 s, the transaction of a killed application could stay open for all of `QUIET.stuck`.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
} as const;

export interface Plan {
  readonly name: string;
  readonly rules: readonly HuntRule[];
  readonly turbulenceSeed?: number;
}

/** What the connections that outlive the command have done. They belong to `--app`. */
export interface Application {
  /** Stable names of topics. */
  readonly reads: ReadonlySet<string>;
  readonly writes: ReadonlySet<string>;
  readonly callers: readonly Caller[];
  /** Whether all records of `reads` are committed. */
  readonly hasCommitted: boolean;
  /** From its start to its first fetch; undefined if that did not come before the command. */
  readonly readyMs: number | undefined;
}

/** What the calm runs have shown. */
export interface Calm {
  readonly expected: Expected;
  readonly trial: Trial;
}

export interface Event {
  readonly atMs: number;
  readonly text: string;
  readonly rule?: HuntRule;
}

const now = (): number => systemClock.elapsed();

export class Trial {
  readonly plan: Plan;
  readonly ledger = new Ledger();
  readonly events: Event[] = [];
  /** `waiting`: the command still waited when the application had finished. `late`: the time of the hunt was over. */
  ending: 'ended' | 'waiting' | 'stuck' | 'late' | 'unreadable' | 'crashed' = 'ended';
  /** That of the command, unless the hunt has ended it. */
  exitCode: number | undefined;
  commandLines: readonly string[] = [];
  appLines: readonly string[] = [];
  findings: readonly Finding[] = [];
  application: Application = {
    reads: new Set(),
    writes: new Set(),
    callers: [],
    hasCommitted: false,
    readyMs: undefined,
  };
  startMs = now();
  durationMs = 0;
  readonly #options: HuntOptions;
  readonly #calm: Calm | undefined;
  readonly #untilMs: number;
  readonly #ownRules: OwnRules;
  readonly #ofTurbulence: HuntRule[] = [];
  #bookkeeper: Bookkeeper | undefined;
  #app: Program | undefined;
  #isKilled = false;
  /** The last start of a program. */
  #launchedMs = now();

  /** @param calm undefined for the calm runs themselves */
  constructor(options: HuntOptions, plan: Plan, calm: Calm | undefined, untilMs: number) {
    this.plan = plan;
    this.#options = options;
    this.#calm = calm;
    this.#untilMs = untilMs;
    this.#ownRules = new OwnRules(plan.rules, now, (rule, request) => this.#note(rule, request));
  }

  /** The rules that have changed a request, in the order in which a replay needs them. */
  get rules(): HuntRule[] {
    const used = new Set(this.events.map(({ rule }) => rule));
    const all = [...this.plan.rules.filter((rule) => used.has(rule)), ...this.#ofTurbulence.toReversed()];
    return [...new Map(all.map((rule) => [JSON.stringify(rule), rule])).values()];
  }

  async run(): Promise<this> {
    const { startCluster, config = [], contents: files = [], app, words } = this.#options;
    const { rules, turbulenceSeed: seed } = this.plan;
    const running = await startCluster(
      {
        config: { ...CLUSTER_CONFIG, ...Object.fromEntries(config) },
        files,
        schemaRegistry: true,
        logger: { ...silentLogger },
        ...(seed !== undefined && { turbulence: { seed } }),
      },
      rules.filter((rule) => !isOwnRule(rule)),
      {
        decide: this.#ownRules.decide,
        metadataOf: this.#ownRules.metadataOf,
        onChange: (rule, request, isOfTurbulence) => {
          if (isOfTurbulence) this.#ofTurbulence.push(rule);
          if (isOfTurbulence || rules.includes(rule)) this.#note(rule, request);
        },
        checkOf: ({ stored }) => (this.#bookkeeper = new Bookkeeper(this.ledger, stored)),
      },
    );
    const { kit } = running;
    const archive: Archive = { report: new Report(), sources: new Set(), hasSeenRequests: false };
    kit.traffic.findings.keepIn(archive);
    // The first look at the logs creates the bookkeeper.
    await kit.traffic.findings.observation.inspect();
    const variables = clientVariables(process.env, {
      bootstrapServers: running.brokers.map(({ addresses: [at] }) => `${at?.host}:${at?.port}`).join(),
      registryUrl: kit.nodes.schemaRegistryUrl,
      controlUrl: `http://127.0.0.1:${running.controlPort}`,
      controlToken: undefined,
      secureFolder: undefined,
    });
    const command = new Program(words, variables);
    this.#app = app === undefined ? undefined : new Program(['/bin/sh', '-c', app], variables);
    this.startMs = this.#launchedMs = now();
    try {
      const readyMs = await this.#startApplication(kit);
      this.#launchedMs = now();
      if (this.ending === 'ended') void command.run();
      while (this.ending === 'ended' && !this.#isOver(kit, command)) await sleep(systemClock, TICK_MS);
      this.exitCode = command.exitCode;
      this.durationMs = now() - this.startMs;
      this.application = { ...this.#observedApplication(), readyMs };
      kit.traffic.faults.end();
      await Promise.all([command.stop(), this.#app?.stop()]);
      await untilMarkersAreWritten(kit.nodes, kit.activity).catch(() => (this.ending = 'unreadable'));
      await kit.traffic.findings.end();
      if (this.#bookkeeper?.read(true) !== true) this.ending = 'unreadable';
      this.findings = archive.report.findings;
      this.commandLines = command.lastLines;
      this.appLines = this.#app?.lastLines ?? [];
      return this;
    } finally {
      await Promise.all([command.stop(), this.#app?.stop()]);
      await running.close();
    }
  }

  #note(rule: HuntRule, request: FaultRequest): void {
    this.events.push({ atMs: now(), rule, text: describeEffect(rule, request) });
    if (isFailure(rule)) this.ledger.unrestMs = now();
    if (rule.kill === undefined) return;
    this.#isKilled = true;
    this.#app?.kill();
  }

  /** Waits for its first fetch, because a consumer that begins at the end would miss the first records of the command. */
  async #startApplication(kit: Kit): Promise<number | undefined> {
    const app = this.#app;
    if (app === undefined) return undefined;
    void app.supervise((code) => this.#beforeRestart(kit, code));
    const known = this.#calm?.trial.application;
    const limitMs = known?.readyMs === undefined ? FIRST_START_MS : QUIET.stuck;
    const { callers, joining } = this.ledger;
    while (now() - this.startMs < limitMs && now() < this.#untilMs && this.ending === 'ended' && app.exitCode !== 0) {
      await sleep(systemClock, TICK_MS);
      if ([...callers.values()].some(({ api }) => api === 'Fetch')) {
        // Its other partitions follow.
        await sleep(systemClock, 3 * TICK_MS);
        return now() - this.startMs;
      }
      const mayFetch = known?.readyMs !== undefined || joining.size > 0 || !kit.traffic.recorder.hasRecorded;
      if (mayFetch) this.#launchedMs = now();
      else if (now() - Math.max(this.#launchedMs, this.ledger.unrestMs) > QUIET.calm) break;
    }
    return undefined;
  }

  /** Removes the members of the dead process at once. Their session timeouts would do the same, but tests do not wait that long. */
  async #beforeRestart({ nodes }: Kit, code: number): Promise<boolean> {
    if (this.#calm === undefined) this.ending = 'crashed';
    if (this.#calm === undefined) return false;
    for (const [key, { groupId, memberId, link }] of this.ledger.members) {
      if (!link.context.isClosed) continue;
      this.ledger.members.delete(key);
      // If this fails, the session of the member times out.
      await nodes.client
        .toCoordinator('group', groupId, LeaveGroup, { groupId, members: [{ memberId }] })
        .catch(() => {});
    }
    const text = this.#isKilled ? 'starts again' : `has exited with ${code}, and starts again`;
    this.events.push({ atMs: now(), text: `the application ${text}` });
    // An application that fails at each start makes no progress.
    if (this.#isKilled) this.#launchedMs = now();
    this.#isKilled = false;
    this.ledger.unrestMs = now();
    return true;
  }

  #isOver(kit: Kit, command: Program): boolean {
    this.#bookkeeper?.read(false);
    const hasEnded = command.exitCode !== undefined;
    if (hasEnded && (this.#app === undefined || this.#hasFinished())) return true;
    if (now() >= this.#untilMs) this.ending = 'late';
    else if (this.#calm !== undefined) {
      const { durationMs } = this.#calm.trial;
      const resumedMs = Math.max(this.#launchedMs, this.#ownRules.outageEndMs);
      const isOverdue = now() - resumedMs > 2 * durationMs + QUIET.committed;
      // The application gets a calm cluster to finish its work.
      if (isOverdue) kit.traffic.faults.turbulence?.stop();
      if (isOverdue && now() - Math.max(resumedMs, this.ledger.progressMs) > QUIET.stuck) this.ending = 'stuck';
      else if (isOverdue && this.#waitsForLostResults()) this.ending = 'waiting';
    }
    return false;
  }

  /** Whether the application has nothing left to do. */
  #hasFinished(): boolean {
    const { ledger } = this;
    const bookkeeper = this.#bookkeeper as Bookkeeper;
    const { outageEndMs } = this.#ownRules;
    const quietMs = now() - Math.max(ledger.progressMs, ledger.unrestMs, this.#launchedMs, outageEndMs);
    if (quietMs < QUIET.complete) return false;
    const isJoining = [...ledger.joining].some(({ link }) => !link.context.isClosed);
    if (this.#calm === undefined) {
      const { reads } = this.#observedApplication();
      const isIdle = reads.size > 0 && bookkeeper.isFetched(reads) && !isJoining && !bookkeeper.hasOpenTransaction;
      return quietMs > (isIdle || (reads.size === 0 && this.#app?.exitCode === 0) ? QUIET.calm : QUIET.unsure);
    }
    const { reads, hasCommitted } = this.#calm.trial.application;
    const isFetched = this.#app?.exitCode === 0 || (this.#app?.exitCode === undefined && bookkeeper.isFetched(reads));
    const isIdle = isFetched && !isJoining;
    if (differences(this.#calm.expected, ledger).every(({ lost }) => lost === 0))
      return isIdle || quietMs > QUIET.unsure;
    if (!isIdle || bookkeeper.hasOpenTransaction) return false;
    const isCommitted = bookkeeper.isCommitted(reads);
    // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
    if (hasCommitted && !isCommitted && ledger.jumps.length === 0) return false;
    const isSure = isCommitted && outageEndMs === -Infinity && ledger.aborted.length === 0;
    return quietMs > (isSure ? QUIET.committed : QUIET.unsure);
  }

  #waitsForLostResults(): boolean {
    if (this.#calm === undefined || this.#app === undefined || !this.#hasFinished()) return false;
    const { writes } = this.#calm.trial.application;
    const lacking = differences(this.#calm.expected, this.ledger).filter(({ lost }) => lost > 0);
    return lacking.length > 0 && lacking.every(({ topic }) => writes.has(topic.name));
  }

  #observedApplication(): Omit<Application, 'readyMs'> {
    const { positions, writers, callers } = this.ledger;
    const isOpen = ({ context }: Caller['link']): boolean => this.#app !== undefined && !context.isClosed;
    const read = [...positions.values()].filter(({ offsets }) => [...offsets.keys()].some(isOpen));
    const reads = new Set(read.map(({ topic }) => stableName(topic.name)));
    return {
      reads,
      hasCommitted: this.#bookkeeper?.isCommitted(reads) === true,
      writes: new Set([...writers].filter(([, links]) => [...links].some(isOpen)).map(([name]) => name)),
      callers: [...callers.values()].filter(({ link }) => isOpen(link)),
    };
  }
}
