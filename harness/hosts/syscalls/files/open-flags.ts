/** What an open file keeps of the flags of open(2). */

import {
  O_CLOEXEC,
  O_CREAT,
  O_DIRECTORY,
  O_EXCL,
  O_LARGEFILE,
  O_NOCTTY,
  O_NOFOLLOW,
  O_NONBLOCK,
  O_PATH,
  O_TRUNC,
} from "../abi/files.ts";

/** O_PATH makes open(2) ignore all other flags. */
export const flagsWithPath = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

/** What F_GETFL reports, without O_NONBLOCK. */
export function keptFlags(flags: number): number {
  const kept = flags & ~(O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC | O_NONBLOCK);
  return (flags & O_PATH) === 0 ? kept | O_LARGEFILE : kept;
}
