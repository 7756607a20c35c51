/** The calls with which a program waits for descriptors by itself. */

import type { CallTable } from "../support.ts";
import { epollCalls } from "./epoll.ts";
import { eventfdCalls } from "./eventfd.ts";
import { pollCalls } from "./poll.ts";
import { timerfdCalls } from "./timerfd.ts";

export const pollingCalls: CallTable = { ...pollCalls, ...epollCalls, ...eventfdCalls, ...timerfdCalls };
