/** An error in a response: Kafka's error code, and a message for the client. */
export interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Messages quote names from the request, and a string in a response has at most 32,767 bytes. */
const MAX_MESSAGE_CHARACTERS = 8_000;

/** Programs match on messages, so those that Apache Kafka has too are worded as there. */
export function refused(errorCode: number, errorMessage: string | null): Refusal {
  return { errorCode, errorMessage: errorMessage?.slice(0, MAX_MESSAGE_CHARACTERS) ?? null };
}
