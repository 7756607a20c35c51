import { expect, it } from "vitest";
import { movedBy } from "./moments.ts";

it.each([
  [{ what: "send", name: "rare", nth: 3 }, 2, 5],
  [{ what: "step", name: "db: sync log", nth: 2 }, -4, 1],
  [{ what: "step", name: "rare", nth: 1 }, 1, 1],
  [{ what: "start", nth: 1 }, 1, 1],
])("moves %j by %d to the occurrence %d", (moment, occurrences, nth) => {
  expect(movedBy({ moment }, occurrences).moment).toEqual({ ...moment, nth });
});
