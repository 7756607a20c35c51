/** Runs before each test file. Files share their modules, so a program that one compiles would count as rebuilt since an earlier one loaded an app. */

import { forgetLoadedFiles } from "../../hosts/common/real-files.ts";

forgetLoadedFiles();
