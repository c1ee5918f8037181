/**
 * JSON in the messages of the group in which registries elect their leader (Confluent's SchemaRegistryIdentity and
 * SchemaRegistryProtocol).
 */
import type { HttpAddress } from '../../../adapters/http/index.ts';

/** The address of a registry, and whether the registry can become the leader. */
export interface Identity extends HttpAddress {
  readonly scheme: string;
  readonly canLead: boolean;
}

export const urlOf = ({ scheme, host, port }: Identity): string => `${scheme}://${host}:${port}`;

const VERSION = 1;
const DUPLICATE_URLS = 1;

const identityJson = ({ host, port, scheme, canLead }: Identity) => ({
  version: VERSION,
  host,
  port,
  master_eligibility: canLead,
  scheme,
  leader: false,
});

export const encodeIdentity = (identity: Identity): Buffer => Buffer.from(JSON.stringify(identityJson(identity)));

/** Undefined if the JSON is not an identity. */
function identityOf(json: unknown): Identity | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  const { host, port, scheme = 'http', master_eligibility: canLead } = json as Readonly<Record<string, unknown>>;
  if (typeof host !== 'string' || typeof port !== 'number' || typeof scheme !== 'string') return undefined;
  return { host, port, scheme, canLead: canLead === true };
}

/** The result of an election. */
export interface Election {
  /** Undefined if no registry of the group can lead. */
  readonly leader: Identity | undefined;
  readonly hasDuplicateUrls: boolean;
}

/** Elects the registry with the smallest URL. Returns the assignment, which is the same for all members. */
export function elect(members: readonly { readonly memberId: string; readonly metadata: Buffer }[]): Buffer {
  const known = members.flatMap(({ memberId, metadata }) => {
    const identity = identityOf(parse(metadata));
    return identity === undefined ? [] : [{ memberId, identity, url: urlOf(identity) }];
  });
  const [leader] = known.filter(({ identity }) => identity.canLead).sort((a, b) => (a.url < b.url ? -1 : 1));
  return Buffer.from(
    JSON.stringify({
      version: VERSION,
      error: new Set(known.map(({ url }) => url)).size < known.length ? DUPLICATE_URLS : 0,
      ...(leader && { master: leader.memberId, master_identity: identityJson(leader.identity) }),
    }),
  );
}

export function decodeElection(assignment: Buffer): Election {
  const json = parse(assignment);
  const { error, master_identity: leader } = (json ?? {}) as Readonly<Record<string, unknown>>;
  return { leader: identityOf(leader), hasDuplicateUrls: error === DUPLICATE_URLS };
}

function parse(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}
