import { isoTime } from '../../base/index.ts';
import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import type { Finding, FindingEvidence, FindingKind } from '../api/index.ts';
import type { Client, SeenRequest } from '../traffic/clients.ts';
import type { Fix } from './fixes.ts';

const MAX_FINDINGS_OF_KIND = 1_000;
const EVIDENCE_BYTES = 1_000;

/** A finding as a check reports it. */
export interface Observed extends Omit<Partial<FindingEvidence>, 'requests' | 'kind'> {
  readonly kind: Exclude<FindingKind, 'incomplete'>;
  readonly severity: Finding['severity'];
  readonly client: Client;
  readonly message: string;
  readonly fix: Fix;
  readonly requests: readonly SeenRequest[];
  readonly count?: number;
  /** The broker's time; by default that of the last request. */
  readonly atMs?: number;
}

/** `ottla run` adds the name of the test, if it is known. */
export type TestFinding = Finding & { readonly test?: string | undefined };

/** Findings that agree in these are counted as one. */
export function keyOf({ kind, severity, client, fix, message, evidence, test }: TestFinding): string {
  const { topic, group, transactionalId } = evidence;
  return JSON.stringify([kind, severity, client?.id ?? message, fix, topic, group, transactionalId, test]);
}

/** For two values of `Finding.at`. */
export const laterOf = (one: string | null, other: string | null): string | null =>
  (other ?? '') > (one ?? '') ? other : one;

/** Collects findings: the first ones of each kind, or with a budget the latest ones. */
export class Report {
  readonly #findings: Map<string, Finding> | RecentMap<Finding>;
  readonly #maxOfKind: number;
  readonly #counts = new Map<FindingKind, number>();
  readonly #onNewKind: (() => void) | undefined;

  constructor(onNewKind?: () => void, budget?: MemoryBudget) {
    this.#findings =
      budget?.map<Finding>(({ evidence, message }) => ({ ...evidence, bytes: EVIDENCE_BYTES + 2 * message.length })) ??
      new Map();
    this.#maxOfKind = budget === undefined ? MAX_FINDINGS_OF_KIND : Infinity;
    this.#onNewKind = onNewKind;
  }

  /** Errors first, and otherwise in the order in which they were found. */
  get findings(): Finding[] {
    const all = [...this.#findings.values()];
    return all.sort((one, other) => Number(other.severity === 'error') - Number(one.severity === 'error'));
  }

  add({ kind, severity, client, message, fix, requests, offsets = [], count = 1, atMs, ...about }: Observed): void {
    this.merge({
      kind,
      severity,
      message,
      fix: (client.library && fix[client.library]) ?? fix.other,
      count,
      at: isoTime(atMs ?? Math.max(0, ...requests.map((each) => each.atMs))),
      client: { id: client.id, library: client.software },
      evidence: {
        ...about,
        offsets,
        requests: requests.map(({ atMs, api, version, link }) => ({
          at: isoTime(atMs),
          api,
          version,
          nodeId: link.nodeId,
          connection: link.context.id,
        })),
      },
    });
  }

  /** Says that findings of this kind may be missing. */
  blind(kind: FindingKind, reason: string): void {
    this.merge({
      kind: 'incomplete',
      severity: 'warning',
      message: `Findings of the kind ${kind} may be missing, because ${reason}.`,
      fix: `Ask for findings earlier, call clear() or reset() between tests, or allow ${kind} or incomplete.`,
      count: 1,
      at: null,
      client: null,
      evidence: { kind, offsets: [], requests: [] },
    });
  }

  merge(finding: TestFinding): void {
    const { kind } = finding;
    const key = keyOf(finding);
    const known = this.#findings.get(key);
    if (known !== undefined)
      return void this.#findings.set(key, {
        ...known,
        count: known.count + finding.count,
        at: laterOf(known.at, finding.at),
      });
    // Each kind has its own room for `incomplete`, because allowing one kind must not hide the gaps of another.
    const room = finding.evidence.kind ?? kind;
    const kept = this.#counts.get(room) ?? 0;
    if (kept >= this.#maxOfKind && kind !== 'incomplete')
      return this.blind(kind, `only the first ${MAX_FINDINGS_OF_KIND} are kept`);
    if (kept >= 2 * this.#maxOfKind) return;
    this.#counts.set(room, kept + 1);
    this.#findings.set(key, finding);
    if (kept === 0) this.#onNewKind?.();
  }

  clear(): void {
    this.#findings.clear();
    this.#counts.clear();
  }
}
