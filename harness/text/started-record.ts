/** The record on a machine's disk by which it recognises its first start. No program sees it, so stories leave it out. */
export const startedRecord = "(started)";
