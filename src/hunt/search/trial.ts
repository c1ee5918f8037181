/** One run of the programs, on a new cluster. */
import { shortened, sleep, systemClock } from '../../base/index.ts';
import { stableName, untilMarkersAreWritten } from '../../test-kit/index.ts';
import { ActiveFaults } from '../faults/active-faults.ts';
import { REGISTRY } from '../faults/registry-outage.ts';
import { OpenHistory, RESULTS, type Application, type Caller } from '../history/history.ts';
import { areResultsDue, commitWaitMs, endingOf, isOverdue, type RunState, type AppState } from '../results/ending.ts';
import type { HuntOptions } from '../results/options.ts';
import type { Baseline, Ending, Plan, Run } from '../results/run.ts';
import { shortfallIn } from '../results/verdict.ts';
import { PARTITIONS } from '../service/input-order.ts';
import { prepareInput, type Input } from '../service/input.ts';
import { OutsideResults, runShell } from '../service/outside-results.ts';
import { QUIET, TICK_MS } from '../service/pauses.ts';
import type { Service } from '../service/service.ts';
import { Supervisor } from '../service/supervisor.ts';
import { openSite, type Site } from './site.ts';
import { Workload } from './workload.ts';

/** The pause between two calls of `--results`. */
const POLL_MS = 500;
/** From the first fetch of an application until it has fetched its other topics too. */
const OTHER_FETCHES_MS = 300;
/** Limit of the faults in the line about a late result. */
const MAX_NAMED_FAULTS = 3;
/** The longest wait for the first fetch of an application that may never fetch, ms. */
export const FIRST_START_MS = 20_000;

const now = (): number => systemClock.elapsed();

/** The facts that are known while the programs still run. */
type Watched = Pick<Run, 'startMs' | 'durationMs' | 'hasClient' | 'skipsPartition' | 'application'>;

export const runTrial = (...settings: ConstructorParameters<typeof Trial>): Promise<Run> =>
  new Trial(...settings).run();

export class Trial {
  /** Called once if the run has been idle for some seconds, and only waits for a commit. */
  onCommitWait: ((limitMs: number) => void) | undefined;
  /** Called once if a result differs after a fault, although a calm run would have all results by then. */
  onLateResult: ((text: string) => void) | undefined;
  readonly #options: HuntOptions;
  readonly #plan: Plan;
  readonly #baseline: Baseline | undefined;
  readonly #untilMs: () => number;
  readonly #history = new OpenHistory();
  readonly #faults: ActiveFaults;
  #app: Supervisor | undefined;
  #results: OutsideResults | undefined;
  #workload: Workload | undefined;
  /** When a group last had a connected member. */
  #memberMs = -Infinity;
  /** Undefined while the run goes on. */
  #ending: Ending | undefined;

  /** @param baseline undefined for the calm runs that it comes from */
  constructor(options: HuntOptions, plan: Plan, baseline: Baseline | undefined, untilMs: () => number) {
    this.#options = options;
    this.#plan = plan;
    this.#baseline = baseline;
    this.#untilMs = untilMs;
    this.#faults = new ActiveFaults(plan.faults, this.#history);
  }

  /** What the run still waits for, if no client has come: a record of the command, or a request of the application. */
  get awaited(): 'record' | 'request' | undefined {
    const { stored, callers } = this.#history;
    if (this.#workload?.command !== undefined) return stored.length === 0 ? 'record' : undefined;
    return callers.size === 0 ? 'request' : undefined;
  }

  readonly #isOver = (): boolean => this.#ending !== undefined;

  /** @param extraVariables for the programs of the user */
  async run(extraVariables?: NodeJS.ProcessEnv): Promise<Run> {
    const { app, input: files = [], results, reset, config } = this.#options;
    const history = this.#history;
    const faults = this.#faults;
    const site = await openSite(this.#options, this.#plan, faults, history, { ...process.env, ...extraVariables });
    const { kit, relays, variables } = site;
    const stop = (): Promise<unknown> => Promise.all([this.#workload?.command?.stop(), this.#app?.service.stop()]);
    try {
      const input = await prepareInput(
        kit.nodes,
        files,
        config?.get(PARTITIONS) === '1' ? 'as given' : (this.#plan.inputOrder ?? 'in turns'),
      );
      if (reset !== undefined) await runShell('--reset', reset, variables);
      if (results !== undefined) this.#results = new OutsideResults(results, variables, history);
      await this.#results?.readAtStart();
      if (app !== undefined) this.#app = this.#supervisorOf(app, site);
      faults.arm({ nodes: kit.nodes, history, input, app: this.#app, relays, isOver: this.#isOver });
      const watched = await this.#watch(site, input);
      kit.traffic.faults.end();
      await this.#results?.read();
      await stop();
      await untilMarkersAreWritten(kit.nodes, kit.activity).catch(() => (this.#ending = 'unreadable'));
      await kit.traffic.findings.end();
      const isRead = site.recorder.read(true);
      await site.decoder.settle();
      if (app !== undefined) await this.#results?.readAfterStop();
      const { command, exitCode, startMs = Infinity, endMs = Infinity } = this.#workload ?? {};
      return {
        ...watched,
        plan: this.#plan,
        ending: isRead && !site.decoder.hasFailed ? (this.#ending ?? 'ended') : 'unreadable',
        history: { ...history },
        faults: faults.used,
        faultEvents: [...faults.events],
        instances: this.#app?.service.instances ?? [],
        exitCode,
        command,
        findings: site.findings.findings,
        resultsFailure: this.#results?.failure?.message,
        input,
        compacted: new Set(
          site
            .stored()
            .compactedTopics()
            .map(({ name }) => stableName(name)),
        ),
        dependencies: [...relays].flatMap(([name, { relayed }]) => (name === REGISTRY ? [] : relayed)),
        registry: relays.get(REGISTRY)?.relayed,
        missed: faults.missed ?? this.#app?.missed,
        hasTampered: site.tampering?.hasTampered === true,
        commandStartMs: startMs,
        commandEndMs: endMs,
      };
    } finally {
      this.#ending ??= 'ended';
      await stop();
      await site.close();
    }
  }

  /** Starts the application, and then the command and the input. Resolves when the run is over. */
  async #watch(site: Site, input: Input): Promise<Watched> {
    const app = this.#app?.service;
    const topics = input.map(([topic]) => topic);
    const startMs = now();
    const readyMs = app && (await this.#startApplication(site, app, topics));
    const printedMs = (app?.latest.printedMs ?? now()) - startMs;
    if (input.length > 0 && readyMs === undefined) this.#ending ??= 'never fetched';
    if (!this.#isOver()) await this.#work(site, input);
    return {
      startMs,
      durationMs: now() - startMs,
      skipsPartition: site.recorder.hasUnfetchedPartition(topics),
      hasClient: site.kit.traffic.recorder.hasRecorded,
      application: { ...this.#observedApplication(site), readyMs, printedMs, hasExited: app?.latest.exitCode === 0 },
    };
  }

  async #work(site: Site, input: Input): Promise<void> {
    const surroundings = {
      site,
      history: this.#history,
      faults: this.#faults,
      plan: this.#plan,
      baseline: this.#baseline,
      isOver: this.#isOver,
    };
    if (this.#history.hasMembers) this.#memberMs = now();
    const workload = (this.#workload = new Workload(this.#options.words, input, surroundings));
    while (!this.#isOver()) {
      await sleep(systemClock, TICK_MS);
      if (workload.failure !== undefined) throw workload.failure;
      site.recorder.read(false);
      await site.decoder.settle();
      if (site.recorder.hasConnectedMember) this.#memberMs = now();
      const state = this.#state(site, workload);
      this.#ending ??= endingOf(state);
      this.#announceCommitWait(state);
      this.#announceLateResult(state);
      // The application gets a calm cluster to finish its work.
      if (isOverdue(state)) site.kit.traffic.turbulence?.stop();
      // Not during the work, because a reader can lock a database such as SQLite for the service.
      const idleMs = workload.endMs + (state.app?.hasCommitted === true ? 0 : QUIET.complete);
      if (!this.#isOver() && now() > Math.max(idleMs, (this.#results?.readMs ?? 0) + POLL_MS))
        await this.#results?.read();
    }
  }

  #announceCommitWait(state: RunState): void {
    const isIdle = state.hasSent && state.nowMs - this.#history.workMs > QUIET.timers;
    const limitMs = isIdle && this.onCommitWait ? commitWaitMs(state) : undefined;
    if (limitMs === undefined) return;
    this.onCommitWait?.(limitMs);
    this.onCommitWait = undefined;
  }

  #announceLateResult(state: RunState): void {
    const faults = this.#faults.events.filter(({ fault }) => !fault.isHarmless).map(({ text }) => text);
    if (!this.onLateResult || !this.#baseline || faults.length === 0 || this.#isOver() || !areResultsDue(state)) return;
    const shortfall = shortfallIn({ history: this.#history, faults: this.#faults.used }, this.#baseline);
    if (shortfall === undefined || this.#results?.failure !== undefined) return;
    const causes = `${faults.length === 1 ? 'this fault' : 'these faults'}: ${shortened(faults, MAX_NAMED_FAULTS).join('; ')}`;
    this.onLateResult(`so far ${shortfall}, after ${causes}. The hunt waits for late results`);
    this.onLateResult = undefined;
  }

  #supervisorOf(app: string, site: Site): Supervisor {
    const { application } = this.#baseline?.second ?? {};
    return new Supervisor({ app, kill: this.#options.kill }, site.appVariables, {
      nodes: site.kit.nodes,
      calm: application && {
        ...application,
        readyMs: application.readyMs ?? 0,
        pauseMs: this.#baseline?.pauseMs ?? 0,
      },
      history: this.#history,
      results: this.#results,
      members: () => site.recorder.members(),
      isOwn: ({ openedMs }) => this.#workload?.command === undefined || openedMs < this.#workload.startMs,
      isOver: this.#isOver,
      hasFetchedAll: () =>
        this.#workload?.exitCode !== undefined && site.recorder.isFetched(application?.reads ?? new Set()),
      end: (ending) => (this.#ending ??= ending),
    });
  }

  /** Waits for its first fetch, because a consumer that begins at the end would miss the first records of the command. */
  async #startApplication({ kit, recorder }: Site, app: Service, topics: string[]): Promise<number | undefined> {
    const startMs = now();
    app.start();
    const mustFetch = topics.length > 0 || this.#baseline?.second.application.readyMs !== undefined;
    const limitMs = mustFetch ? QUIET.stuck : (this.#baseline?.startWaitMs ?? this.#plan.startWaitMs ?? FIRST_START_MS);
    const { callers, joining } = this.#history;
    const isRunning = (): boolean => app.latest.exitCode !== 0 || this.#app?.replacesEachExit === true;
    for (let activeMs = startMs; now() - startMs < limitMs && !this.#isOver() && isRunning();) {
      await sleep(systemClock, TICK_MS);
      if ([...callers.values()].some(({ api }) => api === 'Fetch' || api === 'ShareFetch')) {
        const untilMs = now() + QUIET.calm;
        await sleep(systemClock, OTHER_FETCHES_MS);
        while (recorder.hasUnfetchedPartition(topics) && now() < untilMs) await sleep(systemClock, TICK_MS);
        return now() - startMs;
      }
      if (now() >= this.#untilMs()) this.#ending = 'out of time';
      if (mustFetch || joining.size > 0 || !kit.traffic.recorder.hasRecorded) activeMs = now();
      else if (now() - Math.max(activeMs, this.#history.busyMs) > QUIET.calm) break;
    }
    return undefined;
  }

  #state(site: Site, { exitCode, activeMs, endMs, command }: Workload): RunState {
    const results = this.#results;
    const hasSent = exitCode !== undefined;
    return {
      nowMs: now(),
      untilMs: this.#untilMs(),
      flags: this.#options,
      plan: this.#plan,
      baseline: this.#baseline,
      history: this.#history,
      hasSent,
      launchedMs: Math.max(activeMs, this.#app?.resumedMs ?? -Infinity),
      outageEndMs: this.#faults.outageEndMs,
      awaitsCommit: this.#faults.pending.some(({ aimsAtCommit }) => aimsAtCommit),
      hasUnreadResults: results !== undefined && hasSent && results.readMs < endMs,
      needsResults: results === undefined ? command === undefined : results.failure === undefined,
      app: this.#app && this.#appStateOf(site, this.#app.service),
    };
  }

  #appStateOf(site: Site, app: Service): AppState {
    const { recorder } = site;
    const { reads, writes } = this.#baseline?.second.application ?? this.#observedApplication(site);
    return {
      reads,
      writes,
      exitCode: app.latest.exitCode,
      isDeploying: app.deployment !== undefined,
      isJoining: [...this.#history.joining].some(({ link }) => !link.context.isClosed),
      memberMs: app.latest.exitCode === undefined && this.#memberMs > app.latest.startMs ? this.#memberMs : Infinity,
      canCommit: this.#options.input !== undefined && this.#history.hasMembers,
      hasFetched: recorder.isFetched(reads),
      hasCommitted: recorder.isCommitted(reads),
      hasOpenTransaction: recorder.hasOpenTransaction,
    };
  }

  #observedApplication({
    recorder,
  }: Site): Pick<Application, 'reads' | 'writes' | 'callers' | 'hasFetched' | 'hasCommitted'> {
    const { writers, callers } = this.#history;
    const hasApp = this.#app !== undefined;
    const hasCommand = this.#workload?.command !== undefined;
    const isOwn = ({ context }: Caller['link']): boolean => hasApp && (!hasCommand || !context.isClosed);
    const fetched = hasApp ? recorder.fetchedTopics(hasCommand ? 'open connections' : 'any connection') : [];
    // Kafka Streams reads a changelog only to restore a store, so it never fetches or commits all of it.
    const reads = new Set([...fetched].filter((name) => !name.endsWith('-changelog')));
    const written = [...writers].filter(([, links]) => [...links].some(isOwn)).map(([name]) => name);
    return {
      reads,
      hasFetched: recorder.isFetched(reads),
      hasCommitted: recorder.isCommitted(reads),
      writes: new Set(hasApp && this.#results !== undefined ? [...written, RESULTS] : written),
      callers: [...callers.values()].filter(({ link }) => isOwn(link)),
    };
  }
}
