/**
 * Decides which redirects with 307 or 308 are followed. They ask the client to repeat its request elsewhere.
 *
 * Some frameworks also use 307 to send a client to their log-in or maintenance page. That page responds with 200, which would acknowledge
 * a write that was never performed. So after the start, a client follows only to the paths to which it was sent without faults.
 */

import { valuePattern } from "../../../check/servers/requests.ts";
import { withoutQuery } from "./cookies.ts";
import type { Response } from "./response.ts";

export const isMove = ({ status }: Response): boolean => status === 307 || status === 308;

/** These parts differ between two writes. */
const varying = new RegExp(`${valuePattern}|[\\da-f]{8}(?:-[\\da-f]{4}){3}-[\\da-f]{12}`, "gi");

export class Moves {
  private readonly paths: Set<string>;
  /** Until `stopLearning`, every target is allowed and recorded. */
  private isLearning = true;

  constructor(known: readonly string[] = []) {
    this.paths = new Set(known);
  }

  stopLearning(): void {
    this.isLearning = false;
  }

  get known(): string[] {
    return [...this.paths];
  }

  readonly allows = (target: string): boolean => {
    const path = withoutQuery(target).replace(varying, "*");
    if (this.isLearning) this.paths.add(path);
    return this.paths.has(path);
  };
}
