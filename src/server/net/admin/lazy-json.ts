/** A JSON object whose entries are produced while it is sent. */
export class LazyObject {
  readonly entries: Iterable<readonly [key: string | number | bigint, value: unknown]>;

  constructor(entries: LazyObject['entries']) {
    this.entries = entries;
  }
}

/** The JSON of a value in pieces. An iterator becomes an array. Only lazy values can contain lazy values. */
export function* jsonPieces(value: unknown): Generator<string> {
  let separator = '';
  if (value instanceof LazyObject) {
    yield '{';
    for (const [key, item] of value.entries) {
      if (item === undefined) continue;
      yield `${separator}${JSON.stringify(String(key))}:`;
      yield* jsonPieces(item);
      separator = ',';
    }
    yield '}';
  } else if (value instanceof Iterator) {
    yield '[';
    for (const item of value) {
      yield separator;
      yield* jsonPieces(item);
      separator = ',';
    }
    yield ']';
  } else {
    yield typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  }
}
