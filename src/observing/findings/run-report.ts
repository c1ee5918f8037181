/** The findings of `ottla run`: those of all tests of its command, also from before a reset and from forks. */
import { dirname, resolve } from 'node:path';
import { diskFileSystem } from '../../base/index.ts';
import type { FindingFlags } from '../../launch/index.ts';
import type { Finding, FindingKind } from '../api/index.ts';
import { listFindings, summariseFindings } from './describing.ts';
import type { Archive, Findings } from './findings.ts';
import { findingsXml } from './junit.ts';
import { allowedKinds, withoutAllowed } from './kinds.ts';
import { Report } from './report.ts';

const EXIT_FINDINGS = 3;
const HOW_TO_SEE_ALL = 'To see each finding, add --all-findings. To accept a kind, add --allow-findings KIND.';

const NO_CLIENT: Finding = {
  kind: 'incomplete',
  severity: 'warning',
  message: 'Nothing was checked, because no client has connected.',
  fix: 'Use the address in KAFKA_BOOTSTRAP_SERVERS, or ask the brokers that the tests start themselves for their findings.',
  count: 1,
  client: null,
  evidence: { offsets: [], requests: [] },
};

/**
 * Throws FileError before the command has run if the report cannot be written. Returns the function that reports after the command,
 * and turns its exit code into that of the run.
 */
export function watchFindings(findings: Findings, flags: FindingFlags): (code: number) => Promise<number> {
  const allow = allowedKinds({ allow: (flags.allowFindings ?? []) as readonly FindingKind[] });
  const path = flags.findingsJunit && resolve(flags.findingsJunit);
  if (path) {
    diskFileSystem.makeDirectory(dirname(path));
    // The report of an earlier run must not stand for one that is killed.
    diskFileSystem.replaceFile(path, '');
    diskFileSystem.remove(path);
  }
  const archive: Archive = { report: new Report(), sources: new Set(), hasSeenRequests: false };
  findings.keepIn(archive);
  return async (code) => {
    for (const source of archive.sources) await source.end();
    if (!archive.hasSeenRequests && (path || flags.failOnFindings === true)) archive.report.merge(NO_CLIENT);
    const found = withoutAllowed(archive.report.findings, allow);
    const text = flags.allFindings === true ? listFindings(found) : summariseFindings(found, HOW_TO_SEE_ALL);
    if (found.length > 0) await new Promise((written) => process.stderr.write(`ottla: ${text}\n`, written));
    if (flags.findingKindsFile !== undefined)
      diskFileSystem.replaceFile(flags.findingKindsFile, [...new Set(found.map(({ kind }) => kind))].join(', '));
    if (path) diskFileSystem.replaceFile(path, findingsXml(archive.report.findings, allow));
    return code === 0 && found.length > 0 && flags.failOnFindings === true ? EXIT_FINDINGS : code;
  };
}
