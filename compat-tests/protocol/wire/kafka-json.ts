/** Converts messages to the format of Kafka's JSON converters, and compares them. */
import type { FieldPlan, StructPlan } from '../../../src/wire/plan.ts';

type Values = Readonly<Record<string, unknown>>;

/** Keeps a number as text, because JSON.stringify would round int64 values and write 1.0 as 1. `toKafkaJson` removes the quotes. */
const numberText = (text: string): { $number: string } => ({ $number: text });

export function toKafkaJson(plan: StructPlan, value: Values): string {
  return JSON.stringify(structOf(plan, value)).replaceAll(/\{"\$number":"([^"]+)"\}/g, '$1');
}

function structOf(plan: StructPlan, value: Values): Values {
  const fields = [...plan.wire, ...plan.tagged];
  return Object.fromEntries(fields.map((field) => [field.name, valueOf(field, value[field.name])]));
}

function valueOf(field: FieldPlan, value: unknown): unknown {
  if (value === null) return null;
  switch (field.kind) {
    case 'array':
      return (value as unknown[]).map((item) => valueOf(field.element as FieldPlan, item));
    case 'struct':
      return structOf(field.struct as StructPlan, value as Values);
    case 'records':
    case 'bytes':
      return (value as Buffer).toString('base64');
    case 'int64':
      return (value as number) >= 2 ** 63 ? numberText('9223372036854775807') : value;
    case 'bigint64':
      return numberText((value as bigint).toString());
    case 'float64':
      return Number.isInteger(value) ? numberText((value as number).toFixed(1)) : value;
    default:
      return value;
  }
}

/**
 * Returns the first difference between Ottla's value and Kafka's JSON, or undefined if they are equal. Kafka omits tagged fields with default
 * values.
 */
export function difference(plan: StructPlan, ottla: Values, kafka: Values, path = plan.path): string | undefined {
  for (const field of [...plan.wire, ...plan.tagged]) {
    const fieldPath = `${path}.${field.name}`;
    const size = kafka[`${field.name}SizeInBytes`];
    if (field.kind === 'records' && size !== undefined) {
      if (size !== (ottla[field.name] as Buffer).length) return `${fieldPath}: Kafka has ${JSON.stringify(size)} bytes`;
    } else if (field.name in kafka) {
      const found = differenceOf(field, ottla[field.name], kafka[field.name], fieldPath);
      if (found !== undefined) return found;
    } else if (field.tag === undefined) {
      return `${fieldPath} is missing`;
    }
  }
  return undefined;
}

function differenceOf(field: FieldPlan, ottla: unknown, kafka: unknown, path: string): string | undefined {
  if (ottla === null || kafka === null) return ottla === kafka ? undefined : `${path}: only one is null`;
  switch (field.kind) {
    case 'array': {
      const [ottlaItems, kafkaItems] = [ottla as unknown[], kafka as unknown[]];
      if (ottlaItems.length !== kafkaItems.length)
        return `${path}: ${ottlaItems.length} elements, Kafka has ${kafkaItems.length}`;
      for (const [i, item] of ottlaItems.entries()) {
        const found = differenceOf(field.element as FieldPlan, item, kafkaItems[i], `${path}[${i}]`);
        if (found !== undefined) return found;
      }
      return undefined;
    }
    case 'struct':
      return difference(field.struct as StructPlan, ottla as Values, kafka as Values, path);
    case 'records':
    case 'bytes':
      return (ottla as Buffer).toString('base64') === kafka ? undefined : `${path}: the bytes differ`;
    case 'bigint64':
      // JSON.parse has rounded Kafka's value to a number.
      return Number(ottla) === kafka
        ? undefined
        : `${path}: ${(ottla as bigint).toString()}, Kafka has ${JSON.stringify(kafka)}`;
    default:
      return ottla === kafka ? undefined : `${path}: ${JSON.stringify(ottla)}, Kafka has ${JSON.stringify(kafka)}`;
  }
}
