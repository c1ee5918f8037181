/**
 * The rights for changes of associations. A change requires Write on the topic and Describe on the subject. If it registers a schema
 * or deletes the subject, it requires Write on both.
 */
import { ownSubject, type AssociationRequest } from './association-request.ts';
import { aliased, type RegistryState } from './state.ts';
import { subjectInContextOf } from './subject.ts';

/**
 * Throws RegistryError if the client does not have the right on the subject.
 * @param isInRequest whether the client knows the name, so that the error may repeat it
 */
export type Demand = (right: 'Describe' | 'Write', subject: string, isInRequest?: boolean) => void;

export function authorizeAssociation(
  state: RegistryState,
  { associations, ...resource }: AssociationRequest,
  { context, demand }: { readonly context: string; readonly demand: Demand },
): void {
  const existing = state.associations.filter(({ resourceId }) => resourceId === resource.resourceId);
  for (const each of existing) demand('Write', ownSubject(each, each.associationType));
  for (const { subject, associationType, schema } of associations) {
    const own = ownSubject(resource, associationType);
    demand('Write', own, true);
    const before = existing.find((each) => each.associationType === associationType);
    const target =
      subject === undefined ? (before?.subject ?? own) : aliased(state, subjectInContextOf(context, subject));
    demand(schema === undefined ? 'Describe' : 'Write', target, target === subject);
    for (const reference of schema?.references ?? [])
      demand('Describe', subjectInContextOf(target, reference.subject), true);
  }
}

export function authorizeRemoval(
  state: RegistryState,
  resourceId: string,
  { cascades, demand }: { readonly cascades: boolean; readonly demand: Demand },
): void {
  for (const each of state.associations) {
    if (each.resourceId !== resourceId) continue;
    demand('Write', ownSubject(each, each.associationType));
    if (cascades && each.lifecycle === 'STRONG') demand('Write', each.subject);
  }
}
