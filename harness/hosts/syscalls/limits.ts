/** The size of a simulated machine, and the limits of its processes. */

/** The most bytes that one call reads from a stream. */
export const maxDataBytes = 2 ** 20;
/** The most bytes that one call reads from a device, or gets from `getrandom`. */
export const maxDeviceBytes = 2 ** 28;
export const maxThreadNameBytes = 15;
/** The hard limit on the descriptors of a process outside a container. */
export const maxDescriptors = 16_384;
/** How much the processes of one start of a program may print. */
export const maxOutputBytes = 128 * 2 ** 20;
/** The memory that a machine reports. */
export const memoryBytes = 8 * 2 ** 30;
/** The size of the main thread's stack. */
export const stackBytes = 8 * 2 ** 20;
/** The user and the group of every process. */
export const userId = 1_000;
