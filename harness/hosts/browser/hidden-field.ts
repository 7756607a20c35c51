/** Attaches a value to an object where a page cannot see it. */

/** The fields of a subclass are added to the object that this constructor returns. */
class Given {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is how an existing object gets a private field
    return object;
  }
}

export interface HiddenField<Value> {
  /** Undefined for anything that has no such field. */
  get(object: unknown): Value | undefined;
  set(object: object, value: Value): void;
}

/** Works like a WeakMap, whose entries cost the garbage collector too much for objects as frequent as events and requests. */
export function hiddenField<Value>(): HiddenField<Value> {
  class Field extends Given {
    #value: Value | undefined;

    static get(object: unknown): Value | undefined {
      return typeof object === "object" && object !== null && #value in object ? object.#value : undefined;
    }

    static set(object: object, value: Value): void {
      (#value in object ? object : new Field(object)).#value = value;
    }
  }
  return Field;
}
