import { expect, it } from "vitest";
import { publicNamesOf } from "./public-names.ts";

it("has the names of services and images, but no registry or tag", () => {
  const names = publicNamesOf({ shop_primary: { image: "internal.example/postgres:build-17" } });
  expect(names).toEqual(["shop_primary", "postgres"]);
});
