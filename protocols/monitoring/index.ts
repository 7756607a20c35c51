/** What the monitors of several protocols have in common. Not a protocol itself. */

export { catchingUp } from "./catching-up.ts";
export { isSame } from "./same.ts";
export { inSequence, sharedAmongMonitors } from "./shared.ts";
export { Table } from "./table.ts";
