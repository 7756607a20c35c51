/**
 * The one processor that every program sees: an Intel Haswell (x86-64-v3) without RDRAND and TSX. Libraries and compilers choose their
 * code by CPUID, so a run would otherwise depend on the real model. The leaves are those of Intel's manual, volume 2A.
 */

export type Registers = readonly [eax: number, ebx: number, ecx: number, edx: number];

/** The features that the real processor must have, as /proc/cpuinfo names them. */
export const requiredFeatures = ["avx2", "bmi1", "bmi2", "fma", "movbe", "f16c", "aes", "pclmulqdq", "abm", "rdtscp"];

/** What XGETBV returns: the x87, SSE and AVX registers are enabled. */
export const enabledRegisterSets = 0b111;

/** More than the real XSAVE needs with AVX-512. A loader saves all registers that the real processor has, in an area of this size. */
const xsaveBytes = 2_816;
const [lastLeaf, lastExtendedLeaf] = [0xd, 0x8000_0008];

const bits = (...numbers: readonly number[]): number => numbers.reduce((all, bit) => all | (1 << bit), 0) >>> 0;
const textWords = (text: string): number[] => [...new Uint32Array(Uint8Array.from(Buffer.from(text, "latin1")).buffer)];

const [genu, ineI, ntel] = textWords("GenuineIntel") as [number, number, number];
const brand = textWords("Simulated x86-64-v3 processor".padEnd(48, "\0"));
/** Family 6, model 63, stepping 2. */
const signature = 0x306f2;
/** FPU, VME, DE, PSE, TSC, MSR, PAE, MCE, CX8, APIC, SEP, MTRR, PGE, MCA, CMOV, PAT, PSE-36, CLFSH, MMX, FXSR, SSE, SSE2 and HTT. */
export const basicFeatures = bits(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16, 17, 19, 23, 24, 25, 26, 28);
/** SSE3, PCLMULQDQ, SSSE3, FMA, CX16, SSE4.1, SSE4.2, MOVBE, POPCNT, AES, XSAVE, OSXSAVE, AVX and F16C. */
const newerFeatures = bits(0, 1, 9, 12, 13, 19, 20, 22, 23, 25, 26, 27, 28, 29);
/** BMI1, AVX2, BMI2 and ERMS. */
const extendedFeatures = bits(3, 5, 8, 9);

/** With lines of 64 bytes. The types are 1 for data, 2 for instructions, and 3 for both. */
const caches = [
  { type: 1, level: 1, ways: 8, sets: 64 },
  { type: 2, level: 1, ways: 8, sets: 64 },
  { type: 3, level: 2, ways: 8, sets: 512 },
  { type: 3, level: 3, ways: 16, sets: 8_192 },
];

function describeCache(index: number, cpus: number): Registers {
  const cache = caches[index];
  if (cache === undefined) return [0, 0, 0, 0];
  const cores = Math.min(cpus, 64) - 1;
  const sharers = cache.level === 3 ? cores : 0;
  return [
    (cache.type | (cache.level << 5) | bits(8) | (sharers << 14) | (cores << 26)) >>> 0,
    63 | ((cache.ways - 1) << 22),
    cache.sets - 1,
    0,
  ];
}

/** One thread for each core, and all cores in one package. */
function describeTopology(level: number, cpus: number): Registers {
  if (level === 0) return [0, 1, 1 << 8, 0];
  if (level === 1) return [32 - Math.clz32(cpus - 1), cpus, (2 << 8) | 1, 0];
  return [0, 0, level & 0xff, 0];
}

function describeXsave(part: number): Registers {
  if (part === 0) return [enabledRegisterSets, xsaveBytes, xsaveBytes, 0];
  return part === 2 ? [256, 576, 0, 0] : [0, 0, 0, 0];
}

/** The leaves that the C library reads at every start, several of them dozens of times, in the form of `commands.setCpuid`. */
export function usualLeaves(cpus: number): number[][] {
  const plain = [0, 1, 2, 0x8000_0000, 0x8000_0001, 0x8000_0007, lastExtendedLeaf];
  const subleafCounts = [
    [4, caches.length + 1],
    [7, 2],
    [0xb, 3],
    [0xd, 8],
  ] as const;
  const leaves = plain.map((leaf) => [leaf, 0, 0, ...cpuid(leaf, 0, cpus)]);
  for (const [leaf, count] of subleafCounts)
    for (let subleaf = 0; subleaf < count; subleaf++) leaves.push([leaf, subleaf, 0xffff_ffff, ...cpuid(leaf, subleaf, cpus)]);
  return leaves;
}

/** What CPUID returns for the values of EAX and ECX, on a machine with this many processors. */
export function cpuid(leaf: number, subleaf: number, cpus: number): Registers {
  switch (leaf) {
    case 0:
      return [lastLeaf, genu, ntel, ineI];
    case 1:
      return [signature, (8 << 8) | (Math.min(cpus, 255) << 16), newerFeatures, basicFeatures];
    case 2:
      // The descriptor 0xff refers to leaf 4.
      return [0xff01, 0, 0, 0];
    case 4:
      return describeCache(subleaf, cpus);
    case 7:
      return [0, subleaf === 0 ? extendedFeatures : 0, 0, 0];
    case 0xb:
      return describeTopology(subleaf, cpus);
    case 0xd:
      return describeXsave(subleaf);
    case 0x8000_0000:
      return [lastExtendedLeaf, 0, 0, 0];
    case 0x8000_0001:
      // LAHF and LZCNT; SYSCALL, NX, RDTSCP and 64 bits.
      return [0, 0, bits(0, 5), bits(11, 20, 27, 29)];
    case 0x8000_0002:
    case 0x8000_0003:
    case 0x8000_0004:
      return brand.slice(4 * (leaf - 0x8000_0002)).slice(0, 4) as unknown as Registers;
    case 0x8000_0006:
      // 256 KiB at the second level, with 8 ways.
      return [0, 0, (256 << 16) | (6 << 12) | 64, 0];
    case 0x8000_0007:
      // The time-stamp counter is invariant.
      return [0, 0, 0, bits(8)];
    case 0x8000_0008:
      return [(48 << 8) | 46, 0, 0, 0];
    default:
      return [0, 0, 0, 0];
  }
}
