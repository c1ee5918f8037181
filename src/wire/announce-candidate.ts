/** An API that only Ottla has. With it, a voter that has a store reports to a controller without one, which then lists it. */
import { int16, int32, message } from './schema.ts';

const header = { apiKey: 32_004, versions: [0, 0], flexibleSince: 0 } as const;

export const AnnounceCandidate = {
  request: message('AnnounceCandidateRequest', header, () => ({ nodeId: int32() })),
  response: message('AnnounceCandidateResponse', header, () => ({ errorCode: int16() })),
};
