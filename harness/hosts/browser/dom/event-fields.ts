/** The fields of an event, such as `key`, are read-only in a browser. The library assigns them like any property. */

import { memoized } from "../../nodejs/modules/memoized.ts";
import { hiddenField } from "../hidden-field.ts";
import type { Library, Loose } from "./library.ts";

/** The library's classes of events with fields. Each comes before its base class. */
const classesWithFields = `PointerEvent WheelEvent MouseEvent KeyboardEvent InputEvent FocusEvent TouchEvent UIEvent SubmitEvent
  PopStateEvent HashChangeEvent ClipboardEvent AnimationEvent`.split(/\s+/);

const values = hiddenField<Readonly<Record<string, unknown>>>();

/** Gives a class a getter for each of its fields, as a browser's has. Returns their names. */
function defineGetters(type: Loose): string[] {
  const fields = Object.keys(new type(""));
  for (const field of fields)
    Object.defineProperty(type.prototype, field, {
      get(this: Event) {
        return values.get(this)?.[field];
      },
      enumerable: true,
      configurable: true,
    });
  return fields;
}

/** Guards the events that a page creates. Returns a function for those that the library creates, which must be called before their dispatch. */
export function guardEventFields({ inner }: Library): (event: Event) => Event {
  const classes = new Map(classesWithFields.map((name) => [name, inner[name]]));
  const fieldsOf = memoized((name) => defineGetters(classes.get(name)));
  const guard = (event: Event): Event => {
    const name = classesWithFields.find((one) => event instanceof classes.get(one));
    if (name === undefined || values.get(event) !== undefined) return event;
    values.set(event, Object.fromEntries(fieldsOf(name).map((field) => [field, Reflect.get(event, field)])));
    for (const field of fieldsOf(name)) Reflect.deleteProperty(event, field);
    return event;
  };
  for (const [name, type] of classes) {
    inner[name] = new Proxy(type, { construct: (_, args, target) => guard(Reflect.construct(type, args, target)) });
    type.prototype.constructor = inner[name];
  }
  return guard;
}
