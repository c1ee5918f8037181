/** Such as `1 topic` and `2 topics`. */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const andMore = (count: number): string => `and ${count} more`;

/** The first items, and then `and 3 more`. */
export const shortened = (items: readonly (string | number)[], max: number): string[] => [
  ...items.slice(0, max).map(String),
  ...(items.length > max ? [andMore(items.length - max)] : []),
];

/** Such as `a, b and 3 more`. */
export const listed = (items: readonly (string | number)[], max: number): string =>
  [items.slice(0, max).join(', '), ...shortened(items, max).slice(max)].join(' ');
