/** The text of `JSON.stringify(value)`, with a piece for each item of the arrays at its top level. */
export function* jsonPieces(value: object): Generator<string, void, undefined> {
  yield '{';
  const fields: [string, unknown][] = Object.entries(value).filter(([, field]) => field !== undefined);
  for (const [at, [name, field]] of fields.entries()) {
    yield `${at > 0 ? ',' : ''}${JSON.stringify(name)}:`;
    if (Array.isArray(field)) {
      yield '[';
      for (const [index, item] of field.entries()) yield `${index > 0 ? ',' : ''}${JSON.stringify(item ?? null)}`;
      yield ']';
    } else yield JSON.stringify(field);
  }
  yield '}';
}
