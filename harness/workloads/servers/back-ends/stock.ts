/** stock: clients buy from a small stock, which is filled again now and then. Nothing may be sold that is not there. */

import type { Model } from "../../../check/model.ts";
import { inBursts } from "./bursts.ts";

type StockOp = { readonly f: "restock" | "buy"; readonly quantity: number } | { readonly f: "read" };

/** The state is what is left. */
const model: Model<number, StockOp, unknown> = {
  name: "stock",
  init: 0,
  step(left, op, output) {
    if (op.f === "read") return output === undefined || output === left ? left : undefined;
    if (op.f === "restock") return left + op.quantity;
    const isThere = op.quantity <= left;
    if (output !== undefined && output !== isThere) return undefined;
    return isThere ? left - op.quantity : left;
  },
  readOnly: (op, output) => op.f === "read" || (op.f === "buy" && output === false),
};

export const stock = inBursts<StockOp>({
  name: "stock",
  doc: "Clients `restock` and `buy` a `quantity` of one item, which starts out of stock, and `read` what is left. `buy` returns true, or false if too little is left.",
  operation({ choice }) {
    const quantity = 1 + (choice % 2);
    return choice < 18 ? { f: "restock", quantity } : choice < 54 ? { f: "buy", quantity } : { f: "read" };
  },
  read: { f: "read" },
  words: (op) => (op.f === "read" ? "read" : `${op.f} ${op.quantity}`),
  model,
});
