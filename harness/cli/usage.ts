/** An error in the command line's arguments. */

import { CodedError } from "../codes.ts";

/** The message is a whole sentence: the place, what was expected, what was found, what to do. The exit status is 2. */
export class UsageError extends CodedError {}
