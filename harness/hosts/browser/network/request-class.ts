/**
 * A page's `Request`. That of Node.js takes only absolute URLs, and its signal follows the given one only until the request is collected
 * as garbage. An abort would then be lost, at a time that no seed decides.
 */

import { standingFor } from "../../nodejs/builtins/like.ts";
import { pageVersions } from "./call.ts";

/** Gives `request` a signal that is aborted with `source`, for as long as that exists. */
function follow(request: Request, source: AbortSignal | null | undefined): Request {
  if (source == null || source.aborted) return request;
  const controller = new AbortController();
  source.addEventListener("abort", () => controller.abort(source.reason), { once: true });
  return Object.defineProperty(request, "signal", { value: controller.signal, configurable: true });
}

/** Node's types declare `clone` as a property, which a subclass could not define as a method. */
const Base: new (input: URL | Request, init?: RequestInit) => object = Request;

/** `absolute` resolves the first argument of the constructor. */
export function createRequestClass(absolute: (input: unknown) => URL | Request): unknown {
  class PageRequest extends Base {
    constructor(input: unknown, init?: RequestInit) {
      super(absolute(input), init);
      if (input instanceof Request) pageVersions.set(this, pageVersions.get(input));
      follow(this as unknown as Request, init?.signal === undefined && input instanceof Request ? input.signal : init?.signal);
    }

    clone(this: Request): Request {
      const copy: Request = Object.setPrototypeOf(Request.prototype.clone.call(this), PageRequest.prototype);
      pageVersions.set(copy, pageVersions.get(this));
      return follow(copy, this.signal);
    }
  }
  return standingFor(Request, Object.defineProperty(PageRequest, "name", { value: "Request" }));
}
