/** The schema registry refuses connections while the application needs it for a schema that it does not know. */
import { milliseconds, systemClock } from '../../base/index.ts';
import { check, closedObject, text, whole } from '../../input/index.ts';
import { hasSchemaId, subjectPath, type RegistryClient } from '../../schemas/serde/index.ts';
import { registryOf } from '../../operations/target/index.ts';
import type { RelayedRequest } from '../service/relay.ts';
import { readInput, type Aim } from './aim.ts';
import { type Effect, type FaultKind, type FaultOf, type Stage } from './fault.ts';

/** The name of its relay. No variable has a space in its name. */
export const REGISTRY = 'the schema registry';
/** Longer than the three retries of Confluent's clients. */
const OUTAGE = '10 s';
const NOTE = 'A version that ottla hunt has registered.';

interface Rule {
  /** The duration of the outage. It begins at the first request of the application after the input or the new schema has begun. */
  readonly registryOutage: string;
  /** It waits for the request with this number. */
  readonly call?: number;
  readonly topic?: string;
  /** From the input record with this number in `topic` on, values have the id of a new version of their schema. */
  readonly newSchema?: number;
}

export type RegistryOutage = FaultOf<'registry', Rule>;

/** Registers a version that reads and writes the same bytes, and resolves to its id. */
async function newVersionOf(registry: RegistryClient, id: number): Promise<number> {
  const path = `/schemas/ids/${id}`;
  const { schema, schemaType, references } = await registry.request<{
    schema: string;
    schemaType?: string;
    references?: unknown;
  }>('GET', path);
  const [{ subject }] = await registry.request<[{ subject: string }]>('GET', `${path}/versions`);
  const noted = (json: unknown): string =>
    JSON.stringify({
      ...(typeof json === 'string' ? { type: json } : (json as object)),
      [schemaType === 'JSON' ? 'description' : 'doc']: NOTE,
    });
  const text = schemaType === 'PROTOBUF' ? `${schema}\nmessage OttlaHunt {}\n` : noted(JSON.parse(schema));
  const version = { schema: text, schemaType, references };
  return (await registry.request<{ id: number }>('POST', `${subjectPath(subject)}/versions`, version)).id;
}

function arm(rule: Rule, ms: number, { nodes, history, relays, tell }: Stage): Effect {
  const relay = relays.get(REGISTRY);
  const newIds = new Map<number, number>();
  let state: 'early' | 'due' | 'begun' = rule.newSchema === undefined ? 'due' : 'early';
  const note = (text: string): void => void history.events.push({ atMs: systemClock.elapsed(), text });
  relay?.intercept((number) => {
    if (state !== 'due' || number < (rule.call ?? 0)) return undefined;
    state = 'begun';
    tell(`${REGISTRY} drops a request of the application, and refuses connections for ${rule.registryOutage}`);
    void relay.fail('refuse', ms).then(() => note(`${REGISTRY} works again`));
    return undefined;
  });
  const withNewId = async (value: Buffer): Promise<Buffer> => {
    const id = value.readInt32BE(1);
    // If the registry refuses the version, the record keeps its id.
    const newId = newIds.get(id) ?? (await newVersionOf(registryOf(nodes), id).catch(() => id));
    if (newId !== id && !newIds.has(id)) note(`the input has the new schema id ${newId} in place of ${id} from now on`);
    newIds.set(id, newId);
    if (state === 'early') state = 'due';
    const changed = Buffer.from(value);
    changed.writeInt32BE(newId, 1);
    return changed;
  };
  return {
    outgoing: async (topic, number, planned) => {
      const last = planned.at(-1);
      const value = last?.record.value;
      if (topic !== rule.topic || number < (rule.newSchema ?? Infinity) || !value || !hasSchemaId(value))
        return planned;
      return planned.with(-1, { ...last, record: { ...last.record, value: await withNewId(value) } });
    },
    outageEndMs: () => relay?.outageEndMs ?? -Infinity,
    missed: () => (state === 'begun' ? undefined : `${REGISTRY} did not get the request that its outage waited for`),
  };
}

function outage(rule: Rule): RegistryOutage {
  const ms = milliseconds(rule.registryOutage);
  return {
    kind: 'registry',
    rule,
    server: REGISTRY,
    durationMs: ms,
    backoffMs: ms,
    arm: (stage) => arm(rule, ms, stage),
  };
}

const isLookup = ({ text: request }: RelayedRequest): boolean => request.startsWith('GET /schemas/');

/** At the first request of this sort that the calm run had during its work. */
function atFirst({ second }: Aim, fits: (request: RelayedRequest) => boolean): RegistryOutage[] {
  const call = (second.registry?.requests.findIndex(fits) ?? -1) + 1;
  return call === 0 ? [] : [outage({ registryOutage: OUTAGE, call })];
}

/** A deserializer also asks for subjects, before the serializer does. So the first round aims at a registration, and later ones at the other requests. */
function atSubject(aim: Aim): RegistryOutage[] {
  const sorts = [/^POST \/subjects\/[^/ ]+\/versions/, /^\w+ \/subjects\//, /^(?!GET \/schemas\/)/];
  const all = sorts.flatMap((sort) => atFirst(aim, ({ text: request }) => sort.test(request)));
  const distinct = [...new Map(all.map((each) => [each.rule.call, each])).values()];
  return distinct.filter((_, index) => index === aim.round % distinct.length);
}

/** A new version in the middle of the input reaches also a service that loads its schemas at its start. */
function atLookup(aim: Aim): RegistryOutage[] {
  const { registry } = aim.second;
  const inCalmRun = atFirst(aim, isLookup);
  const withSchema = readInput(aim).find(([, records]) => records.some(({ value }) => value && hasSchemaId(value)));
  const mayLookUp = inCalmRun.length > 0 ? aim.round % 2 === 0 : registry?.isUsed && registry.requests.length === 0;
  if (withSchema === undefined || !mayLookUp) return inCalmRun;
  const [topic, { length }] = withSchema;
  return [outage({ registryOutage: OUTAGE, topic, newSchema: Math.ceil(length / 3) })];
}

export const REGISTRY_OUTAGE: FaultKind<RegistryOutage> = {
  read(saved) {
    if (!('registryOutage' in saved)) return undefined;
    check(
      closedObject({}, { registryOutage: text, call: whole, topic: text, newSchema: whole }),
      saved,
      'an outage of the registry',
    );
    const rule = saved as Rule;
    if ((rule.topic === undefined) !== !rule.newSchema) throw new Error('newSchema needs a number from 1, and topic');
    return outage(rule);
  },
  scenarios: [
    {
      id: 'registry-lookup',
      name: 'an outage of the schema registry at a lookup',
      needs: 'an --app that looks up the schema of its input',
      plan: atLookup,
    },
    {
      id: 'registry-subject',
      name: 'an outage of the schema registry at a request for a subject',
      needs: 'an --app that registers or loads a subject during its work',
      plan: atSubject,
    },
  ],
};
