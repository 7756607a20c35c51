// With `node --require`, this makes seedquake believe that it runs on macOS with arm64. It is no test of macOS itself.
// Node.js and other packages still see the real platform, so that their native parts load.
const fs = require("node:fs");

function isCalledBySeedquake(getter) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder = {};
  Object.assign(Error, { stackTraceLimit: 1, prepareStackTrace: (_error, [frame]) => frame?.getFileName() ?? "" });
  Error.captureStackTrace(holder, getter);
  const file = holder.stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return !/^node:|node_modules[\\/](?!seedquake[\\/])/.test(file);
}

for (const [name, pretended] of Object.entries({ platform: "darwin", arch: "arm64" })) {
  const real = process[name];
  const get = () => (isCalledBySeedquake(get) ? pretended : real);
  Object.defineProperty(process, name, { get, configurable: true, enumerable: true });
}

// macOS has neither /proc nor /sys.
const hide = (path) => (typeof path === "string" && /^\/(?:proc|sys)(?:\/|$)/.test(path) ? `/absent${path}` : path);
for (const name of ["readFileSync", "readdirSync", "readlinkSync", "openSync", "existsSync", "statSync", "lstatSync"]) {
  const real = fs[name];
  fs[name] = (path, ...rest) => real(hide(path), ...rest);
}
require("node:module").syncBuiltinESMExports();
