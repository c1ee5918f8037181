/** What is to happen with the outcome of one request. */
export interface Outcome {
  /** The request reaches its handler. */
  handled?(): void;
  /**
   * @param result the response of the handler
   * @param response the same after the changes of a fault
   */
  answered?(result: unknown, response: unknown): void;
  /**
   * Called last. Not called for a request without a response that no fault has touched.
   * @param ofFault the response, if a fault has given it in place of the handler
   */
  ended?(isDelivered: boolean, ofFault?: unknown): void;
}
