/** The files that describe network interfaces and routes, which `route`, `ifconfig` and start scripts read. See proc_pid_net(5) and sysfs(5). */

import { IFF_RUNNING, RTF_GATEWAY, RTF_UP } from "../abi/sockets.ts";
import {
  broadcastHardwareAddressOf,
  interfaceIndexes,
  interfacesOf,
  type NetworkInterface,
  queueLength,
} from "../sockets/interfaces.ts";
import { maskOf, routesOf } from "../sockets/routes.ts";
import type { Task } from "../task.ts";
import { lines, link, noUsage, type PathTable, value, within } from "./system-path.ts";

/** Linux pads each line of the table to this length. */
const routeLineLength = 127;
/** The widths of the counters in /proc/net/dev. */
const counterWidths = [7, 7, 4, 4, 4, 5, 10, 9, 8, 7, 4, 4, 4, 5, 7, 10];

/** An address is printed as an integer in the byte order of the processor. */
const hex = (address: Buffer): string =>
  address
    .toReversed()
    .reduce((text, byte) => text + byte.toString(16).padStart(2, "0"), "")
    .toUpperCase();
const withColons = (address: Buffer): string => address.toString("hex").replace(/\B(?=(?:..)+$)/g, ":");

function routeTable({ kernel }: Task): string[] {
  const main = routesOf(kernel).filter(({ type }) => type === "unicast");
  const rows = main.map(({ link: { name }, destination, gateway, prefixLength }) => {
    const flags = String(gateway === undefined ? RTF_UP : RTF_UP | RTF_GATEWAY).padStart(4, "0");
    return [name, hex(destination), hex(gateway ?? Buffer.alloc(4)), flags, 0, 0, 0, hex(maskOf(prefixLength)), 0, 0, 0].join(
      "\t",
    );
  });
  const header = "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT";
  return [header, ...rows].map((row) => row.padEnd(routeLineLength));
}

function deviceTable({ kernel }: Task): string[] {
  const counters = counterWidths.map((width) => "0".padStart(width)).join(" ");
  return [
    "Inter-|   Receive                                                |  Transmit",
    " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed",
    ...interfacesOf(kernel).map(({ name }) => `${name.padStart(6)}: ${counters}`),
  ];
}

const attributes: Readonly<Record<string, (link: NetworkInterface) => string | number>> = {
  address: ({ hardwareAddress }) => withColons(hardwareAddress),
  addr_len: ({ hardwareAddress }) => hardwareAddress.length,
  broadcast: (one) => withColons(broadcastHardwareAddressOf(one)),
  carrier: () => 1,
  flags: ({ flags }) => `0x${(flags & ~IFF_RUNNING).toString(16)}`,
  ifindex: ({ index }) => index,
  mtu: ({ mtu }) => mtu,
  operstate: ({ broadcast }) => (broadcast === undefined ? "unknown" : "up"),
  tx_queue_len: () => queueLength,
  type: ({ hardwareType }) => hardwareType,
};

function pathsOf(name: string): PathTable {
  const own = ({ kernel }: Task): NetworkInterface => interfacesOf(kernel).find((one) => one.name === name)!;
  const files = Object.entries(attributes).map(([file, get]) => [file, lines((task) => [String(get(own(task)))])]);
  return {
    [`/sys/class/net/${name}`]: link(() => `../../devices/virtual/net/${name}`),
    ...within(`/sys/devices/virtual/net/${name}`, Object.fromEntries(files)),
  };
}

export const networkPaths: PathTable = {
  "/proc/PID/net/route": lines(routeTable),
  "/proc/PID/net/dev": lines(deviceTable, noUsage),
  "/proc/sys/net/ipv4/ping_group_range": value("0\t2147483647"),
  ...Object.assign({}, ...Object.keys(interfaceIndexes).map(pathsOf)),
};
