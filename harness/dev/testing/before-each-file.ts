/** Runs before each test file. Files share their modules, so a program that one compiles would count as rebuilt since an earlier one loaded an app. */

import { forgetLoadedFiles } from "../../hosts/common/real-files.ts";
import { forgetSecrets } from "../../project/output-mask.ts";

forgetLoadedFiles();
forgetSecrets();

// esbuild's process stays in the folder in which the module was loaded. Windows could not remove a test's folder then.
if (process.platform === "win32") await import("esbuild");
