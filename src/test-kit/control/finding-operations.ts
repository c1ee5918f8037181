import * as v from 'valibot';
import { describeFindings, FINDING_KINDS } from '../../observing/index.ts';
import { operation, type Operations } from './operation.ts';
import { about, integer, listOf, named, object, orNull, text, whole } from '../../input/index.ts';

const kind = named('FindingKind', v.picklist(FINDING_KINDS));

const evidence = object(
  {
    offsets: listOf(object({ partition: whole, offset: whole })),
    requests: listOf(object({ at: text, api: text, version: integer, nodeId: whole, connection: whole })),
  },
  { topic: text, group: text, transactionalId: text, kind },
);

const finding = named(
  'Finding',
  object({
    kind,
    severity: v.picklist(['error', 'warning']),
    message: text,
    fix: text,
    count: whole,
    at: orNull(text),
    client: orNull(object({ id: text, library: text })),
    evidence,
  }),
);

export const findingOperations: Operations = {
  findings: operation({
    does: 'Returns what clients have done that would hurt in production',
    takes: { allow: about('Leaves out these kinds', listOf(kind)) },
    gives: { findings: listOf(finding), text: about('The findings for the output of a failed test', text) },
    run: async (broker, { allow = [] }) => {
      const findings = await broker.findings({ allow });
      return { findings, text: describeFindings(findings) };
    },
  }),
};
