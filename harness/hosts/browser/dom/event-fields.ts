/** The fields of an event, such as `key`, are read-only in a browser. The library assigns them like any property. */

import { memoized } from "../../nodejs/modules/memoized.ts";
import type { Library } from "./library.ts";

/** The library's classes of events with fields. Each comes before its base class. */
const classesWithFields = `PointerEvent WheelEvent MouseEvent KeyboardEvent InputEvent FocusEvent TouchEvent UIEvent SubmitEvent
  PopStateEvent HashChangeEvent ClipboardEvent AnimationEvent`.split(/\s+/);

/** Returns a function that makes the fields of an event read-only. Call it before the dispatch. */
export function createFieldGuard({ inner }: Library): (event: Event) => void {
  const fieldsOf = memoized((name) => Object.keys(new inner[name]("")));
  return (event) => {
    const name = classesWithFields.find((one) => event instanceof inner[one]);
    for (const field of name === undefined ? [] : fieldsOf(name))
      if (Object.getOwnPropertyDescriptor(event, field)?.writable) Object.defineProperty(event, field, { writable: false });
  };
}
