/** The included protocols and workloads. Entry points pass this module's URL to the lower layers, and every thread imports it. */

export { protocols } from "../protocols/index.ts";
export { workloads } from "./web/workloads.ts";
