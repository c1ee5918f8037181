/** What a runner gets and returns. */
import type { Logger, LoggerLevel } from '../../base/index.ts';
import type { Broker, Controller, Environment, NodeSettings } from '../../broker/index.ts';
import type { ConsoleTarget } from '../../front-ends/console/index.ts';
import type { HttpEndpoint, HttpSecurity } from '../../adapters/http/index.ts';
import type {
  ContentsTarget,
  ControlEndpoint,
  FindingFlags,
  InitialContents,
  ProxyEndpoint,
  ScriptResult,
  StartOptions,
} from '../../settings/index.ts';
import type { ComposeReport } from '../../containers/compose/index.ts';
import type { BrokerDiagnosis, Diagnosis } from './diagnosis.ts';
import type { Plan } from '../plan/plan.ts';
import type { SignIn } from '../plan/sign-in.ts';
import type { Stoppable, Stopping } from '../../process/index.ts';
import type { TestBrokerReport } from '../plan/test-brokers.ts';
import type { Contents } from '../../contents-format/index.ts';
import type { ReadContents } from '../plan/read-start.ts';

/** The process of the command. A runner calls `stopping.started` as soon as a signal must stop its nodes cleanly. */
export interface Host {
  readonly environment: Environment;
  /** For the messages of the command itself. */
  readonly logger: Logger;
  readonly stopping: Pick<Stopping, 'started' | 'closeFirst' | 'waitFor' | 'isRequested'> &
    Partial<Pick<Stopping, 'atEnd'>>;
  /** When the start began, by `systemClock.elapsed`. */
  readonly startedMs: number;
  readonly testKit: TestKit;
  /** Whether nodes outside the test kit collect findings. The test kit always does. */
  readonly collectsFindings?: boolean;
}

export type Running = RunningBrokers | RunningController;

/** A node without a broker. */
interface RunningController {
  /** Undefined for a voter without work. */
  readonly controllerPort: number | undefined;
  /** Whether it can neither lead nor take over now. Undefined without a store. */
  readonly hasProblem?: (() => boolean) | undefined;
}

/** Brokers to which clients can connect. */
export interface RunningBrokers extends Pick<Stoppable, 'close'> {
  readonly brokers: readonly Pick<Broker, 'addresses' | 'metricsPort'>[];
  readonly clusterId: string;
  /** Undefined for a cluster. */
  readonly single?: Broker | undefined;
  /** Sends a request to one of the brokers. */
  readonly request: Broker['request'];
  readonly registryPort: number | undefined;
  readonly controlPort?: number;
  /** That of an HTTP proxy which the runner has opened. */
  readonly proxyUrl?: string | undefined;
  /** The seed and what was done; undefined without turbulence. */
  readonly describeTurbulence?: () => string | undefined;
  /** The rules of `--faults` that have changed nothing. */
  readonly unusedFaults?: () => readonly string[];
  readonly hasHadClients?: () => boolean;
  /** The same, without Ottla's own commands that neither write nor read records. */
  readonly hasHadApplications?: () => boolean;
  readonly compose?: ComposeReport;
  readonly diagnosis?: Diagnosis | undefined;
  /** The other clusters of a compose file. */
  readonly further?: readonly RunningBrokers[];
  readonly consoleTarget: () => ConsoleTarget;
  readonly security: (endpoint: HttpEndpoint) => HttpSecurity | undefined | Promise<HttpSecurity | undefined>;
  readonly contentsTarget: () => ContentsTarget | Promise<ContentsTarget>;
  /** Only for brokers of the test kit: the last requests and the groups, by the names of their files. */
  readonly evidence?: () => Promise<Readonly<Record<string, string>>>;
  /** Only for brokers of the test kit. One report covers the further clusters too. */
  readonly watchFindings?: (flags: FindingFlags, further?: readonly RunningBrokers[]) => ReportFindings;
}

/** Prints the findings, with those of the tests' own brokers, and gives their kinds and the exit code of the run. */
export type ReportFindings = (
  commandCode: number,
  ofTests: readonly TestBrokerReport[],
) => Promise<{ readonly code: number; readonly kinds: readonly string[] }>;

/** The modules `test-kit`, `observing`, `contents` and `kafka-scripts`, which are not in lower layers. Each function loads its code on the first call. */
export interface TestKit {
  readonly readContents: ReadContents;
  /** Runs all nodes in this process, with these contents, to which a reset returns. */
  startControlled(
    plan: ControlledPlan,
    control: ControlEndpoint,
    contents: readonly Contents[],
  ): Promise<RunningBrokers>;
  diagnose(settings: NodeSettings): Promise<BrokerDiagnosis>;
  /** Rejects with ContentsError. */
  loadContents(target: ContentsTarget, contents: InitialContents, logger: Logger): Promise<void>;
  /** Runs a script of Apache Kafka against the target, whichever address its arguments have. */
  runScript(target: ContentsTarget, name: string, args: readonly string[], input?: Buffer): Promise<ScriptResult>;
  /** @param flags those with which `ottla apply` reaches the brokers */
  warnOfDifferences(
    target: ContentsTarget,
    contents: { readonly files: readonly string[]; readonly sources: InitialContents['sources'] },
    flags: readonly string[],
    logger: Logger,
  ): Promise<void>;
}

export interface ControlledPlan extends Plan {
  readonly logger: Logger;
  readonly logLevel?: LoggerLevel | undefined;
  /** The warnings about the settings, which are already in the log. */
  readonly notes?: readonly string[];
  /** Undefined for a broker in the test's own process. */
  readonly startedBy?: StartOptions['startedBy'] | 'command';
  readonly turbulenceSeed?: number | undefined;
  readonly proxy?: ProxyEndpoint | undefined;
  readonly faultsFile?: string | undefined;
  readonly countsFolder?: string | undefined;
  /** Serves while the brokers run. */
  readonly tokens?: SignIn['tokens'];
  /** Whether the records are a developer's, so that the control API must not delete them. */
  readonly isKept?: boolean;
  /**
   * Changes a cluster at its first start, before it gets its contents.
   * @param previousSize the number of its brokers before this start
   */
  readonly prepare?: (controller: Controller, previousSize: number) => Promise<void>;
  /** Adds to the contents to which a reset returns. */
  readonly addContents?: ((target: ContentsTarget) => Promise<void>) | undefined;
}
