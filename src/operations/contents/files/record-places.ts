/** Says in a message where a record of the contents was written. */

const SOURCE = Symbol('source of records');

type Source = (index: number) => string;

/** Keeps with a list of records the file, and maybe the line, of each. */
export const keepSource = (records: object, source: Source): void =>
  void Object.defineProperty(records, SOURCE, { value: source });

/** @param place the number of the record in the list, from 1 */
export function placeInList(topic: string, records: object, place: number): string {
  const source = Reflect.get(records, SOURCE) as Source | undefined;
  return `${source === undefined ? '' : `${source(place - 1)}: `}records.${topic}, record ${place}`;
}

export const isFromFile = (records: object): boolean => SOURCE in records;
