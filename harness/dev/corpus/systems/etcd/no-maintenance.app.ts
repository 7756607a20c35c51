/** The same app without compactions and defragmentations, which have bugs of their own in old releases. */

import { defineApp } from "seedquake/app";
import app from "./etcd.app.ts";

const { maintenance: _, ...rest } = app;

export default defineApp(rest);
