/** Paths as a scenario has them. */

import { existsSync, statSync } from "node:fs";
import { relative } from "node:path";

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
export const pathFrom = (folder: string, path: string): string => relative(folder, path).replace(/^(?!\.\.(?:\/|$))/, "./");
