import { RegistryRequestError, subjectPath, type RegistryClient } from './registry-client.ts';

const NOT_FOUND = 404;

/**
 * The full name of the subject `TOPIC-key` or `TOPIC-value`: in the default context, or else in the only context that has it.
 * Undefined if there is none. Rejects as the registry's client does.
 */
export async function registeredSubject(registry: RegistryClient, subject: string): Promise<string | undefined> {
  try {
    await registry.request('GET', `${subjectPath(subject)}/versions`);
    return subject;
  } catch (error) {
    if (!(error instanceof RegistryRequestError && error.status === NOT_FOUND)) throw error;
  }
  const listed = await registry.request<string[]>(
    'GET',
    `/subjects?subjectPrefix=${encodeURIComponent(`:*:${subject}`)}`,
  );
  const [only, other] = listed.filter((each) => each.endsWith(`:${subject}`));
  return other === undefined ? only : undefined;
}
