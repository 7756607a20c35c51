/** Apps run their promise callbacks in the same way as protocols do. */

export { canDrain, drain, inMacrotask } from "../../sim/tasks/drain.ts";
