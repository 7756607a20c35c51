/** A function of the global object, such as `setTimeout`, refuses to be called as a method of another object. */

const globalOfScope = new WeakMap<object, object>();

/** A classic script runs in `with (scope)`, so a function that it calls by a bare name gets `scope` as its receiver. */
export function acceptReceiver(scope: object, global: object): void {
  globalOfScope.set(scope, global);
}

/** The built program is not in strict mode, so a plain call has the real global object as its receiver. */
export const isCallOn = (global: object, receiver: unknown): boolean =>
  receiver == null || receiver === global || receiver === globalThis || globalOfScope.get(receiver) === global;
