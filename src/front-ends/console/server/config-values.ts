import { messageOf, milliseconds } from '../../../base/index.ts';
import { Refusal } from './refusal.ts';

/** Reads a duration such as `7 days` for a config in milliseconds. Other values stay as they are. Throws a Refusal. */
export function configValue(name: string, typed: string): string {
  const text = typed.trim().toLowerCase();
  if (!name.endsWith('.ms') || /^-?\d*$/.test(text)) return typed;
  if (name.includes('retention') && (text === 'forever' || text === 'no limit')) return '-1';
  try {
    return String(Math.round(milliseconds(text)));
  } catch (error) {
    throw new Refusal('invalid', messageOf(error));
  }
}
