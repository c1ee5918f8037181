/** Which services of a compose file need which. */
import { namesOfHost } from '../../container/index.ts';
import type { Service } from './service.ts';

/** Each service comes after those that it depends on. */
export function inStartOrder(services: readonly Service[]): Service[] {
  const open = new Map(services.map((each) => [each.name, each]));
  const ordered: Service[] = [];
  const add = (name: string): void => {
    const service = open.get(name);
    if (service === undefined) return;
    open.delete(name);
    for (const each of service.dependencies.keys()) add(each);
    ordered.push(service);
  };
  for (const { name } of services) add(name);
  return ordered;
}

/** The hosts that the variables and the command of a service name, with a port or as the value of a variable such as `KAFKA_HOST`. */
export function namedHosts({ environment, program }: Service): Set<string> {
  const texts = [...Object.values(environment), ...program].map((text = '') => text);
  const withPort = texts.flatMap((text) => text.match(/(?<![\w.-])[\w.-]+(?=:\d)/g) ?? []);
  const alone = Object.entries(environment).filter(([name]) => /HOST|SERVER|BROKER|ADDR/i.test(name));
  return new Set([...withPort, ...alone.map(([, value = '']) => value)]);
}

/** A database often takes its password from the file that has the addresses for the application, which is built. */
function withoutSharedVariables(service: Service): Service {
  const own = Object.entries(service.environment).filter(([name]) => !service.sharedVariables.includes(name));
  return service.isBuilt ? service : { ...service, environment: Object.fromEntries(own) };
}

/** Those of `services` that neither depend on one of `absent` nor name its address, not even through others. */
export function independentOf(absent: readonly Service[], services: readonly Service[]): Service[] {
  const missing = new Set(absent.flatMap(namesOfHost));
  let rest = inStartOrder(services).map((service) => ({
    service,
    needs: [...service.dependencies.keys(), ...namedHosts(withoutSharedVariables(service))],
  }));
  for (let count = 0; count !== rest.length;) {
    count = rest.length;
    rest = rest.filter(({ service, needs }) => {
      const isBlocked = needs.some((name) => missing.has(name));
      if (isBlocked) for (const name of namesOfHost(service)) missing.add(name);
      return !isBlocked;
    });
  }
  return rest.map(({ service }) => service);
}

/** Whether one of these services starts only after the success of that one. */
export const isAwaited = ({ name }: Service, services: readonly Service[]): boolean =>
  services.some(({ dependencies }) => dependencies.get(name) === 'service_completed_successfully');

/** The services of `started` (in start order) whose success another service waits for, unless that service keeps running. */
export function completingOf(started: readonly Service[], all: readonly Service[]): Service[] {
  const needed = new Set<string>();
  for (const each of started.toReversed())
    if (needed.has(each.name) || !isAwaited(each, all))
      for (const name of [each.name, ...each.dependencies.keys()]) needed.add(name);
  return started.filter(({ name }) => !needed.has(name));
}
