/** An event after which a producer or consumer continues, although its records are no longer exactly those of the log. */
export interface Incident {
  /** `lost`: records are missing, or the log no longer has them. `repeated`: records may be written or read twice. */
  readonly kind: 'lost' | 'repeated';
  /** Names the partition and the offsets. */
  readonly message: string;
}

export interface IncidentOptions {
  readonly onIncident?: ((incident: Incident) => void) | undefined;
}

/** Names the offsets from `start` to before `end`. */
export const offsetsText = (start: number, end: number): string =>
  end - start === 1 ? `offset ${start}` : `offsets ${start} to ${end - 1}`;
