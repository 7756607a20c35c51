/** The fields of an event, such as `key`, are read-only in a browser. The library assigns them like any property. */

import { memoized } from "../../nodejs/modules/memoized.ts";
import type { Library } from "./library.ts";

/** The library's classes of events with fields. Each comes before its base class. */
const classesWithFields = `PointerEvent WheelEvent MouseEvent KeyboardEvent InputEvent FocusEvent TouchEvent UIEvent SubmitEvent
  PopStateEvent HashChangeEvent ClipboardEvent AnimationEvent`.split(/\s+/);

/** Guards the events that a page creates. Returns a function for those that the library creates, which must be called before their dispatch. */
export function guardEventFields({ inner }: Library): (event: Event) => Event {
  const classes = new Map(classesWithFields.map((name) => [name, inner[name]]));
  const fieldsOf = memoized((name) => Object.keys(new (classes.get(name))("")));
  const guard = (event: Event): Event => {
    const name = classesWithFields.find((one) => event instanceof classes.get(one));
    for (const field of name === undefined ? [] : fieldsOf(name))
      if (Object.getOwnPropertyDescriptor(event, field)?.writable)
        Object.defineProperty(event, field, { writable: false, enumerable: false });
    return event;
  };
  for (const [name, type] of classes) {
    inner[name] = new Proxy(type, { construct: (_, args, target) => guard(Reflect.construct(type, args, target)) });
    type.prototype.constructor = inner[name];
  }
  return guard;
}
