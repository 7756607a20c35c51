/** Stands for a method of a fake context that the code under test does not call. */

export function unused(): never {
  throw new Error("the fake context does not have this method");
}
