/** The files in /sys that describe processors, memory and the control group, as the programs that read them understand them. */

import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";
import { type Options, rootContainer } from "./testing/hosted.ts";

const programs = compiledPrograms();
const shell = (script: string, options: Options = {}): string[] => programs.run(["/bin/bash", "-c", script], options).lines;

it("lscpu finds one package, with a core for each processor", () => {
  const script =
    "lscpu -p=cpu,core,socket | grep -v '#'; cd /sys/devices/system/cpu; echo cpu*; [ -e cpu3 -o -e cpuN ] || echo no more";
  expect(shell(script, { cpus: 3 })).toEqual(["0,0,0", "1,1,0", "2,2,0", "cpu0 cpu1 cpu2", "no more", "exit 0"]);
  const masks = "cd /sys/devices/system/cpu/cpu33/topology; cat thread_siblings core_siblings";
  expect(shell(masks, { cpus: 40 })).toEqual(["02,00000000", "ff,ffffffff", "exit 0"]);
});

it("the settings of huge pages and semaphores have the form of Linux's", () => {
  const script = `cd /sys/kernel/mm/transparent_hugepage; cat enabled defrag hpage_pmd_size | tr -d '[]'; tr -s '0-9\\t' 0000000000_ </proc/sys/kernel/sem`;
  expect(shell(script)).toEqual(`${execFileSync("/bin/bash", ["-c", script])}exit 0`.split("\n"));
});

it("the JVM finds a control group of version 2 without limits", () => {
  const java = realpathSync(execFileSync("which", ["java"], { encoding: "utf8" }).trim());
  const options = { container: rootContainer, cpus: 2, forMs: 60_000 };
  const { lines } = programs.run(
    [java, "-XshowSettings:system", "-XX:+UseG1GC", "-Xlog:gc+init:stdout:none", "-version"],
    options,
  );
  expect(lines.map((line) => line.trim())).toEqual(
    expect.arrayContaining([
      "Provider: cgroupv2",
      // The JVM says so if the group limits neither processors nor memory.
      "System not containerized.",
      "CPUs: 2 total, 2 available",
      "exit 0",
    ]),
  );
});

it("only a container has a control group", () => {
  const script = "echo /sys/* /sys/devices/* /sys/devices/system/cpu/*1 $(grep -c cgroup2 /proc/self/mountinfo) /proc/cgr*";
  const common = "/sys/kernel /sys/devices/system /sys/devices/virtual /sys/devices/system/cpu/cpu1";
  expect(shell(script, { container: rootContainer })[0]).toBe(`/sys/class /sys/devices /sys/fs ${common} 1 /proc/cgroups`);
  expect(shell(script)[0]).toBe(`/sys/class /sys/devices ${common} 0 /proc/cgr*`);
});
