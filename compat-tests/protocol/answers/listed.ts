/** A known difference from Apache Kafka. */
export interface Listed {
  /** Matches the conversations and requests in which it appears: `API vN title: request`. */
  readonly where: RegExp;
  /** Matches the paths of the different fields. An empty path means the whole response. */
  readonly path: RegExp;
  readonly what: string;
  readonly apache: string;
  readonly ottla: string;
}
