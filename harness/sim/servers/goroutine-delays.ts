/** Keeps the faults that delay threads and goroutines, consults them on behalf of a process, and records their delays. */

import { effectKind } from "../contract/effects.ts";
import { hashText, mix } from "../core/chance.ts";
import type { FaultId } from "../model/fault-target.ts";
import type { ActiveHandler } from "../node/active-handler.ts";
import type { SimNode } from "../node/node.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import { callOf, type Delay, type DelayCoverage, type DelayRule, type NodeDelays } from "./delays.ts";

interface Dependencies {
  readonly handler: ActiveHandler;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
}

interface OwnDelays extends NodeDelays {
  /** This field is read several times for each system call, so it is not a getter. */
  epoch: number;
  readonly rules: Map<FaultId, DelayRule>;
}

export class GoroutineDelays {
  private readonly deps: Dependencies;
  private readonly nodes = new Map<SimNode, OwnDelays>();
  private epochs = 0;
  private lines: Record<keyof DelayCoverage, Set<string>> | undefined;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** Undefined if no server has goroutines. */
  get coverage(): DelayCoverage | undefined {
    return this.lines;
  }

  /** Undefined removes the fault's rule. A delay that has begun runs to its end. */
  setRule(id: FaultId, node: SimNode, rule: DelayRule | undefined): void {
    const own = this.ownOf(node);
    if (rule === undefined) own.rules.delete(id);
    else own.rules.set(id, rule);
    own.epoch = own.rules.size === 0 ? 0 : ++this.epochs;
  }

  of(node: SimNode): NodeDelays {
    return this.ownOf(node);
  }

  private ownOf(node: SimNode): OwnDelays {
    const own = this.nodes.get(node) ?? this.create(node);
    this.nodes.set(node, own);
    return own;
  }

  private create(node: SimNode): OwnDelays {
    const { deps } = this;
    const rules = new Map<FaultId, DelayRule>();
    return {
      epoch: 0,
      rules,
      ran: ({ line }) => {
        if (node.isClient) return;
        this.lines ??= { ran: new Set(), delayed: new Set(), delayedThreads: new Set() };
        this.lines.ran.add(line);
      },
      at(pass) {
        let result: number | undefined;
        for (const [by, rule] of rules) {
          const forUs = rule.delayAt(pass);
          result = forUs ?? result;
          if (!forUs) continue;
          const { line, operation, thread } = pass;
          const call = callOf(line);
          const stack = pass.stack?.();
          const delay: Delay = {
            by,
            forUs,
            line,
            operation,
            ...(thread !== undefined && { thread }),
            ...(call !== undefined && { call }),
            ...(stack !== undefined && { stack }),
          };
          deps.handler.effects.add(effectKind.delay, delay, rule, 0, mix(hashText(pass.line), forUs));
          break;
        }
        return result;
      },
    };
  }

  /** Applies the effect. `cause`: the trace record of the handler. */
  apply(node: SimNode, delay: Delay, rule: DelayRule, hash: number, cause: number): void {
    const { recorder, faultEffects } = this.deps;
    faultEffects.count(delay.by);
    this.lines?.delayed.add(delay.line);
    if (delay.thread !== undefined) this.lines?.delayedThreads.add(delay.thread);
    recorder.addToDigest(digestKind.log, node.key, hash);
    if (recorder.tracing) recorder.record(node.id, cause, { kind: "delay", ...delay });
    rule.onDelay(delay.forUs);
  }
}
