/** The pairs of applications, and the test that each pair shares. Each client library implements all of them. */

/** Each order is a batch of its own in the one partition of `NAME-orders`. Its value is its offset. */
export const ORDERS = Array.from({ length: 12 }, (_, id) => id);

export interface Pair {
  /** The name by which the programs know the application. */
  readonly application: string;
  readonly mistake: string;
  /** Each is called `NAME-…`. An application without `receipts` puts the orders into a list that it returns. */
  readonly topics: readonly ('orders' | 'receipts' | 'audit')[];
  /** Whether the test allows an order to be there twice. */
  readonly allowsRepeats?: true;
}

export const PAIRS: readonly Pair[] = [
  { application: 'archive', mistake: 'commit before processing', topics: ['orders'], allowsRepeats: true },
  { application: 'billing', mistake: 'a consumer that is not idempotent', topics: ['orders'] },
  { application: 'checkout', mistake: 'retries without idempotence', topics: ['receipts'] },
  { application: 'report', mistake: 'state kept over a revocation', topics: ['orders'] },
  { application: 'export', mistake: 'an unawaited send', topics: ['receipts', 'audit'] },
  { application: 'copy', mistake: 'offsets outside the transaction', topics: ['orders', 'receipts'] },
];

/** The test: every order is there, once and in order. */
export function isComplete({ allowsRepeats }: Pair, output: readonly number[]): boolean {
  return (allowsRepeats ? [...new Set(output)] : output).join() === ORDERS.join();
}
