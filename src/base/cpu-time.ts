import { createContext, Script, type Context } from 'node:vm';

let caller: { readonly script: Script; readonly context: Context } | undefined;

/**
 * Runs synchronous work, and interrupts it after about `limitMs`: then it returns undefined. If the process got less than half of
 * that time on a processor, the work runs again with more time, so it must be safe to interrupt and repeat.
 */
export function withinCpuTime<T>(limitMs: number, work: () => T): { readonly value: T } | undefined {
  const { script, context } = (caller ??= { script: new Script('work()'), context: createContext() });
  for (let timeout = limitMs; ; timeout *= 2) {
    const before = process.cpuUsage();
    context['work'] = work;
    try {
      return { value: script.runInContext(context, { timeout, displayErrors: false }) as T };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      const { user, system } = process.cpuUsage(before);
      if ((user + system) / 1000 >= limitMs / 2) return undefined;
    } finally {
      context['work'] = undefined;
    }
  }
}
