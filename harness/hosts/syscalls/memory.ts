/** The memory of a process. The methods throw the Failure EFAULT. */
export interface Memory {
  read(address: number, length: number): Buffer;
  /** Text that ends with a zero, without that. @throws Failure ENAMETOOLONG */
  readText(address: number): Buffer;
  /** Returns the number of bytes. */
  write(address: number, bytes: Uint8Array): number;
}
