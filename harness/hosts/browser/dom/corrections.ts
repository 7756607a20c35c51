/** Small differences between the library and a browser that would change what an app does. */

import { intercept, type Library, type Loose } from "./library.ts";
import { ariaMembers } from "./member-names.ts";

export function correctLibrary({ inner }: Library): void {
  // user-event keeps a copy of a field's value, which only the field's own setter updates. It would type after the text from before a reset.
  intercept(inner.HTMLFormElement.prototype, "reset", (form) => {
    for (const field of form.elements) if (Object.hasOwn(field, "value") && isTyped(field)) field.value = field.defaultValue;
  });
  // That a cancelled animation rejects its promise is no unhandled rejection.
  intercept(inner.Animation.prototype, "cancel", (animation) => void animation.finished.catch(() => {}));
  for (const member of ariaMembers) {
    const name = `aria-${member.slice("aria".length).toLowerCase()}`;
    Object.defineProperty(inner.Element.prototype, member, {
      configurable: true,
      get(this: Loose) {
        return this.getAttribute(name);
      },
      set(this: Loose, value: unknown) {
        if (value === null || value === undefined) this.removeAttribute(name);
        else this.setAttribute(name, String(value));
      },
    });
  }
}

/** The other fields keep their value in an attribute, or have none that could be typed. */
const isTyped = ({ localName, type }: Loose): boolean =>
  localName === "textarea" || (localName === "input" && !/^(?:checkbox|radio|file|hidden|submit|reset|button|image)$/.test(type));
