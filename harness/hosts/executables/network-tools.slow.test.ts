/** `ping`, `ip`, `route` and the files of the network, against real Linux in a namespace with the addresses of a simulated machine. */

import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../sim/cluster.ts";
import { compiledPrograms } from "./testing/compiled.ts";
import { compile, type Options, rootContainer, simulate } from "./testing/hosted.ts";

const programs = compiledPrograms();
const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" };

/** The other end of eth0 is in the same namespace, and is left out of the output. */
const setUp = `
set -e
mount -t sysfs sysfs /sys
[ ! -d /proc/sys/net/ipv6 ] || echo 1 | tee /proc/sys/net/ipv6/conf/*/disable_ipv6 >/dev/null
echo 0 0 >/proc/sys/net/ipv4/ping_group_range
ip link add other index 9 type veth peer name eth0 index 2 address 02:00:0a:00:00:01
ip address add 10.0.0.1/16 broadcast + dev eth0
ip link set eth0 multicast off
for name in lo other eth0; do ip link set $name up; done
ip route add default via 10.0.255.254
until ip link show eth0 | grep -q 'state UP'; do sleep 0.05; done
set +e`;

const withoutTimes = (line: string): string => line.replace(/(time[= ]|(?:max|mdev) = )[\d./]+/, "$1");

function expectAsOnLinux(script: string, options: Options = { container: rootContainer }): void {
  const real = execFileSync("unshare", ["-Urnm", "bash", "--norc", "-c", `${setUp}\nexec 2>&1\n${script}`], {
    env,
    encoding: "utf8",
  });
  const { lines, unsupported } = programs.run(["/bin/bash", "-c", script], { env, ...options });
  const normalized = (all: string[]): string[] => all.map((line) => withoutTimes(line).trimEnd()).filter((line) => line !== "");
  expect(normalized(lines)).toEqual(normalized(`${real.replaceAll("@other", "")}exit 0`.split("\n")));
  expect(unsupported).toEqual([]);
}

describe("as on Linux", () => {
  it.each(["ip", "busybox ip"])("%s shows interfaces, addresses and routes", (ip) => {
    expectAsOnLinux(`
      ${ip} address show dev eth0; ${ip} link show lo; ${ip} -o -4 address; ${ip} link show dev none
      ${ip} route; ${ip} route show table local; ${ip} -6 route
      for to in 1 10.0.0.1 10.0.7.7 10.0.255.255 127.0.0.1 192.0.2.1 224.0.0.9; do ${ip} route get $to; done`);
  });

  it("route and the files show them too", () => {
    expectAsOnLinux(`
      route -n; busybox route -n; tr ' \\t' ._ </proc/net/route; grep -v 'eth0\\|other' /proc/net/dev
      cd /sys/class/net; readlink eth0
      grep . {lo,eth0}/{address,addr_len,broadcast,carrier,flags,ifindex,mtu,operstate,tx_queue_len,type}`);
  });

  it("ICMP sockets work on loopback", () => expectAsOnLinux(compile("echoes", programs.folder, "-O0")));

  it("ping reaches its own machine, also without privileges", () => {
    const script = "ping -n -c2 -i0.2 127.0.0.1; ping -n -c1 -s1000 10.0.0.1";
    expectAsOnLinux(`${script}; busybox ping -c1 127.0.0.1; busybox ping -c1 -s1000 10.0.0.1`);
    expectAsOnLinux(script, {});
  });
});

describe.each(["ping -n", "busybox ping"])("%s to another machine", (ping) => {
  /** Sends a request at 0, 1 and 2 s. `fault` begins at 0.5 s. Returns the round-trip times, in whole ms. */
  function roundTrips(fault?: (cluster: Cluster) => void, options: Options = {}): number[] {
    const commands = { a: ["/bin/sh", "-c", `${ping} -c3 -W1 10.0.0.2`], b: ["/bin/sleep", "60"] };
    function during(cluster: Cluster): void {
      cluster.runUntil(500_000);
      fault?.(cluster);
    }
    const { lines } = simulate(commands, { env, container: rootContainer, forMs: 10_000, during, ...options });
    expect(lines("a")).toContainEqual(expect.stringMatching(/^3 packets transmitted/));
    return lines("a").flatMap((line) => /from 10.0.0.2: .* time=([\d.]+)/.exec(line)?.slice(1).map(Number).map(Math.round) ?? []);
  }

  it("takes the time of the network, also if that machine is paused", () => {
    expect(roundTrips()).toEqual([2, 2, 2]);
    expect(roundTrips((cluster) => cluster.pause("fault", "b"))).toEqual([2, 2, 2]);
  });

  it("gets no reply across a partition, without power, or from a container that has stopped", () => {
    expect(roundTrips((cluster) => cluster.cut("fault", { from: "b", to: "a" }))).toEqual([2]);
    expect(roundTrips((cluster) => cluster.crash("fault", "b"))).toEqual([2]);
    expect(roundTrips(undefined, { container: { ...rootContainer, isStopped: () => true } })).toEqual([]);
  });
});
