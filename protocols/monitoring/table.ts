/** A map that creates its values on first use. */
export class Table<Key, Value> extends Map<Key, Value> {
  private readonly create: () => Value;

  constructor(create: () => Value) {
    super();
    this.create = create;
  }

  of(key: Key): Value {
    return this.get(key) ?? this.set(key, this.create()).get(key)!;
  }
}
