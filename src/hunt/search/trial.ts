/** One run of the command, on a new cluster. */
import { messageOf, milliseconds, silentLogger, sleep, systemClock } from '../../base/index.ts';
import { clientVariables } from '../../launch/index.ts';
import type { Input as Message } from '../../wire/index.ts';
import type { Fetch } from '../../wire/messages/index.ts';
import { stableName, untilMarkersAreWritten, type Kit } from '../../testing/index.ts';
import { Report, type Archive, type StoredRecords } from '../../observing/index.ts';
import { Bookkeeper } from '../history/recorder.ts';
import { variableOf } from '../service/dependencies.ts';
import { endingOf, isOverdue, QUIET, TICK_MS, type Moment, type Standing } from '../results/ending.ts';
import { BAD_VALUE, leadFor, prepareInput, sendInput, warnOnce, type Input, type Pace } from '../service/input.ts';
import { Ledger, RESULTS, type Application, type Caller } from '../history/history.ts';
import type { HuntOptions } from '../results/options.ts';
import { OutsideResults, runShell } from '../service/outside-results.ts';
import { Program } from '../service/program.ts';
import { Relay } from '../service/relay.ts';
import {
  aimsAtCommit,
  describeEffect,
  describeFailure,
  isFailure,
  isOwnRule,
  OwnRules,
  type HuntRule,
} from '../faults/rules.ts';
import type { Calm, Ending, Event, Plan, Run } from '../results/run.ts';
import type { Service } from '../service/service.ts';
import { Supervisor } from './supervisor.ts';
import { Withholding } from '../faults/withholding.ts';

/** The pause between two calls of `--results`. */
const POLL_MS = 1_000;
/** The longest wait for the first fetch of an application that may never fetch, ms. */
export const FIRST_START_MS = 20_000;
/** Most clients commit every 5 s, so a commit comes before this. */
const RESTART_IN_OUTAGE_MS = 6_000;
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
  #commandStartMs = Infinity;
  #commandEndMs = Infinity;
  readonly #withholding: Withholding | undefined;
  readonly #options: HuntOptions;
  readonly #calm: Calm | undefined;
  readonly #untilMs: number;
  readonly #ownRules: OwnRules;
  readonly #ofTurbulence: HuntRule[] = [];
  #stored: StoredRecords | undefined;
  #bookkeeper: Bookkeeper | undefined;
  readonly #relays: Relay[] = [];
  #isFreezeDue = false;
  #thawed: Promise<void> | undefined;
  #app: Supervisor | undefined;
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
    this.#ownRules = new OwnRules(plan.rules, now, (rule, request) => this.#note(rule, describeEffect(rule, request)));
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
      await Promise.all([this.#command?.stop(), this.#app?.service.stop()]);
    };
    try {
      // The first look at the logs creates the bookkeeper.
      await kit.traffic.findings.observation.inspect();
      this.#input = await prepareInput(kit.nodes, input);
      if (reset !== undefined) await runShell('--reset', reset, variables);
      if (results !== undefined) this.#results = new OutsideResults(results, variables, this.#ledger);
      await this.#results?.readAtStart();
      const relayed = await this.#openRelays();
      if (app !== undefined) this.#app = this.#supervisorOf(app, kit, { ...variables, ...relayed });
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
        appLines: this.#app?.service.lastLines ?? [],
        findings: archive.report.findings,
        resultsFailure: this.#results?.failure?.message,
        input: this.#input,
        compacted: new Set(this.#stored?.compactedTopics().map(({ name }) => stableName(name))),
        dependencies: this.#relays.map(({ relayed }) => relayed),
        missed: this.#isFreezeDue ? 'the application got no further records' : this.#app?.missed,
        commandStartMs: this.#commandStartMs,
        hasWithheld: this.#withholding?.hasWithheld === true,
        commandEndMs: this.#commandEndMs,
      };
    } finally {
      await stop();
      for (const relay of this.#relays) relay.close();
      await running.close();
    }
  }

  #startCluster(): ReturnType<HuntOptions['startCluster']> {
    const { startCluster, config = [], contents: files = [], port = 0, schemaRegistryPort = 0 } = this.#options;
    const { rules, turbulenceSeed: seed } = this.#plan;
    const withholding = this.#withholding;
    return startCluster(
      {
        config: { ...CLUSTER_CONFIG, ...Object.fromEntries(config) },
        schemaRegistryPort,
        files,
        port,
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
          if (api === 'Fetch') this.#freezeIfDue(reply);
          const stored = api === 'Fetch' || api === 'ShareFetch' ? this.#stored : undefined;
          return (stored && withholding?.change(reply, stored)) ?? reply;
        },
        onContentsWarning: warnOnce,
        onChange: (rule, request, isOfTurbulence) => {
          if (isOfTurbulence) this.#ofTurbulence.push(rule);
          if (isOfTurbulence || rules.includes(rule)) this.#note(rule, describeEffect(rule, request));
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
    const app = this.#app?.service;
    const startMs = (this.#launchedMs = now());
    const readyMs = app && (await this.#startApplication(kit, app));
    const printedMs = (app?.latest.printedMs ?? now()) - startMs;
    if (this.#ending === undefined && this.#input.length > 0 && readyMs === undefined) this.#ending = 'deaf';
    this.#commandStartMs = this.#launchedMs = now();
    let failure: Error | undefined;
    if (this.#ending === undefined) {
      if (words.length > 0) this.#command = new Program(words, variables);
      for (const relay of this.#relays) relay.beginCounting();
      Promise.all([this.#command?.ended ?? 0, sendInput(kit.nodes, this.#input, this.#pace())]).then(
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

  #note(rule: HuntRule, text: string): void {
    this.#events.push({ atMs: now(), rule, text });
    if (isFailure(rule)) this.#ledger.unrestMs = now();
    if (rule.kill !== undefined) this.#app?.kill();
    if (rule.deploy !== undefined) this.#app?.deploy(rule.deploy);
    if (rule.freeze && rule.api === 'Fetch') this.#isFreezeDue = true;
    else if (rule.freeze) this.#thawed = this.#app?.freeze();
    if (rule.restart === undefined) return;
    systemClock.after(Math.min(RESTART_IN_OUTAGE_MS, 0.75 * milliseconds(rule.for ?? 0)), () => {
      if (this.#isClosing) return;
      this.#events.push({ atMs: now(), rule, text: `the application gets ${rule.restart}` });
      if (rule.restart === 'SIGKILL') this.#app?.kill();
      else this.#app?.deploy('restart');
    });
  }

  /** Freezes the application just before a response reaches it, so that it holds records when it wakes up. */
  #freezeIfDue(reply: unknown): void {
    const hasRecords = ({ responses = [] }: Message<typeof Fetch.response>): boolean =>
      responses.some(({ partitions = [] }) => partitions.some(({ records }) => (records?.length ?? 0) > 0));
    if (!this.#isFreezeDue || !hasRecords(reply as Message<typeof Fetch.response>)) return;
    this.#isFreezeDue = false;
    void this.#app?.freeze();
  }

  /** Resolves to the variables that lead the application to the relays. */
  async #openRelays(): Promise<NodeJS.ProcessEnv> {
    const variables: NodeJS.ProcessEnv = {};
    for (const dependency of this.#options.dependencies) {
      const relay = new Relay(dependency, this.#plan.rules, systemClock, {
        note: (text) => this.#events.push({ atMs: now(), text, isOfRelay: true }),
        onBegun: (rule) => this.#note(rule, describeFailure(rule)),
        thawed: () => this.#thawed,
      });
      this.#relays.push(relay);
      const port = await relay.open().catch((cause) => {
        throw new Error(`the relay of --dependency ${dependency.name} cannot listen: ${messageOf(cause)}`, { cause });
      });
      Object.assign(variables, variableOf(dependency, port));
    }
    return variables;
  }

  #supervisorOf(app: string, { nodes }: Kit, variables: NodeJS.ProcessEnv): Supervisor {
    const calm = this.#calm;
    return new Supervisor({ app, kill: this.#options.kill }, variables, {
      nodes,
      calm,
      ledger: this.#ledger,
      results: this.#results,
      members: () => this.#bookkeeper?.members() ?? [],
      note: (text) => this.#events.push({ atMs: now(), text }),
      isOwn: ({ openedMs }) => this.#command === undefined || openedMs < this.#commandStartMs,
      isOver: () => this.#isClosing,
      hasFetchedAll: () =>
        this.#exitCode !== undefined &&
        this.#bookkeeper?.isFetched(calm?.second.application.reads ?? new Set()) === true,
      end: (ending) => (this.#ending ??= ending),
    });
  }

  /** The input waits for a late commit, a second instance and the end of a dependency's outage, so that work remains after them. */
  #pace(): Pace {
    const { rules, pacedFor = rules } = this.#plan;
    const isPaced = pacedFor.some(aimsAtCommit);
    const commitMs = isPaced ? (this.#calm?.commitMs ?? 0) : 0;
    const awaitsCommit = (): boolean =>
      isPaced && this.#ownRules.isPending && now() < this.#commandStartMs + commitMs + QUIET.committed;
    return {
      leadMs: leadFor(this.#input, commitMs),
      next: (isLast) => {
        if (this.#isClosing) return 'end';
        this.#launchedMs = now();
        const holdsLast = (): boolean => awaitsCommit() || this.#relays.some(({ outageEndMs }) => now() < outageEndMs);
        return this.#app?.service.deployment === 'starting' || (isLast && holdsLast()) ? 'wait' : 'send';
      },
      rules,
      onBadRecord: (rule, place) => this.#note(rule, `a record with the value ${BAD_VALUE} is written to ${place}`),
    };
  }

  /** Waits for its first fetch, because a consumer that begins at the end would miss the first records of the command. */
  async #startApplication(kit: Kit, app: Service): Promise<number | undefined> {
    const startMs = now();
    app.start();
    const mustFetch = this.#input.length > 0 || this.#calm?.second.application.readyMs !== undefined;
    const limitMs = mustFetch ? QUIET.stuck : (this.#calm?.startWaitMs ?? this.#plan.startWaitMs ?? FIRST_START_MS);
    const { callers, joining } = this.#ledger;
    const isOpen = (): boolean =>
      this.#ending === undefined && (app.latest.exitCode !== 0 || this.#app?.replacesEachExit === true);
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

  #moment(): Moment {
    const results = this.#results;
    const hasSent = this.#exitCode !== undefined;
    this.#bookkeeper?.read(false);
    return {
      nowMs: now(),
      untilMs: this.#untilMs,
      flags: this.#options,
      plan: this.#plan,
      calm: this.#calm,
      ledger: this.#ledger,
      hasSent,
      launchedMs: Math.max(this.#launchedMs, this.#app?.resumedMs ?? -Infinity),
      outageEndMs: Math.max(...[this.#ownRules, ...this.#relays].map(({ outageEndMs }) => outageEndMs)),
      isRulePending: this.#ownRules.isPending,
      hasUnreadResults: results !== undefined && hasSent && results.readMs < this.#commandEndMs,
      needsResults: results === undefined ? this.#command === undefined : results.failure === undefined,
      app: this.#app && this.#standingOf(this.#app.service),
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
      canCommit: this.#input.length > 0 && this.#ledger.hasMembers,
      hasFetched: bookkeeper.isFetched(reads),
      hasCommitted: bookkeeper.isCommitted(reads),
      hasOpenTransaction: bookkeeper.hasOpenTransaction,
    };
  }

  #observedApplication(): Pick<Application, 'reads' | 'writes' | 'callers' | 'hasFetched' | 'hasCommitted'> {
    const { writers, callers } = this.#ledger;
    const isOwn = ({ context }: Caller['link']): boolean =>
      this.#app !== undefined && (this.#command === undefined || !context.isClosed);
    const fetched = this.#bookkeeper?.fetchedTopics(
      this.#command === undefined ? 'any connection' : 'open connections',
    );
    // Kafka Streams reads a changelog only to restore a store, so it never fetches or commits all of it.
    const reads = new Set(
      this.#app === undefined ? [] : [...(fetched ?? [])].filter((name) => !name.endsWith('-changelog')),
    );
    const written = [...writers].filter(([, links]) => [...links].some(isOwn)).map(([name]) => name);
    return {
      reads,
      hasFetched: this.#bookkeeper?.isFetched(reads) === true,
      hasCommitted: this.#bookkeeper?.isCommitted(reads) === true,
      writes: new Set(this.#app !== undefined && this.#results !== undefined ? [...written, RESULTS] : written),
      callers: [...callers.values()].filter(({ link }) => isOwn(link)),
    };
  }
}
