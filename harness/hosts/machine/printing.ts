/** Hooks through which a hosted process reports to its worker thread during a handler. */

export const printing = {
  /** Called as soon as a line is printed, because a handler that never returns leaves no trace of its lines. */
  onLine(_line: string, _node = ""): void {},
  /** Called when the start of an app has made progress, as in "2 of 3 servers are up". */
  onStage(_text: string): void {},
  /** Called with what the start of an app is waiting for, masked, and with "" when it is over. A start that is not stuck also has a summary. */
  onWait(_text: string, _summary?: string): void {},
  /** Tells the watchdog that the handler is not stuck. Only for a process whose work in one handler has limits of its own. */
  onProgress(): void {},
};
