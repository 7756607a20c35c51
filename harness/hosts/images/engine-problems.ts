/** Why Docker or Podman has not given an image. Their exit status is the same for every cause, so this reads their messages. */

const noImage = /no such (?:image|object)|image not known|failed to find image/i;
const noEngine = /(?:cannot|failed to) connect to (?:the docker|podman)/i;
const noAccess = /permission denied.*connect|connect.*permission denied/i;

export interface EngineProblem {
  readonly engine: string;
  readonly quote: string;
  /** Whether the image or a running engine is simply not there. */
  readonly isMissing: boolean;
  /** How to repair the engine. Undefined if it works, and lacks the image. */
  readonly advice?: string;
}

/** `engine`: the name of the command. `printed`: its error output. */
export function engineProblemOf(engine: string, printed: string): EngineProblem {
  const lines = printed.split("\n");
  const absence = lines.find((line) => noImage.test(line));
  if (absence !== undefined) return { engine, quote: absence, isMissing: true };
  const refusal = lines.find((line) => noEngine.test(line));
  const problem = { engine, quote: refusal ?? lines.join(" "), isMissing: refusal !== undefined };
  const check = `check that \`${engine} info\` works`;
  if (noAccess.test(printed)) {
    const how = engine === "docker" ? " (join the group `docker` and log in again, or use rootless Docker)" : "";
    return { ...problem, advice: `get access to the engine's socket${how}` };
  }
  return { ...problem, advice: refusal === undefined ? check : `start the engine and ${check}` };
}
