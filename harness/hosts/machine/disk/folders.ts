/** The folders that every machine has. */

/** The working directory of a new process. */
export const home = "/app";
/** The folders of an empty disk. */
export const usualFolders = [home, "/data", "/tmp"];
