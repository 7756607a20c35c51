/** A handler gets what a computer in UTC with the locale en-US gives. Both are real processes here, as neither setting can be changed later. */

import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const guards = new URL("../../../dist/harness/sim/contract/guards.js", import.meta.url).href;

const days = [
  "2020-03-01",
  "2020-03",
  "2020",
  "20200",
  "2020-3-1",
  "0099-01-01",
  "2020/03/01",
  "12/25",
  "Mar 1 2020",
  "01-Mar-2020",
  "",
];
const times = ["", "T10:00", "t10:00:00.5", " 10:00", " 10:00:00.5", " 10:00 PM", " 10:00pm"];
const endings = ["", " ", "Z", " z", "+02:00", "-0500", " -5", " +0200", " GMT", "GMT+1", " EST", " (UTC)", " (a", " UTC (b)"];
const texts = days.flatMap((day) =>
  times.flatMap((time) => endings.flatMap((ending) => [day + time + ending, `${time} ${day}${ending}`])),
);

const probe = `() => {
  const date = new Date(Date.UTC(1999, 11, 31, 22, 30));
  const moved = new Date(date);
  moved.setHours(3);
  return [
    date.getHours(), date.getDay(), date.getYear(), date.getTimezoneOffset(), String(date), date.toDateString(), +moved,
    Date.parse("2020-03-01T10:00"), +new Date("March 1, 2020 10:00"), Date.parse("2020-03-01"), Date.parse("2020-03-01T10:00+02:00"),
    date.toLocaleString("de"), date.toLocaleDateString("default", { month: "long" }), date.toLocaleTimeString([], { timeZone: "Asia/Tokyo" }),
    (1234.5).toLocaleString("default"), 12345n.toLocaleString([]), "I".toLocaleLowerCase("default"), [1234.5].toLocaleString("default"),
    ["ı", "i", "I", "İ"].sort(new Intl.Collator().compare), Intl.NumberFormat().format(1234.5), new Intl.NumberFormat("de").format(1234.5),
    new Intl.DateTimeFormat().format(date), new Intl.ListFormat().format(["a", "b"]), new Intl.RelativeTimeFormat().format(1, "day"),
    new (class extends Intl.PluralRules { own = 1 })().own, new Intl.Collator() instanceof Intl.Collator,
    new Date(date).setYear(95), String(new Date(NaN).getTimezoneOffset()), +new date.constructor("2020-03-01T10:00"),
    [new String("2020-03-01T10:00"), { valueOf: () => 5 }, null].map((given) => +new Date(given)), ${JSON.stringify(texts)}.map(Date.parse),
  ];
}`;

function printed(prelude: string, TZ: string, LC_ALL: string): unknown {
  const code = `import * as guards from "${guards}"; ${prelude}; const seen = (${probe})(); guards.leaveHandler(); console.log(JSON.stringify(seen));`;
  const output = execFileSync(process.execPath, ["--input-type=module"], {
    input: code,
    env: { ...process.env, TZ, LC_ALL },
    encoding: "utf8",
  });
  const seen = JSON.parse(output) as unknown[][];
  return [seen.slice(0, -1), seen.at(-1)!.map((time, i) => `${texts[i]}: ${time}`)];
}

const abroad = (prelude: string): unknown => printed(prelude, "Asia/Kolkata", "tr_TR.UTF-8");

// Windows takes the locale from its settings, and not from a variable.
it.skipIf(process.platform === "win32")(
  "fixes the time zone and the locale in handlers and during imports, and restores them",
  () => {
    const [expected, unguarded] = [printed("", "UTC", "en_US.UTF-8"), abroad("")];
    expect(unguarded).not.toEqual(expected);
    expect(abroad("guards.setGuards(); guards.enterHandler()")).toEqual(expected);
    expect(abroad("guards.importing(true)")).toEqual(expected);
    expect(abroad("guards.setGuards()()")).toEqual(unguarded);
  },
);
