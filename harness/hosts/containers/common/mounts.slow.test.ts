/** The mounts of a container. The script also passes on Docker 26. */

import { expect, it } from "vitest";
import { composeProject, report, script } from "./testing/compose-project.ts";

const { describe, seedquake, write } = composeProject();

const checks = `fails() { is "$($2 2>&1 | sed 's/.*: //')" "$1"; }
  busy='Device or resource busy'; crosses='Invalid cross-device link'
  touch /tmp/new /etc/new /data/file
  for file in /etc/settings /etc/fixed /etc/hosts /etc/hostname /etc/resolv.conf; do
    fails "$busy" "mv -f /etc/new $file"; fails "$busy" "mv $file /etc/old"; fails "$busy" "rm -f $file"
  done
  fails "$busy" "rmdir /data/inner"; fails "$busy" "mv /data /moved"; fails "$busy" "mv /memory /moved"
  fails "$crosses" "ln /tmp/new /data/link"; fails "$crosses" "ln /data/file /data/inner/link"
  fails "$crosses" "ln /etc/settings /etc/link"
  ln /data/file /data/link; mv /data/link /data/renamed; is $(stat -c %h /data/file) 2
  mv /data/renamed /tmp/copied; is $(stat -c %h /data/file) 1
  for path in /data /data/inner /memory /etc/settings /etc/hosts; do
    is $(awk -v path=$path '$5 == path { split($3, n, ":"); print n[1] * 256 + n[2] }' /proc/self/mountinfo) $(stat -c %d $path)
    test $(stat -c %d $path) != $(stat -c %d /)
  done
  grep -q ' /memory tmpfs rw' /proc/mounts; grep -q ' /etc/fixed [^ ]* ro' /proc/mounts; grep -q ' /two.040words ' /proc/mounts
  for path in /sys/kernel/security/apparmor /sys/kernel/debug/tracing /dev/kvm /proc/user_beancounters; do test ! -e $path; done`;

it("has mount points in the first container and in a new one, and warns only of files that real ones have", async () => {
  write("settings", "");
  const volumes = ["/data", "/data/inner", "/two words", "./settings:/etc/settings", "./settings:/etc/fixed:ro"];
  const lines = `trap exit TERM; ${checks}
    test -e /proc/vmstat || echo passed >> /data/log; nc -ll -p 80 -e cat /data/log & wait`;
  const b = script(lines, { volumes, tmpfs: ["/memory"] });
  const a = script(`sleep 9; ${report("$(nc b 80)")}`);
  describe({ services: { a, b } }, { faults: [{ recreate: "b", at: "3s", for: "1s" }] });
  const { said } = await seedquake("run s.yaml --workers 1 --shrink none --verbose");
  expect(said).toContain('"passed passed"');
  expect(said).toContain("/proc/vmstat");
  expect(said).not.toMatch(/apparmor|tracing|kvm|beancounters/);
});
