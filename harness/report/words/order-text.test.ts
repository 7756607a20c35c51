import { expect, it } from "vitest";
import { orderText } from "./order-text.ts";

it("describes broken connections for an app's process, and the order for a protocol's node", () => {
  expect(orderText("reset c1")).toBe("loses its connections to c1");
  expect(orderText("drop c1")).toBe("loses its connections to c1, which does not notice");
  expect(orderText("add-server")).toBe("receives the order add-server");
});
