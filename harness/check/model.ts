/** A sequential model: what a single correct copy of the object does. A custom model takes about ten lines. */

/**
 * The sequential specification of an object. States are plain values that are never changed in place.
 *
 * The next state that `step` returns depends only on `state` and `input`. `output` only decides whether that response is possible
 * in this state. (Only a value that the model cannot predict, such as a fencing token, may be copied from an output into a
 * state.)
 */
export interface Model<State = unknown, In = unknown, Out = unknown> {
  readonly name: string;
  readonly init: State;
  /**
   * The state after `input` took effect, or `undefined` when `output` is impossible in `state`.
   * An `output` of `undefined` is an unknown response: every response is possible.
   */
  step(state: State, input: In, output: Out | undefined): State | undefined;
  /**
   * Returns the key under which a state is memoized. Two states with the same key must behave alike. By default, a primitive is
   * its own key, and plain data is compared by its contents. Anything else is compared by identity, which is correct but slow, so
   * give such states a key.
   */
  key?(state: State): string | number;
  /**
   * Splits a history into independent objects: operations in different parts are checked separately. This is sound only if no
   * operation touches two parts.
   */
  partition?(input: In): string;
  /**
   * Returns true if `input`, with the response `output`, cannot have changed any state. Examples are a read, and a
   * compare-and-set that found another value. The search does not branch on such an operation. `output` is undefined for a
   * crashed operation; return true then only if the operation changes nothing whatever its response. A crashed read is dropped.
   */
  readOnly?(input: In, output?: Out): boolean;
  /**
   * Returns the only state in which this response is possible (a register that was read as 3 held 3), or undefined if there is no
   * such single state. Together with `sets`, it lets the checker detect early that a state must not be left yet. Both are only
   * optimizations; define both or neither.
   */
  needs?(input: In, output: Out): State | undefined;
  /**
   * Returns the state that `input` leaves behind whenever it changes anything (3 for `write 3`), if there is only one such state.
   */
  sets?(input: In): State | undefined;
  /**
   * Whether operations that do not set one fixed state can lead from `state` to `needed`, as appends lead from a prefix to a
   * longer value. This is only an optimization.
   */
  reaches?(state: State, needed: State): boolean;
  /**
   * What a correct copy returns in this state, so that the story of an app can say what was expected. Not needed if the response
   * is the state itself, true or false.
   */
  answer?(state: State, input: In): unknown;
  /** Describes one operation for the reports, such as "read x -> 3". */
  describe?(input: In, output: Out | undefined): string;
  /** Describes a state for the reports, such as "held by anna". Default: the state's data. */
  describeState?(state: State): string;
}
