/** The errors with which a Redis command can fail. */

/** Redis responds with this text as an error. */
export class CommandError extends Error {}

/** Real Redis could do this and our server cannot. Any response would be a lie, so the run ends. The message names the thing. */
export class NotModelled extends Error {}

/** Responds with an error of the general kind, ERR. */
export function refuse(text: string): never {
  throw new CommandError(`ERR ${text}`);
}

/** Responds with an error whose text begins with its own code. */
export function refuseAs(text: string): never {
  throw new CommandError(text);
}

export function syntaxError(): never {
  refuse("syntax error");
}

export function wrongArity(name: string): never {
  refuse(`wrong number of arguments for '${name}' command`);
}

export function notModelled(what: string): never {
  throw new NotModelled(what);
}
