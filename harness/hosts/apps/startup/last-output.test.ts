import { expect, it } from "vitest";
import { LastLines, LastResponse } from "./last-output.ts";

const mask = (text: string) => text.replaceAll("hunter2hunter2", "***");
const data = (bytes: string, n = 0, c = -1) => ({ type: "data", kind: "data", c, n, ack: 0, bytes }) as const;

function selected(...lines: string[]): string[] {
  const output = new LastLines();
  for (const line of lines) output.add(line);
  return output.select();
}

it("keeps each error once, also behind a long shutdown", () => {
  const start = (i: number) => [`[ERROR] cannot bind port ${i}`, ...Array(300).fill("[INFO] closing")];
  expect(selected(...Array.from({ length: 20 }, (_, i) => start(i)).flat())).toEqual(["cannot bind port 19"]);
});

it("keeps the reason before a usage text or a stack", () => {
  const usage = [..."ghijklmn"].flatMap((letter) => [`Section ${letter}:`, `  --${letter} does something`]);
  const lines = selected("unknown flag ***", ...usage);
  expect(lines[0]).toBe("unknown flag ***");
  expect(lines).toHaveLength(6);
});

it("joins the segments of the last response in order, and masks a secret that spans them", () => {
  const response = new LastResponse();
  expect(response.describe(mask)).toBeUndefined();
  response.onReceived("db", data("+OK"));
  response.onSent(data("GET", 0, 1));
  for (const part of [data("hunter2\r\n", 2), data("-ERR hunter2", 1), data("-ERR hunter2", 1)]) response.onReceived("db", part);
  response.onSent(data("GET", 1, 1));
  expect(response.describe(mask)).toBe("from db: -ERR ***");
});

it("quotes the text within a binary response, and both ends of a long one", () => {
  const response = new LastResponse();
  response.onReceived("db", data("E\0\0\x1b\xffthe role does not exist\0"));
  expect(response.describe(mask)).toBe("from db: (binary data) the role does not exist");
  response.onReceived("db", data(`400 ${"x".repeat(5_000)} no length`, 0, -2));
  expect(response.describe(mask)).toMatch(/^from db: 400 x{96} \.\.\. x{230} no length$/);
});

it("keeps an indented cause, but no frames", () => {
  expect(selected("cannot load", "  at main", "", "Caused by:", "    missing field").join(" ")).toMatch(
    /^cannot load Caused by: +missing field$/,
  );
});

it("keeps the details that follow an error", () => {
  expect(selected("[ERROR] bad file", "sync allways", "expected always or never")).toHaveLength(3);
});

it("keeps the cause at the end of a long error", () => {
  const [line] = selected(`[ERROR] cannot start: ${"while creating a bean: ".repeat(30)}the lock is taken`);
  expect(line).toMatch(/^cannot start: .* characters truncated.*the lock is taken$/);
});
