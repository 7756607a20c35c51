/** Builds the command that runs a program in new network, mount and process namespaces. Everything that it starts is isolated with it. */

import { existsSync, mkdtempSync, readlinkSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { homedir, hostname, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { ancestorsOf, isWithin, realPathOf } from "../../common/paths.ts";
import { makeScratchFolder } from "../../common/process-folders.ts";
import { namespaceOptions, sandboxMarker } from "./availability.ts";
import { copyOf, type Mount, overlayOf, readOnly, writable } from "./project-mounts.ts";
import { repositoryOf, socketsIn, systemFolders, toolchainsOf } from "./visible.ts";

/** What a sandbox contains besides the system's folders and the toolchains. Each path is the same inside and outside. */
export interface Sandbox {
  /** Its whole repository is visible, and what is written there is discarded. */
  readonly project: string;
  /** The same for further projects, such as the old version in an upgrade. */
  readonly otherProjects?: readonly string[];
  /** Names that lead to 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** Further files and folders that can be read. */
  readonly readable?: readonly string[];
  /** Folders in which writes are kept and sockets work. They must be seedquake's own. */
  readonly writable?: readonly string[];
  /** Where there is no overlay, `node_modules` and virtual environments are read-only. This copies them too, which can take seconds. */
  readonly copiesPackages?: boolean;
  /** A temporary folder to remove after the sandbox has ended, if the calling process was killed meanwhile. */
  readonly orphaned?: string;
}

/** Empty in a sandbox, and writable. Clients of MySQL on Red Hat look for its socket in the last one. */
const scratchFolders = ["/tmp", "/var/tmp", "/run", "/dev/shm", "/var/lib/mysql"];
const devices = ["null", "zero", "full", "random", "urandom"].map((name) => `/dev/${name}`);
const links = {
  [sandboxMarker]: "/dev/null",
  "/var/run": "/run",
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
};

/** Runs outside the sandbox and outlasts its caller, so that the scratch folder is removed even after a SIGKILL of that. */
const cleaner = `scratch=$1 orphaned=$2; shift 2
trap : INT TERM HUP
"$@"; status=$?
PATH=/usr/bin:/bin:$PATH
rm -rf "$scratch" 2>/dev/null || { sleep 1; chmod -R u+rwX "$scratch"; rm -rf "$scratch"; }
read -r _ _ _ parent _ < /proc/$$/stat
[ -z "$orphaned" ] || [ "$parent" = "$PPID" ] || rm -rf "$orphaned"
exit $status`;

const link = (path: string, target: string): Mount => ({ path, options: ["--symlink", target, path] });

/** The file that replaces one in /etc. If that is a link, such as into /run, the link stays and its target is replaced. */
function replaced(path: string, text: string, scratch: string): Mount[] {
  const file = join(mkdtempSync(join(scratch, "etc-")), "file");
  writeFileSync(file, text);
  const target = realPathOf(path);
  // Without these files, the C library's defaults lead to our resolver too.
  return target === undefined ? [] : [readOnly(target, file)];
}

function nameFiles(hosts: readonly string[], scratch: string): Mount[] {
  const odd = hosts.find((host) => !/^[\w.-]+$/.test(host));
  if (odd !== undefined) throw new Error(`expected a host name such as db.internal, found ${JSON.stringify(odd)}`);
  const lines = [...new Set(["localhost", hostname(), ...hosts])].map((host) => `127.0.0.1 ${host}\n`);
  return [
    ...replaced("/etc/hosts", lines.join(""), scratch),
    ...replaced("/etc/resolv.conf", "nameserver 127.0.0.1\nsearch .\noptions timeout:5 attempts:1\n", scratch),
    ...replaced("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n", scratch),
  ];
}

/** Programs look their user up, and the directory service that may know it cannot be reached. Root has another id inside. */
function userFiles(scratch: string): Mount[] {
  const options = namespaceOptions();
  const [uid, gid] = ["--uid", "--gid"].map((name) => options[options.indexOf(name) + 1]);
  const name = /^[\w.@-]+$/.exec(process.env["USER"] ?? "")?.[0] ?? (process.getuid!() === 0 ? "root" : "user");
  return [
    ...replaced("/etc/passwd", `${name}:x:${uid}:${gid}::${homedir()}:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n`, scratch),
    ...replaced("/etc/group", `${name}:x:${gid}:\nnogroup:x:65534:\n`, scratch),
  ];
}

/** Those that lie within no other one. */
function outermost(paths: readonly string[]): string[] {
  const all = new Set(paths);
  return [...all].filter((path) => !ancestorsOf(dirname(path)).some((above) => all.has(above)));
}

/** Folders are mounted where they really are, so the symbolic links on the way to them must exist too. */
function linksTo(path: string, depth = 0): Mount[] {
  return ancestorsOf(path).flatMap((step) => {
    const place = join(realPathOf(dirname(step)) ?? "/", step.slice(dirname(step).length));
    if (depth > 8 || (realPathOf(place) ?? place) === place) return [];
    const target = resolve(dirname(place), readlinkSync(place));
    return [link(place, target), ...linksTo(target, depth + 1)];
  });
}

function mountsOf(sandbox: Sandbox, env: NodeJS.ProcessEnv, scratch: string): Mount[] {
  const real = (paths: readonly string[]): string[] => paths.flatMap((path) => realPathOf(path) ?? []);
  const projects = [sandbox.project, ...(sandbox.otherProjects ?? [])].map((path) => resolve(path));
  const repositories = outermost(real(projects).map(repositoryOf));
  const isInRepository = (path: string): boolean => repositories.some((repository) => isWithin(path, repository));
  const named = [
    ...new Set(projects.flatMap((project) => toolchainsOf(project, env))),
    ...(sandbox.readable ?? []).map((path) => resolve(path)),
  ];
  const own = (sandbox.writable ?? []).map((path) => resolve(path));
  const system = outermost(real(systemFolders));
  const readable = outermost(real(named)).filter(
    (path) => ![...repositories, ...system].some((folder) => isWithin(path, folder)),
  );
  const temporary = [homedir(), tmpdir(), env["HOME"], env["TMPDIR"]].flatMap((path) =>
    path?.startsWith("/") ? resolve(path) : [],
  );
  const empty = [...new Set([...scratchFolders, ...real(temporary)])].filter((path) => path !== "/" && !isInRepository(path));
  const copies: string[] = [];
  const project = repositories.flatMap((repository) => {
    const overlay = overlayOf(repository, real(projects).find((one) => isWithin(one, repository))!);
    if (overlay !== undefined) return [overlay];
    copies.push(repository);
    return copyOf(repository, join(scratch, `project-${copies.length}`), scratch, sandbox.copiesPackages === true);
  });
  // The innermost mount decides whether a socket is the machine's own, and so can be reached.
  const shown = [...system, ...readable, ...project.map(({ path }) => path).filter((path) => !copies.includes(path))];
  const isShown = (path: string): boolean => {
    const nearest = ancestorsOf(path).find((one) => [shown, empty, copies, real(own)].some((list) => list.includes(one)));
    return nearest !== undefined && shown.includes(nearest);
  };
  // An overlay does not connect to the sockets and pipes below it, so one search is enough there.
  const overlaid = repositories.filter((repository) => !copies.includes(repository));
  const sockets = socketsIn(copies, [...overlaid, ...readable]).filter(isShown);
  const ways = [...systemFolders, ...named, ...own, ...temporary, ...projects].flatMap((path) => linksTo(path));
  const isMissing = ({ path }: Mount): boolean => !isShown(path) && !isInRepository(path) && !(path in links);
  return [
    ...empty.map((path) => writable(path, mkdtempSync(join(scratch, "empty-")))),
    ...[...system, ...readable].map((path) => readOnly(path)),
    ...project,
    ...real(own).map((path) => writable(path)),
    ...devices.filter(existsSync).map((path) => ({ path, options: ["--dev-bind", path, path] })),
    ...Object.entries(links).map(([path, target]) => link(path, target)),
    ...new Map(ways.filter(isMissing).map((way) => [way.path, way])).values(),
    ...nameFiles(sandbox.hosts ?? [], scratch),
    ...userFiles(scratch),
    ...sockets.map((path) => readOnly(path, "/dev/null")),
  ].sort((a, b) => ancestorsOf(a.path).length - ancestorsOf(b.path).length);
}

/**
 * Prepares a sandbox, and returns the command line that runs `program` in it and removes it afterwards. Only `launch` may call it.
 * `cwd`: default is the working directory, or the project if that is not within the repository.
 * @throws if the project cannot be copied or searched
 */
export function sandboxCommand(
  sandbox: Sandbox,
  program: readonly string[],
  cwd: string | undefined,
  env: NodeJS.ProcessEnv,
): string[] {
  const project = realpathSync(sandbox.project);
  const scratch = realpathSync(makeScratchFolder());
  try {
    const options = [
      ...namespaceOptions(),
      ...mountsOf(sandbox, env, scratch).flatMap((mount) => mount.options),
      // The kernel lets root change its settings in /proc/sys, whatever its id is inside.
      ...["--proc", "/proc", "--remount-ro", "/proc", "--remount-ro", "/"],
      ...["--chdir", cwd ?? (isWithin(process.cwd(), repositoryOf(project)) ? process.cwd() : project)],
    ];
    return ["/bin/sh", "-c", cleaner, "sh", scratch, sandbox.orphaned ?? "", "bwrap", ...options, "--", ...program];
  } catch (error) {
    rmSync(scratch, { recursive: true, force: true });
    throw error;
  }
}
