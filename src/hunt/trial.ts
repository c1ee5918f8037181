/** One run of the command, on a new cluster. */
import { silentLogger, sleep, systemClock } from '../base/index.ts';
import { clientVariables } from '../launch/index.ts';
import { LeaveGroup } from '../wire/messages/index.ts';
import { untilMarkersAreWritten, type FaultRequest, type Kit } from '../testing/index.ts';
import { Report, type Archive, type StoredRecords } from '../observing/index.ts';
import { Bookkeeper } from './bookkeeper.ts';
import { endingOf, isOverdue, QUIET, type Moment, type Standing } from './ending.ts';
import { prepareInput, sendInput, type Input } from './input.ts';
import { Ledger, RESULTS, type Application, type Caller } from './ledger.ts';
import type { HuntOptions } from './options.ts';
import { OutsideResults, runShell } from './outside-results.ts';
import { Program } from './programs.ts';
import { describeEffect, isFailure, isOwnRule, OwnRules, type HuntRule } from './rules.ts';
import type { Calm, Ending, Event, Plan, Run } from './run.ts';
import { Service } from './service.ts';
import { Withholding } from './withholding.ts';

const TICK_MS = 100;
/** The pause between two calls of `--results`. */
const POLL_MS = 1_000;
/** The longest wait for the first fetch of an application that may never fetch, ms. */
export const FIRST_START_MS = 20_000;
const CLUSTER_CONFIG = {
  // On a busy machine, the short session of a test cluster would fence brokers.
  'broker.session.timeout.ms': 120_000,
  // With the default of 10 s, the transaction of a killed application could stay open for all of `QUIET.stuck`.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
} as const;

const now = (): number => systemClock.elapsed();

/** What is known when the programs still run. */
type Watched = Pick<Run, 'startMs' | 'durationMs' | 'hasClient' | 'application'>;

export const runTrial = (...settings: ConstructorParameters<typeof Trial>): Promise<Run> =>
  new Trial(...settings).run();

export class Trial {
  readonly #plan: Plan;
  readonly #ledger = new Ledger();
  readonly #events: Event[] = [];
  /** Undefined while the run goes on. */
  #ending: Ending | undefined;
  #exitCode: number | undefined;
  #input: Input = [];
  #commandEndMs = Infinity;
  readonly #withholding: Withholding | undefined;
  readonly #options: HuntOptions;
  readonly #calm: Calm | undefined;
  readonly #untilMs: number;
  readonly #ownRules: OwnRules;
  readonly #ofTurbulence: HuntRule[] = [];
  #stored: StoredRecords | undefined;
  #bookkeeper: Bookkeeper | undefined;
  #app: Service | undefined;
  #command: Program | undefined;
  #results: OutsideResults | undefined;
  #isClosing = false;
  /** The last start of a program. */
  #launchedMs = now();

  /** @param calm undefined for the calm runs themselves */
  constructor(options: HuntOptions, plan: Plan, calm: Calm | undefined, untilMs: number) {
    this.#plan = plan;
    this.#withholding = plan.withheld && new Withholding(plan.withheld);
    this.#options = options;
    this.#calm = calm;
    this.#untilMs = untilMs;
    this.#ownRules = new OwnRules(plan.rules, now, (rule, request) => this.#note(rule, request));
  }

  /** What the run still waits for, if no client has come: a record of the command, or a request of the application. */
  get awaited(): 'record' | 'request' | undefined {
    const { stored, callers } = this.#ledger;
    if (this.#command !== undefined) return stored.length === 0 ? 'record' : undefined;
    return callers.size === 0 ? 'request' : undefined;
  }

  #usedRules(): HuntRule[] {
    const used = new Set(this.#events.map(({ rule }) => rule));
    const all = [...this.#plan.rules.filter((rule) => used.has(rule)), ...this.#ofTurbulence.toReversed()];
    return [...new Map(all.map((rule) => [JSON.stringify(rule), rule])).values()];
  }

  /** @param extraVariables for the programs of the user */
  async run(extraVariables?: NodeJS.ProcessEnv): Promise<Run> {
    const { app, input = [], results, reset } = this.#options;
    const running = await this.#startCluster();
    const { kit } = running;
    const archive: Archive = { report: new Report(), sources: new Set(), hasSeenRequests: false };
    kit.traffic.findings.keepIn(archive);
    const at = running.brokers[0]?.addresses[0];
    const variables = clientVariables(
      { ...process.env, ...extraVariables },
      {
        // Many programs put the variable into a list of one address.
        bootstrapServers: `${at?.host}:${at?.port}`,
        registryUrl: kit.nodes.schemaRegistryUrl,
        controlUrl: `http://127.0.0.1:${running.controlPort}`,
        controlToken: undefined,
        secureFolder: undefined,
      },
    );
    const stop = async (): Promise<void> => {
      this.#isClosing = true;
      await Promise.all([this.#command?.stop(), this.#app?.stop()]);
    };
    try {
      // The first look at the logs creates the bookkeeper.
      await kit.traffic.findings.observation.inspect();
      this.#input = await prepareInput(kit.nodes, input);
      if (reset !== undefined) await runShell('--reset', reset, variables);
      if (results !== undefined) this.#results = new OutsideResults(results, variables, this.#ledger);
      if (app !== undefined)
        this.#app = new Service(app, variables, {
          note: (text) => this.#events.push({ atMs: now(), text }),
          ended: (how) => this.#afterInstance(kit, how),
        });
      const watched = await this.#watch(kit, variables);
      kit.traffic.faults.end();
      await this.#results?.read();
      await stop();
      await untilMarkersAreWritten(kit.nodes, kit.activity).catch(() => (this.#ending = 'unreadable'));
      await kit.traffic.findings.end();
      if (this.#bookkeeper?.read(true) !== true) this.#ending = 'unreadable';
      if (app !== undefined) await this.#results?.readAfterStop();
      return {
        ...watched,
        plan: this.#plan,
        ending: this.#ending ?? 'ended',
        ledger: { ...this.#ledger },
        events: [...this.#events],
        rules: this.#usedRules(),
        exitCode: this.#exitCode,
        commandLines: Program.lastLinesOf(this.#command === undefined ? [] : [this.#command]),
        appLines: this.#app?.lastLines ?? [],
        findings: archive.report.findings,
        resultsFailure: this.#results?.failure?.message,
        input: this.#input,
        hasWithheld: this.#withholding?.hasWithheld === true,
        commandEndMs: this.#commandEndMs,
      };
    } finally {
      await stop();
      await running.close();
    }
  }

  #startCluster(): ReturnType<HuntOptions['startCluster']> {
    const { startCluster, config = [], contents: files = [], port = 0 } = this.#options;
    const { rules, turbulenceSeed: seed } = this.#plan;
    const withholding = this.#withholding;
    return startCluster(
      {
        config: { ...CLUSTER_CONFIG, ...Object.fromEntries(config) },
        files,
        port,
        schemaRegistry: true,
        logger: { ...silentLogger },
        ...(seed !== undefined && { turbulence: { seed } }),
      },
      rules.filter((rule) => !isOwnRule(rule)),
      {
        // A consumer whose next record is withheld would fetch without a pause.
        decide: (request) =>
          withholding?.hasWithheld === true
            ? request.api === 'Fetch' && { delay: TICK_MS }
            : this.#ownRules.decide(request),
        replyOf: (api, reply) => {
          if (api === 'Metadata') return this.#ownRules.metadataOf(reply);
          const stored = api === 'Fetch' || api === 'ShareFetch' ? this.#stored : undefined;
          return (stored && withholding?.change(reply, stored)) ?? reply;
        },
        onChange: (rule, request, isOfTurbulence) => {
          if (isOfTurbulence) this.#ofTurbulence.push(rule);
          if (isOfTurbulence || rules.includes(rule)) this.#note(rule, request);
        },
        checkOf: (context) => {
          this.#stored = context.stored;
          return (this.#bookkeeper = new Bookkeeper(this.#ledger, context));
        },
      },
    );
  }

  /** Starts the application, and then the command and the input. Resolves when the run is over. */
  async #watch(kit: Kit, variables: NodeJS.ProcessEnv): Promise<Watched> {
    const { words } = this.#options;
    const app = this.#app;
    const startMs = (this.#launchedMs = now());
    const readyMs = app && (await this.#startApplication(kit, app));
    const printedMs = (app?.latest.printedMs ?? now()) - startMs;
    if (this.#ending === undefined && this.#input.length > 0 && readyMs === undefined) this.#ending = 'deaf';
    this.#launchedMs = now();
    let failure: Error | undefined;
    if (this.#ending === undefined) {
      if (words.length > 0) this.#command = new Program(words, variables);
      // The input waits for a second instance, so that work remains when the first one leaves.
      const pace = () => (this.#isClosing ? 'end' : app?.deployment === 'starting' ? 'wait' : 'send');
      Promise.all([this.#command?.ended ?? 0, sendInput(kit.nodes, this.#input, pace)]).then(
        ([code]) => {
          if (this.#isClosing) return;
          this.#exitCode = code;
          this.#commandEndMs = this.#ledger.workMs = now();
        },
        (error: Error) => (failure = error),
      );
    }
    while (this.#ending === undefined) {
      const moment = this.#moment();
      this.#ending = endingOf(moment);
      if (this.#ending !== undefined) break;
      // The application gets a calm cluster to finish its work.
      if (isOverdue(moment)) kit.traffic.turbulence?.stop();
      await sleep(systemClock, TICK_MS);
      if (failure !== undefined) throw failure;
      // Not during the input, because a reader can lock a database such as SQLite for the service.
      const sinceMs = Math.max(this.#commandEndMs + QUIET.complete, (this.#results?.readMs ?? 0) + POLL_MS);
      if (now() > sinceMs) await this.#results?.read();
    }
    this.#isClosing = true;
    return {
      startMs,
      durationMs: now() - startMs,
      hasClient: kit.traffic.recorder.hasRecorded,
      application: { ...this.#observedApplication(), readyMs, printedMs, hasExited: app?.latest.exitCode === 0 },
    };
  }

  #note(rule: HuntRule, request: FaultRequest): void {
    const ledger = this.#ledger;
    this.#events.push({ atMs: now(), rule, text: describeEffect(rule, request) });
    if (isFailure(rule)) ledger.unrestMs = now();
    if (rule.kill !== undefined) {
      ledger.interruptions.push({ how: 'kill', atMs: now() });
      this.#app?.kill();
    }
    const terminates = (): void => void ledger.interruptions.push({ how: 'deployment', atMs: now() });
    if (rule.deploy === 'rolling') void this.#app?.deploy((next) => this.#hasJoined(next).finally(terminates));
    if (rule.deploy !== 'restart') return;
    terminates();
    void this.#app?.deploy();
  }

  /** Waits until a new member joins a group, and then for the rebalance. */
  async #hasJoined(next: Program): Promise<boolean> {
    const { joining } = this.#ledger;
    const known = new Set(this.#bookkeeper?.members());
    const hasNewMember = (): boolean => this.#bookkeeper?.members().some((member) => !known.has(member)) === true;
    const untilMs = now() + 2 * (this.#calm?.second.application.readyMs ?? 0) + QUIET.committed;
    const isRunning = (): boolean => next.exitCode === undefined && !this.#isClosing;
    const isRebalancing = (): boolean => joining.size > 0 && now() < untilMs + QUIET.unsure;
    while (isRunning() && (isRebalancing() || (!hasNewMember() && now() < untilMs))) await sleep(systemClock, TICK_MS);
    return isRunning() && hasNewMember();
  }

  /** Waits for its first fetch, because a consumer that begins at the end would miss the first records of the command. */
  async #startApplication(kit: Kit, app: Service): Promise<number | undefined> {
    const startMs = now();
    app.start();
    const mustFetch = this.#input.length > 0 || this.#calm?.second.application.readyMs !== undefined;
    const limitMs = mustFetch ? QUIET.stuck : (this.#calm?.startWaitMs ?? this.#plan.startWaitMs ?? FIRST_START_MS);
    const { callers, joining } = this.#ledger;
    const isOpen = (): boolean => this.#ending === undefined && (app.latest.exitCode !== 0 || this.#replacesEachExit);
    while (now() - startMs < limitMs && isOpen()) {
      await sleep(systemClock, TICK_MS);
      if ([...callers.values()].some(({ api }) => api === 'Fetch' || api === 'ShareFetch')) {
        // Its other partitions follow.
        await sleep(systemClock, 3 * TICK_MS);
        return now() - startMs;
      }
      if (now() >= this.#untilMs) this.#ending = 'late';
      if (mustFetch || joining.size > 0 || !kit.traffic.recorder.hasRecorded) this.#launchedMs = now();
      else if (now() - Math.max(this.#launchedMs, this.#ledger.unrestMs) > QUIET.calm) break;
    }
    return undefined;
  }

  /** Many services exit with 0 after an error. Only one that does so in a calm run has finished its work. */
  get #replacesEachExit(): boolean {
    return this.#calm?.second.application.hasExited === false;
  }

  /** Removes the members of the dead process at once. Their session timeouts would do the same, but tests do not wait that long. */
  async #afterInstance({ nodes }: Kit, how: 'killed' | 'stopped' | number): Promise<boolean> {
    const ledger = this.#ledger;
    if (how === 0 && !this.#replacesEachExit) return false;
    if (this.#calm === undefined) this.#ending = 'crashed';
    if (this.#calm === undefined) return false;
    if (typeof how === 'number') ledger.interruptions.push({ how: 'exit', atMs: now() });
    for (const { groupId, memberId, last } of this.#bookkeeper?.members() ?? []) {
      if (!last.link.context.isClosed) continue;
      // If this fails, the session of the member times out.
      await nodes.client
        .toCoordinator('group', groupId, LeaveGroup, { groupId, members: [{ memberId }] })
        .catch(() => {});
    }
    if (ledger.linesBeforeRestart.length === 0) {
      await this.#results?.read();
      ledger.linesBeforeRestart = ledger.lines;
    }
    const text = typeof how === 'number' ? `has exited with ${how}, and starts again` : 'starts again';
    if (this.#app?.latest.exitCode !== undefined) this.#events.push({ atMs: now(), text: `the application ${text}` });
    // An application that fails at each start makes no progress.
    if (typeof how !== 'number') this.#launchedMs = now();
    ledger.unrestMs = now();
    return true;
  }

  #moment(): Moment {
    const results = this.#results;
    const hasSent = this.#exitCode !== undefined;
    this.#bookkeeper?.read(false);
    return {
      nowMs: now(),
      untilMs: this.#untilMs,
      plan: this.#plan,
      calm: this.#calm,
      ledger: this.#ledger,
      hasSent,
      launchedMs: this.#launchedMs,
      outageEndMs: this.#ownRules.outageEndMs,
      isRulePending: this.#ownRules.isPending,
      hasUnreadResults: results !== undefined && hasSent && results.readMs < this.#commandEndMs,
      needsResults: results === undefined ? this.#command === undefined : results.failure === undefined,
      app: this.#app && this.#standingOf(this.#app),
    };
  }

  #standingOf(app: Service): Standing {
    const bookkeeper = this.#bookkeeper as Bookkeeper;
    const { reads, writes } = this.#calm?.second.application ?? this.#observedApplication();
    return {
      reads,
      writes,
      exitCode: app.latest.exitCode,
      isDeploying: app.deployment !== undefined,
      isJoining: [...this.#ledger.joining].some(({ link }) => !link.context.isClosed),
      hasFetched: bookkeeper.isFetched(reads),
      hasCommitted: bookkeeper.isCommitted(reads),
      hasOpenTransaction: bookkeeper.hasOpenTransaction,
    };
  }

  #observedApplication(): Pick<Application, 'reads' | 'writes' | 'callers' | 'hasCommitted'> {
    const { writers, callers } = this.#ledger;
    const isOwn = ({ context }: Caller['link']): boolean =>
      this.#app !== undefined && (this.#command === undefined || !context.isClosed);
    const fetched = this.#bookkeeper?.fetchedTopics(
      this.#command === undefined ? 'any connection' : 'open connections',
    );
    const reads = new Set(this.#app === undefined ? [] : fetched);
    const written = [...writers].filter(([, links]) => [...links].some(isOwn)).map(([name]) => name);
    return {
      reads,
      hasCommitted: this.#bookkeeper?.isCommitted(reads) === true,
      writes: new Set(this.#app !== undefined && this.#results !== undefined ? [...written, RESULTS] : written),
      callers: [...callers.values()].filter(({ link }) => isOwn(link)),
    };
  }
}
