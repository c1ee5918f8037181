import type { Topics } from '../../metadata/index.ts';

/** The ids of the existing topics with these names, each once. */
export function idsOfTopics(names: readonly string[], topics: Topics): Set<string> {
  const ids = new Set<string>();
  for (const name of names) {
    const topic = topics.byName(name);
    if (topic !== undefined) ids.add(topic.id);
  }
  return ids;
}

/** Resolves each distinct subscription once. In a large group, a look-up for each member takes longer than the assignor. */
export function subscriptionResolver(topics: Topics): (names: readonly string[]) => readonly string[] {
  const resolved = new Map<string, readonly string[]>();
  return (names) => {
    const key = JSON.stringify(names);
    const ids = resolved.get(key) ?? [...idsOfTopics(names, topics)];
    resolved.set(key, ids);
    return ids;
  };
}
