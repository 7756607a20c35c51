/** The constants and structures of Linux's asynchronous I/O. See linux/aio_abi.h. */

import { wordIn } from "./structures.ts";

export const IOCB_CMD_PREAD = 0;
export const IOCB_CMD_PWRITE = 1;
export const IOCB_CMD_FSYNC = 2;
export const IOCB_CMD_FDSYNC = 3;
export const IOCB_CMD_POLL = 5;
export const IOCB_CMD_PREADV = 7;
export const IOCB_CMD_PWRITEV = 8;
export const IOCB_FLAG_RESFD = 1;
export const AIO_RING_MAGIC = 0xa10a10a1;

/** The offset of `aio_key` in a struct iocb, which the kernel sets to 0. */
export const iocbKeyOffset = 8;
export const iocbBytes = 64;

/** struct iocb. */
export interface Iocb {
  readonly address: number;
  /** The program's own 64 bits, which come back in the event. */
  readonly data: Buffer;
  /** RWF_DSYNC and so on. */
  readonly transferFlags: number;
  readonly command: number;
  readonly fd: number;
  /** The address of the bytes or of a list of struct iovec, or the events to poll for. */
  readonly buffer: number;
  /** The number of bytes, or of struct iovec. */
  readonly count: number;
  readonly offset: number;
  readonly reserved: number;
  /** The eventfd that counts its completion. */
  readonly resultFd: number | undefined;
}

/** Decodes the struct iocb that was read from `address`. */
export function decodeIocb(address: number, bytes: Buffer): Iocb {
  return {
    address,
    data: Buffer.from(bytes.subarray(0, 8)),
    transferFlags: bytes.readInt32LE(12),
    command: bytes.readUInt16LE(16),
    fd: bytes.readInt32LE(20),
    buffer: wordIn(bytes, 24),
    count: wordIn(bytes, 32),
    offset: wordIn(bytes, 40),
    reserved: wordIn(bytes, 48),
    resultFd: (bytes.readUInt32LE(56) & IOCB_FLAG_RESFD) === 0 ? undefined : bytes.readInt32LE(60),
  };
}
