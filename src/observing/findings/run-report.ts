/** The findings of `ottla run`: those of all tests of its command, also from before a reset, from forks and from the tests' own brokers. */
import { resolve } from 'node:path';
import { clearNamedFile, counted, SharedFolder, systemClock, writeNamedFile } from '../../base/index.ts';
import { clientReports, clientScreen } from '../../admin/index.ts';
import type { FindingFlags } from '../../settings/index.ts';
import type { ReportFindings, TestBrokerReport } from '../../launch/index.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { notAccepted, readBaseline, updateBaseline } from './baseline.ts';
import { listFindings, summariseFindings } from './describing.ts';
import type { Archive, Findings } from './findings.ts';
import { findingsXml } from './junit.ts';
import { allowedKinds, withoutAllowed } from './kinds.ts';
import { mistakesOf } from './mistakes.ts';
import { Report, type TestFinding } from './report.ts';

const EXIT_FINDINGS = 3;
const HOW_TO_SEE_ALL = 'To see each finding, add --all-findings. To accept a kind, add --allow-findings KIND.';

const NO_CLIENT: Finding = {
  kind: 'incomplete',
  severity: 'warning',
  message: 'Nothing was checked, because no client has connected.',
  fix: 'Connect the clients to the address in KAFKA_BOOTSTRAP_SERVERS, or to a test broker of Ottla.',
  count: 1,
  at: null,
  client: null,
  evidence: { offsets: [], requests: [] },
};

const UNCHECKED: Finding = {
  ...NO_CLIENT,
  message: 'The last requests to a test broker were not checked, because it was killed or has not stopped.',
  fix: 'Stop the broker at the end of its tests.',
};

/**
 * Throws before the command has run if the report cannot be written or the baseline cannot be read. Returns the function that reports after the command,
 * and turns its exit code into that of the run.
 */
export function watchFindings(ofClusters: readonly Findings[], flags: FindingFlags): ReportFindings {
  const allow = allowedKinds({ allow: (flags.allowFindings ?? []) as readonly FindingKind[] });
  const path = flags.findingsJunit && resolve(flags.findingsJunit);
  if (path) clearNamedFile(path);
  const { findingsBaseline: baselinePath, evidence } = flags;
  const baseline = baselinePath === undefined ? [] : readBaseline(baselinePath, flags.updateBaseline === true);
  const fails = flags.failOnFindings === true || baselinePath !== undefined;
  const doubts = new Report();
  const archive: Archive = { report: new Report(), doubts, sources: new Set(), hasSeenRequests: false };
  for (const findings of ofClusters) findings.keepIn(archive);
  return async (code, ofTests) => {
    for (const source of archive.sources) await source.end();
    for (const findings of code === 0 ? [] : ofClusters) {
      const screen = clientScreen(clientReports(findings.activity()), systemClock.now());
      if (screen !== '')
        process.stderr.write(`ottla: the command has failed. The broker has seen these clients:\n\n${screen}\n\n`);
    }
    for (const report of ofTests as readonly TestBrokerReport<TestFinding>[]) {
      for (const finding of report.findings) archive.report.merge(finding);
      for (const doubt of report.doubts) doubts.merge(doubt);
      if (report.state === 'unchecked') archive.report.merge({ ...UNCHECKED, test: report.test });
    }
    if (!archive.hasSeenRequests && ofTests.length === 0 && (path || fails)) archive.report.merge(NO_CLIENT);
    const all = withoutAllowed(archive.report.findings, allow);
    const updates = baselinePath !== undefined && flags.updateBaseline === true;
    const found = notAccepted(updates ? updateBaseline(baselinePath, baseline, all) : baseline, all);
    const print = async (head: string, shown: readonly Finding[]): Promise<void> => {
      const text =
        flags.allFindings === true ? listFindings(shown, Infinity) : summariseFindings(shown, HOW_TO_SEE_ALL);
      if (shown.length > 0) await new Promise((written) => process.stderr.write(`ottla: ${head}${text}\n`, written));
    };
    await print('unproven, and without effect on the exit code: ', withoutAllowed(doubts.findings, allow));
    await print(baselinePath === undefined ? '' : `not in ${baselinePath}: `, found);
    if (baselinePath !== undefined) {
      const open = new Set(found);
      const accepted = counted(mistakesOf(all.filter((each) => !open.has(each))).length, 'finding');
      const advice = found.some(({ client }) => client !== null)
        ? ' To accept the findings above too, run once with --update-baseline.'
        : '';
      process.stderr.write(
        `ottla: ${baselinePath} ${updates ? 'now ' : ''}accepts ${accepted} of this run.${advice}\n`,
      );
    }
    if (evidence !== undefined)
      new SharedFolder(evidence).write({ 'findings.txt': `${listFindings(archive.report.findings, Infinity)}\n` });
    if (path) writeNamedFile(path, findingsXml(found, allow));
    const kinds = [...new Set(found.map(({ kind }) => kind))];
    return { code: code === 0 && found.length > 0 && fails ? EXIT_FINDINGS : code, kinds };
  };
}
