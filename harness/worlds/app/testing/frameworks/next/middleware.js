// It runs in a context of node:vm. Runs repeat only if that has the simulated clock and randomness.

import { NextResponse } from "next/server";

export function middleware() {
  return NextResponse.next({ headers: { "x-request-id": `${Date.now()}-${Math.random()}` } });
}
