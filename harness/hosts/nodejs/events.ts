/** What the event APIs of Node.js programs and of pages share: classes of events, and attributes such as `onmessage`. */

type EventClass = new (type: string, init?: Readonly<Record<string, unknown>>) => Event;

/** `defaults`: the fields that its events have. They are read-only. */
export function eventClass(name: string, defaults: Readonly<Record<string, unknown>>, base: EventClass = Event): EventClass {
  const fields = Object.entries(defaults);
  let valuesOf: (event: object) => readonly unknown[];
  // V8 shows this name in its errors, although the class gets another below.
  const type = class PlatformEvent extends base {
    readonly #values: readonly unknown[];

    constructor(type: string, init: Readonly<Record<string, unknown>> = {}) {
      super(type, init);
      this.#values = fields.map(([field, value]) => (init[field] === undefined ? value : init[field]));
    }

    static {
      valuesOf = (event) => (event as InstanceType<typeof type>).#values;
    }
  };
  for (const [i, [field]] of fields.entries())
    Object.defineProperty(type.prototype, field, {
      get(this: object) {
        return valuesOf(this)[i];
      },
      enumerable: true,
      configurable: true,
    });
  Object.defineProperty(type.prototype, Symbol.toStringTag, { value: name });
  return Object.defineProperty(type, "name", { value: name });
}

type Handler = (...args: unknown[]) => unknown;

const handlers = new WeakMap<object, Map<string, Handler | null>>();

/** As the HTML standard says, a handler cancels its event by returning false. */
function callHandler(handler: Handler, target: EventTarget, event: Event): void {
  if (handler.call(target, event) === false) event.preventDefault();
}

/** Gives the instances of a class attributes such as `onmessage`. `call` invokes a handler. */
export function defineHandlers(
  type: { readonly prototype: EventTarget },
  names: readonly string[],
  call: (handler: Handler, target: EventTarget, event: Event) => void = callHandler,
): void {
  for (const name of names) {
    Object.defineProperty(type.prototype, `on${name}`, {
      configurable: true,
      get(this: EventTarget) {
        return handlers.get(this)?.get(name) ?? null;
      },
      set(this: EventTarget, value: unknown) {
        const own = handlers.get(this) ?? new Map<string, Handler | null>();
        handlers.set(this, own);
        if (!own.has(name) && typeof value !== "function") return;
        if (!own.has(name))
          this.addEventListener(name, (event) => {
            const handler = own.get(name);
            if (handler) call(handler, this, event);
          });
        own.set(name, typeof value === "function" ? (value as Handler) : null);
      },
    });
  }
}
