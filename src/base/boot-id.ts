import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';

/** Differs on another machine and after a reboot. Outside of Linux it is the minute of the boot, which a changed clock also moves. */
export function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return String(Math.round((Date.now() / 1000 - uptime()) / 60));
  }
}
