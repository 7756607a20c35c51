/** The public exports of the history checker. */

export type { Anomaly, ConsistencyResult, Dependency } from "./anomaly.ts";
export type { History, Operation } from "./history.ts";
export { checkLinearizable, type LinearizabilityBudget, type LinearizabilityResult } from "./linearizable.ts";
export type { Model } from "./model.ts";
export { models } from "./models/registry.ts";
export {
  type CasRegisterInput,
  casRegister,
  type KeyValueInput,
  keyValue,
  type RegisterInput,
  register,
  type Scalar,
} from "./models.ts";
export { type Asked, DidNotHappen, type HistoryEvent, HistoryRecorder, type OpenOperation } from "./recorder.ts";
export { HistoryError } from "./search/order.ts";
export { checkTransactions, type IsolationOptions, type IsolationResult } from "./transactions/isolation.ts";
export { type IsolationLevel, isolationLevels } from "./transactions/levels.ts";
export type { TransactionModel, TransactionStep } from "./transactions/steps.ts";
export { checkBankTotal } from "./weak/bank.ts";
export { checkKafka, checkTotalQueue } from "./weak/delivery.ts";
export { checkSequential, checkStaleness } from "./weak/orders.ts";
export { checkConvergence, checkCounterBounds, checkSetFull } from "./weak/replicas.ts";
export { checkSessions, type SessionGuarantee } from "./weak/sessions.ts";
