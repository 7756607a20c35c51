/** The arguments of the constructor of `File`. Node.js would take the default of `lastModified` from the real clock. */

/** Adds `nowMs` as that default. Invalid arguments stay as they are, so that the constructor rejects them. */
export function withFileTime(args: readonly unknown[], nowMs: () => number): readonly unknown[] {
  const options = args[2] ?? {};
  if (args.length < 2 || Object(options) !== options) return args;
  const { type, endings, lastModified } = options as Readonly<Record<string, unknown>>;
  return [args[0], args[1], { type, endings, lastModified: lastModified === undefined ? nowMs() : lastModified }];
}
