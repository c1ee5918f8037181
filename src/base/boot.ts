import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';

/** The time at which this machine has booted, ms since the epoch. */
export const bootTimeMs = (): number => Date.now() - uptime() * 1000;

/** Differs on another machine and after a reboot. Outside of Linux it is the minute of the boot, which a changed clock also moves. */
export function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return String(Math.round(bootTimeMs() / 60_000));
  }
}
