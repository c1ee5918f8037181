/** Writes the findings of a test's own broker for the surrounding `ottla run`. It writes them early, because the process may be killed. */
import { PrivateFolder, systemClock, systemRandom, type Timer } from '../../base/index.ts';
import type { TestBrokerReport } from '../../launch/index.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { withoutAllowed } from './kinds.ts';
import type { Observation } from './observation.ts';
import { keyOf, type TestFinding } from './report.ts';
import { basename, dirname } from 'node:path';

const CHECK_MS = 250;
/** A test can be killed right after a response. Checking before every one would slow a long test. */
const CHECKED_RESPONSES = 200;

/** The kinds that a failed request or broker can cause. */
const OF_FAILURES: ReadonlySet<FindingKind> = new Set([
  'duplicate-write',
  'reordered-write',
  'lost-write',
  'skipped-records',
  'poll-interval-exceeded',
  'left-without-leaving',
  'open-transaction',
  'connection-churn',
]);

/** For brokers that no test stops. One listener serves all, because Node warns of more than ten. */
const unfinished = new Set<RunReporter>();
const finishAll = (): void => unfinished.forEach((reporter) => reporter.check('ended'));

/** Lasts from a start, clear or reset to the next one, and has one file. */
export class RunReporter {
  readonly #path: string;
  readonly #observation: Observation;
  readonly #allowed = new Set<FindingKind>();
  /** The test of each finding, by `keyOf`. */
  readonly #tests = new Map<string, string | undefined>();
  /** The ids of the clients that the test's own faults have hit; undefined stands for all. */
  readonly #provoked = new Set<string | undefined>();
  /** The findings of those clients from before the faults. */
  readonly #unprovoked: Finding[] = [];
  /** That of the last request. */
  #test: string | undefined;
  #firstRequestMs: number | undefined;
  #disturbed = 0;
  #responses = 0;
  /** Those of the last check. */
  #checked: readonly Finding[] = [];
  #timer: Timer | undefined;
  #hasEnded = false;

  constructor(folder: string, observation: Observation) {
    this.#path = `${folder}/${systemClock.now()}-${systemRandom.bytes(8).toString('hex')}.json`;
    this.#observation = observation;
    observation.onNewKind = () => this.#changed(true);
  }

  /** Call it before each request of a client. @param test undefined keeps the last name, and an empty one ends it */
  requested(test: string | undefined): void {
    if (this.#hasEnded) return;
    if (test !== undefined && test !== (this.#test ?? '')) {
      if (this.#timer !== undefined) this.check('checked');
      this.#test = test || undefined;
    }
    if (this.#firstRequestMs === undefined) {
      this.#firstRequestMs = systemClock.elapsed();
      if (unfinished.size === 0) process.on('exit', finishAll);
      unfinished.add(this);
    }
    if (this.#observation.hasHadFailureSince(this.#firstRequestMs)) this.provoked(undefined);
    this.#changed(false);
  }

  /** Call it before a response is sent. */
  answered(): void {
    if (this.#hasEnded || ++this.#responses > CHECKED_RESPONSES) return;
    const before = this.#checked.map(keyOf).join();
    this.#checked = this.#observation.findingsNow();
    if (this.#checked.map(keyOf).join() !== before) this.#changed(true);
  }

  /** The turbulence of the run has changed a request. */
  disturbed(): void {
    this.#disturbed++;
  }

  /** @param clientId the client that a fault of the test has hit, or undefined for all */
  provoked(clientId: string | undefined): void {
    if (this.#provoked.has(clientId)) return;
    const earlier = this.#observation.proven().filter((finding) => !this.#isProvoked(finding));
    this.#provoked.add(clientId);
    this.#unprovoked.push(...earlier.filter((finding) => this.#isProvoked(finding)));
  }

  allow(kinds: readonly FindingKind[]): void {
    for (const kind of kinds) this.#allowed.add(kind);
    if (kinds.length > 0) this.#changed(true);
  }

  check(state: 'checked' | 'ended'): void {
    this.#checked = this.#observation.findingsNow();
    this.#cancelCheck();
    this.#write(this.#observation.hasRegistry ? 'unchecked' : state, this.#checked);
  }

  end(findings: readonly Finding[]): void {
    this.#cancelCheck();
    if (this.#firstRequestMs !== undefined) this.#write('ended', findings);
    this.#hasEnded = true;
    if (unfinished.delete(this) && unfinished.size === 0) process.off('exit', finishAll);
  }

  #changed(isUrgent: boolean): void {
    if (this.#hasEnded || this.#firstRequestMs === undefined) return;
    if (isUrgent || this.#timer === undefined) {
      const known = new Map([...this.#checked, ...this.#observation.proven()].map((each) => [keyOf(each), each]));
      this.#write('unchecked', [...known.values()]);
    }
    this.#timer ??= systemClock.after(CHECK_MS, () => this.check('checked'));
  }

  #cancelCheck(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #isProvoked({ kind, client }: Finding): boolean {
    return OF_FAILURES.has(kind) && (this.#provoked.has(undefined) || this.#provoked.has(client?.id));
  }

  #write(state: TestBrokerReport['state'], all: readonly Finding[]): void {
    const shown = (findings: readonly Finding[]): TestFinding[] =>
      withoutAllowed(findings, [...this.#allowed]).map((finding) => {
        const key = keyOf(finding);
        if (!this.#tests.has(key)) this.#tests.set(key, this.#test);
        return { ...finding, test: this.#tests.get(key) };
      });
    const report: TestBrokerReport<TestFinding> = {
      pid: process.pid,
      state,
      test: this.#test,
      findings: shown([...this.#unprovoked, ...all.filter((finding) => !this.#isProvoked(finding))]),
      doubts: shown(this.#observation.doubts()),
      disturbed: this.#disturbed,
    };
    try {
      new PrivateFolder(dirname(this.#path)).write(basename(this.#path), JSON.stringify(report));
    } catch (error) {
      // A broker can outlive its run, which has then removed the folder.
      if (!Error.isError(error) || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}
