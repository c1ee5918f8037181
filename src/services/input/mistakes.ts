/** Checks values against the schemas of `schema.ts`. */
import * as v from 'valibot';
import { similarNames } from '../../base/index.ts';
import { isSimilar, typeOf } from './checks.ts';
import { formsOf, type Schema } from './schema.ts';

export type Path = readonly (string | number)[];

export interface Mistake {
  readonly path: Path;
  readonly text: string;
}

/** In the message of an issue, this stands for the path of the value. */
const PLACE = '\0';

const validators = new WeakMap<Schema, v.GenericSchema>();

/** @param name the start of each path in a message */
export function mistakesIn(schema: Schema, value: unknown, name = ''): Mistake[] {
  const { issues = [] } = v.safeParse(validatorOf(schema), value);
  return issues.map((issue) => {
    const path = (issue.path ?? []).map(({ key }) => key as string | number);
    const place = [name, ...(issue.type === 'raw_check' ? path.slice(0, -1) : path)].filter((step) => step !== '');
    return { path, text: issue.message.replace(PLACE, () => place.join('.')).replace(/^\./, '') };
  });
}

/** Throws an error with the first mistake. */
export function check(schema: Schema, value: unknown, name?: string): void {
  const [mistake] = mistakesIn(schema, value, name);
  if (mistake !== undefined) throw new Error(mistake.text);
}

function hasType({ type, format }: Schema, value: unknown): boolean {
  if (type === 'integer') return Number.isInteger(value);
  // JavaScript can give bytes where JSON has text.
  if (format === 'binary' && ArrayBuffer.isView(value)) return true;
  return type === 'number' ? Number.isFinite(value) : type === undefined || type === typeOf(value);
}

/** The type of a value chooses among alternatives, so that a message is about the form that was meant. */
function validatorOf(schema: Schema): v.GenericSchema {
  const known = validators.get(schema);
  if (known !== undefined) return known;
  const forms = formsOf(schema);
  const types = [...new Set(forms.map(({ type }) => type))].join(' or ');
  const wrongType = v.never(({ input }) => `${PLACE} must be of type ${types}, not ${typeOf(input)}`);
  const ofForms = forms.map(validatorOfForm);
  const validator = v.lazy((value) => ofForms[forms.findIndex((form) => hasType(form, value))] ?? wrongType);
  validators.set(schema, validator);
  return validator;
}

/** For a value that has the type of the schema. */
function validatorOfForm(schema: Schema): v.GenericSchema {
  const { type, items, minimum = -Infinity, maximum = Infinity, enum: values } = schema;
  if (type === 'object') return objectValidator(schema);
  if (items !== undefined) return v.array(validatorOf(items));
  if (values !== undefined)
    return v.custom((value) => values.includes(value), `${PLACE} must be ${values.join(' or ')}`);
  if (type !== 'integer' && type !== 'number') return v.unknown();
  const range = maximum === Infinity ? `at least ${minimum}` : `from ${minimum} to ${maximum}`;
  const message = ({ received }: v.GenericIssue): string => `${PLACE} is ${received}: it must be ${range}`;
  return v.pipe(v.number(), v.minValue(minimum, message), v.maxValue(maximum, message));
}

function objectValidator(schema: Schema): v.GenericSchema {
  const { properties = {}, required = [], additionalProperties, patternProperties = {}, noun } = schema;
  if (typeof additionalProperties === 'object') {
    // `v.record` would skip names such as `constructor`, which a topic can have.
    const asMap = v.transform(
      (input: object) => new Map(Object.entries(input).filter(([, each]) => each !== undefined)),
    );
    return v.pipe(v.any(), asMap, v.map(v.string(), validatorOf(additionalProperties)));
  }
  const entries = Object.entries(properties).map(([name, each]) => [name, v.optional(validatorOf(each))] as const);
  const patterns = Object.keys(patternProperties).map((pattern) => new RegExp(pattern));
  const isKnown = (name: string): boolean =>
    additionalProperties !== false || Object.hasOwn(properties, name) || patterns.some((each) => each.test(name));
  return v.pipe(
    v.looseObject(Object.fromEntries(entries)),
    v.rawCheck(({ dataset, addIssue }) => {
      const input = dataset.value as Record<string, unknown>;
      const report = (key: string, message: string): void =>
        addIssue({ message, path: [{ type: 'object', origin: 'key', input, key, value: input[key] }] });
      for (const name of Object.keys(input))
        if (!isKnown(name) && input[name] !== undefined)
          report(name, `${noun?.(input) ?? PLACE} has no ${name}${adviceOn(name, schema)}`);
      for (const name of required) if (input[name] === undefined) report(name, missing(name, noun?.(input)));
    }),
  );
}

const missing = (name: string, noun: string | undefined): string =>
  noun === undefined ? `${PLACE}.${name} is missing` : `${noun} needs ${name}`;

/** Two exchanged letters are too many edits for a short name, such as `prot` for `port`. */
const isReordered = (one: string, other: string): boolean =>
  Array.from(one).sort().join() === Array.from(other).sort().join();

function adviceOn(name: string, { properties = {}, adviceOn: own }: Schema): string {
  const names = Object.keys(properties);
  const similar = names.filter((each) => isSimilar(name.replace(/[_.-]/g, ''), each) || isReordered(name, each));
  const advice = own?.(name) ?? similarNames(name, similar, () => Infinity)[0];
  return advice === undefined ? `, only ${names.join(', ')}` : `: write ${advice}`;
}
