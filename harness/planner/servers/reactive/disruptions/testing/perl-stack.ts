/** A web server and a database in Perl, which exchange single letters. */

import { composeProject } from "../../../../../hosts/containers/common/testing/compose-project.ts";
import { object } from "../../../../../hosts/containers/kubernetes/manifests/testing/samples.ts";
import { installedFiles, shellFiles } from "../../../../../hosts/images/testing/build.ts";

export const listen = 'socket(L, 2, 1, 0); setsockopt(L, 1, 2, 1); bind(L, pack("Snx12", 2, 80)); listen(L, 99);';

/** `options` runs for each new socket D. `ask` connects if it has to, and returns nothing after an error. */
export function program(lines: string, options = ""): { image: string; command: string[] } {
  const text = `$SIG{PIPE} = $SIG{CHLD} = "IGNORE"; $SIG{TERM} = sub { exit };
    sub dial { $a = gethostbyname("db"); socket(D, 2, 1, 0); setsockopt(D, 1, 21, pack("qq", 1, 0)); ${options};
      $a && connect(D, pack("Sna4x8", 2, 80, $a)) }
    sub ask { ($up ||= dial()) && syswrite(D, $_[0]) && sysread(D, $got, 1) and return $got; close D; $up = 0 }
    sub nap { select(undef, undef, undef, $_[0]) }
    ${lines}`;
  return { image: "perl", command: ["perl", "-e", text.replaceAll("$", () => "$$")] };
}

/**
 * L takes a lock that is stored, T one that expires after 100 s, and S one that ends with its connection. U releases them. W is any other commit.
 * R lets the next six D fail, which it counts only in memory.
 */
const db = program(`${listen}
  pipe(OUT, IN); fcntl(OUT, 4, 2048);
  while (accept(C, L)) {
    next if fork;
    while (sysread(C, $x, 1)) {
      $y = "y";
      unlink "/lock" if $x eq "U" || $x eq "T" && time - (stat "/lock")[9] > 100;
      if ($x =~ /[LT]/) { if (-e "/lock") { $y = "n" } else { open(F, ">/lock"); syscall(74, fileno F) } }
      if ($x eq "S") { open(F, ">/session"); $y = "n" unless flock(F, 6) }
      syscall(74, fileno F) if $x =~ /[UW]/ && open(F, ">/other");
      syswrite(IN, "x" x 6) if $x eq "R";
      $y = "n" if $x eq "D" && sysread(OUT, $x, 1);
      close F if $x eq "U";
      syswrite(C, $y);
    }
    exit;
  }`);

/** It runs `start` before it listens. Each request queries the database, or runs `query`. */
export function web(start: string, options = "", query = 'ask("q")'): ReturnType<typeof program> {
  const serve = `while (accept(C, L)) {
    sysread(C, $x, 9999); $status = ${query} ? 200 : 500;
    syswrite(C, "HTTP/1.1 $status X\\r\\nConnection: close\\r\\nContent-Length: 0\\r\\n\\r\\n"); close C }`;
  return program(`${start}; ${listen} ${serve}`, options);
}

interface Row {
  readonly name: string;
  readonly omission?: string;
  readonly caveat?: string;
  readonly afterFaultUs?: number;
  readonly resumption: { readonly kind: string; readonly reason?: string };
}

const scenario = {
  connect: "http://web/",
  workload: { requests: { operations: 10, within: "2s" } },
  supports: ["host-failure"],
  faults: ["tolerated"],
};

/** Seed 1 disrupts db, and seed 2 disrupts web. */
export function perlStack() {
  const own = composeProject(() => [{ name: "perl", layers: [shellFiles(), installedFiles(["perl"])] }]);
  async function run(seed: number, options = "") {
    const result = await own.seedquake(`run s.yaml --workers 1 --shrink none --seed ${seed} ${options}`.trim());
    const rows = (): Row[] => JSON.parse(own.read("reports/summary.json")).campaigns[0].metrics.search.disruptions;
    return { ...result, row: (name: string) => rows().find((one) => one.name === name)! };
  }
  function compose(server: object, seed: number, more: object = {}, others: Readonly<Record<string, object>> = {}, options = "") {
    const restart = "always";
    const users = Object.entries({ web: server, ...others }).map(([name, one]) => [
      name,
      { restart, ...one, depends_on: ["db"] },
    ]);
    const services = { db: { ...db, restart }, ...Object.fromEntries(users) };
    own.describe({ services, volumes: { data: {} } }, { ...scenario, ...more });
    return run(seed, options);
  }
  function pods(server: object, seed: number, spec: object = {}, more: object = {}) {
    const objects = Object.entries({ db, web: server }).flatMap(([name, container]) => [
      object("Service", name, { spec: { clusterIP: "None", selector: { name }, ports: [{ port: 80 }] } }),
      {
        ...object("Pod", name, { spec: { containers: [{ name, ...container }], ...(name === "web" && spec) } }),
        metadata: { name, labels: { name } },
      },
    ]);
    own.write("m.yaml", objects.map((one) => JSON.stringify(one)).join("\n---\n"));
    own.write("s.yaml", JSON.stringify({ ...scenario, kubernetes: "./m.yaml", images: ["./images.tar"], runs: 1, ...more }));
    return run(seed);
  }
  return { ...own, compose, pods };
}
