import { readFileSync } from 'node:fs';

/** CPU time of a process, ms. It depends less on other load of the machine than elapsed time. */
export function cpuMs(pid: number): number {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11, 13) ?? [];
  return 10 * (Number(user) + Number(system));
}
