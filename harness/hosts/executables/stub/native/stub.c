// The real process behind a simulated one. It has no C library and one real thread. It reports each system call and each fault of the
// program to the simulator, and then obeys commands until one resumes the program. It decides nothing by itself.
//
// ../protocol.ts describes the messages. After a change, run `npm run stub` and commit the executable.

#include <asm/unistd.h>

typedef long word;

enum { COMMANDS = 3, REPORTS = 4 };
enum { BEGIN_TURN, CALL, TRY_CALL, SET_REGISTER, SAVE, LOAD, SET_FS, WRITE, READ, GET_CONTEXT, PUT_CONTEXT, FORK, RESUME, SKIP_YIELDS,
       SET_CPUID };
enum { R8, R9, R10, R11, R12, R13, R14, R15, RDI, RSI, RBP, RBX, RDX, RAX, RCX, RSP, RIP, EFLAGS, SEGMENTS, ERROR };
enum { SIGILL = 4, SIGTRAP = 5, SIGBUS = 7, SIGFPE = 8, SIGSEGV = 11, SIGPIPE = 13, SIGPROF = 27, SIGSYS = 31 };
enum { SI_KERNEL = 0x80, EINTR = 4, WNOHANG = 1, TRAP_FLAG = 0x100, AUDIT_ARCH_X86_64 = 0xc000003e };
// Reported in the place of a signal: the thread has used up its clock readings or its spins; or a single step has skipped a sched_yield.
enum { YIELD = 65, SKIPPED_YIELD = 66 };
enum { MAX_THREADS = 4096, SLOT_BYTES = 4096, STACK_WINDOW = 512, BUFFER_WINDOW = 8192, PATH_WINDOW = 256, HOOKS = 4, LEAVES = 32 };
// The XSAVE area up to the end of AVX, which every processor lays out alike, and the part that only the kernel may fill.
enum { FP_BYTES = 832, FP_KERNEL_START = 464, FP_HEADER = 512, FP_AVX = 576 };
enum { TICK_US = 10000, PAUSE_COST = 32 };

struct context { word flags, link, stack[3], r[23]; char *fp; };                             // The start of ucontext_t.
struct info { int number, error, code, padding; word address; int call; unsigned arch; };    // The start of siginfo_t.
struct command { word kind, a, b, c, d, e, f, g; };
struct report {
  word signal, number, args[6], rip, rsp, now, spins_left, ticks, failure, pause;
  word stack_length, buffer_address, buffer_length;
  char data[STACK_WINDOW + BUFFER_WINDOW];
};
struct leaf { unsigned leaf, subleaf, subleaf_mask, eax, ebx, ecx, edx; };
struct slot { word r[SEGMENTS]; char fp[SLOT_BYTES - 8 * SEGMENTS]; };

// What the last BEGIN_TURN has set. The times are in ns.
static word tid, now, limit, step, wall, is_stepping, yields_left;
static word first_now;
// What SET_CPUID has set.
static word leaf_count, all_spins;
static struct leaf leaves[LEAVES];
// The address and the stack pointer of the last PAUSE in this turn.
static word pause_rip, pause_rsp;
__attribute__((used)) static word spins_left, hook_targets[HOOKS];

static word ticks, has_reported, failure, has_fsgsbase, is_fork;
static struct report report;
static struct slot slots[MAX_THREADS + 1];
static char own_stack[1 << 17] __attribute__((aligned(64)));
static char scratch[4096];
static struct { word have, used; char bytes[1 << 16]; } inbox;

// real_call has the only instruction that the filter lets reach the kernel. copy returns how many bytes a fault has left uncopied.
// A hook stands before a function that takes a lock, and ends the turn of a thread that calls it very often.
word real_call(word number, word a, word b, word c, word d, word e, word f);
word copy(void *to, const void *from, word length);
asm(".text\n"
    "real_call: mov %rdi, %rax; mov %rsi, %rdi; mov %rdx, %rsi; mov %rcx, %rdx; mov %r8, %r10; mov %r9, %r8; mov 8(%rsp), %r9\n"
    "real_syscall: syscall\n"
    "after_real_syscall: ret\n"
    "restore: mov $15, %eax; jmp real_syscall\n"
    "copy: mov %rdx, %rcx\n"
    "copying: rep movsb\n"
    "after_copying: mov %rcx, %rax; ret\n"
    ".p2align 5\n"
    "hooks:\n"
    ".irp i, 0, 1, 2, 3\n"
    "subq $1, spins_left(%rip); jns 1f; int $0x90\n"
    "1: jmp *hook_targets + 8 * \\i(%rip)\n"
    ".p2align 5\n"
    ".endr\n"
    ".globl _start\n"
    "_start: mov %rsp, %rdi; and $-16, %rsp; call start\n");
__attribute__((visibility("hidden"))) extern char real_syscall[], after_real_syscall[], copying[], after_copying[], restore[], hooks[];

#define CALL5(name, a, b, c, d, e, ...) real_call(__NR_##name, (word)(a), (word)(b), (word)(c), (word)(d), (word)(e), 0)
#define SYS(...) CALL5(__VA_ARGS__, 0, 0, 0, 0, 0)

static word min(word a, word b) { return a < b ? a : b; }

// Linux adds the CPU time of a child to that of its parent only if the parent waits for it.
static void reap_children(word options) {
  while (SYS(wait4, -1, 0, options) > 0) continue;
}

// The first process adopts all others, and its channel is closed together with theirs.
static void leave(void) {
  reap_children(is_fork ? WNOHANG : 0);
  SYS(exit_group, 0);
}

// The channel. The process ends when the simulator has closed it, for whatever reason.

static void send(const void *bytes, word length) {
  while (length > 0) {
    word count = SYS(write, REPORTS, bytes, length);
    if (count == -EINTR) continue;
    if (count <= 0) leave();
    bytes = (const char *)bytes + count;
    length -= count;
  }
}

// Bytes that cannot be stored are dropped. The simulator has checked the address.
static void receive(void *to, word length) {
  while (length > 0) {
    if (inbox.used == inbox.have) {
      word count = SYS(read, COMMANDS, inbox.bytes, sizeof inbox.bytes);
      if (count == -EINTR) continue;
      if (count <= 0) leave();
      inbox.have = count;
      inbox.used = 0;
    }
    word count = min(length, inbox.have - inbox.used);
    copy(to, inbox.bytes + inbox.used, count);
    to = (char *)to + count;
    inbox.used += count;
    length -= count;
  }
}

static void send_word(word value) { send(&value, sizeof value); }

// Sends pieces, each after its length. A short piece is the last.
static void send_memory(const char *from, word length) {
  static struct { word length; char bytes[(1 << 16) - 8]; } piece;
  for (;;) {
    word wanted = min(length, sizeof piece.bytes);
    piece.length = wanted - copy(piece.bytes, from, wanted);
    send(&piece, sizeof piece.length + piece.length);
    if (piece.length < (word)sizeof piece.bytes) return;
    from += wanted;
    length -= wanted;
  }
}

// Contexts

// The kernel notes the size of the XSAVE area inside it.
static word size_of_fp(const char *fp) { return min(((const unsigned *)(fp + FP_KERNEL_START))[1], sizeof slots[0].fp); }

static void save(struct context *c, struct slot *slot) {
  copy(slot->r, c->r, sizeof slot->r);
  copy(slot->fp, c->fp, size_of_fp(c->fp));
}

static void load(struct context *c, struct slot *slot) {
  copy(c->r, slot->r, sizeof slot->r);
  copy(c->fp, slot->fp, size_of_fp(c->fp));
}

static void get_context(struct context *c) {
  copy(scratch, c->r, 8 * SEGMENTS);
  copy(scratch + 8 * SEGMENTS, c->fp, FP_BYTES);
  send(scratch, 8 * SEGMENTS + FP_BYTES);
}

static void put_context(struct context *c) {
  receive(c->r, 8 * SEGMENTS);
  receive(scratch, FP_BYTES);
  copy(c->fp, scratch, FP_KERNEL_START);
  copy(c->fp + FP_AVX, scratch + FP_AVX, FP_BYTES - FP_AVX);
  // The x87, SSE and AVX registers are all to be restored.
  c->fp[FP_HEADER] |= 7;
}

// Commands

static void start_ticks(void) {
  word every[4] = {0, TICK_US, 0, TICK_US};
  SYS(setitimer, 2 /* ITIMER_PROF */, every);
}

// The descriptors 5 to 8 are two new pipes, which become the channel of the child.
static void fork_process(void) {
  reap_children(WNOHANG);
  word pid = SYS(fork, 0);
  if (pid == 0) {
    SYS(dup2, 5, COMMANDS);
    SYS(dup2, 8, REPORTS);
    is_fork = 1;
    ticks = 0;
    start_ticks();
  }
  for (int fd = 5; fd <= 8; fd++) SYS(close, fd);
  if (pid != 0) send_word(pid);
}

static void obey(struct context *c) {
  for (;;) {
    struct command o;
    receive(&o, sizeof o);
    switch (o.kind) {
      case BEGIN_TURN:
        tid = o.a;
        now = first_now = o.b;
        limit = o.c;
        step = o.d;
        wall = o.e * 1000000000 + o.f;
        spins_left = o.g;
        yields_left = pause_rip = 0;
        break;
      case SKIP_YIELDS:
        yields_left = o.a;
        first_now = -1;
        break;
      case SET_CPUID:
        leaf_count = o.a;
        all_spins = o.b;
        receive(leaves, o.a * sizeof leaves[0]);
        break;
      case RESUME:
        is_stepping = o.a;
        if (is_stepping) c->r[EFLAGS] |= TRAP_FLAG;
        return;
      case CALL: {
        word result = real_call(o.a, o.b, o.c, o.d, o.e, o.f, o.g);
        if (result < 0 && failure == 0) failure = o.a * 4096 - result;
        break;
      }
      case TRY_CALL: send_word(real_call(o.a, o.b, o.c, o.d, o.e, o.f, o.g)); break;
      case SET_REGISTER: c->r[o.a] = o.b; break;
      case SAVE: save(c, &slots[o.a]); break;
      case LOAD: load(c, &slots[o.a]); break;
      case SET_FS:
        if (has_fsgsbase) asm volatile("wrfsbase %0" : : "r"(o.a));
        else SYS(arch_prctl, 0x1002 /* ARCH_SET_FS */, o.a);
        break;
      case WRITE: receive((void *)o.a, o.b); break;
      case READ: send_memory((const char *)o.a, o.b); break;
      case GET_CONTEXT: get_context(c); break;
      case PUT_CONTEXT: put_context(c); break;
      case FORK: fork_process(); break;
    }
  }
}

// The clock. Each reading moves it on. Past the limit, the simulator gets the call, and may let another thread run.

// An ordinary system call, which the filter traps.
static word trapped_call(word number, word a, word b) {
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b) : "rcx", "r11", "memory");
  return number;
}

// These three are the functions of the vDSO, and run on the program's stack.
static word read_clock(int id, word *time) {
  int is_wall = id == 0 /* CLOCK_REALTIME */ || id == 5 /* CLOCK_REALTIME_COARSE */;
  if (now >= limit || id < 0 || id > 7 /* CLOCK_BOOTTIME */) return trapped_call(__NR_clock_gettime, id, (word)time);
  now += step;
  word ns = is_wall ? now + wall : now;
  time[0] = ns / 1000000000;
  time[1] = ns % 1000000000;
  return 0;
}

static word read_time_of_day(word *time, word *zone) {
  if (now >= limit || time == 0 || zone != 0) return trapped_call(__NR_gettimeofday, (word)time, (word)zone);
  read_clock(0, time);
  time[1] /= 1000;
  return 0;
}

static word read_seconds(word *seconds) {
  word time[2];
  read_clock(0, time);
  if (seconds != 0) *seconds = time[0];
  return time[0];
}

// Traps

// The simulator begins a new turn after a CPUID, so it gets those for which that makes a difference, and the leaves that are not here.
static int emulate_cpuid(word *r) {
  if (now != first_now || spins_left != all_spins) return SIGSEGV;
  for (struct leaf *one = leaves; one < leaves + leaf_count; one++) {
    if (one->leaf != (unsigned)r[RAX] || one->subleaf != (r[RCX] & one->subleaf_mask)) continue;
    r[RAX] = one->eax;
    r[RBX] = one->ebx;
    r[RCX] = one->ecx;
    r[RDX] = one->edx;
    r[RIP] += 2;
    return 0;
  }
  return SIGSEGV;
}

// Handles RDTSC and RDTSCP, which count at 1 GHz, and PAUSE and CPUID, whose first byte the simulator has replaced by INT. Returns the
// signal to report, or 0 if the program goes on.
static int emulate(word *r) {
  unsigned char code[3] = {0};
  copy(code, (void *)r[RIP], sizeof code);
  if (code[0] == 0xcd && code[1] == 0xa2) return emulate_cpuid(r);
  if (code[0] == 0xcd && code[1] == 0x90) {
    pause_rip = r[RIP];
    pause_rsp = r[RSP];
    r[RIP] += 2;
    spins_left -= PAUSE_COST;
    return spins_left < 0 ? YIELD : 0;
  }
  int is_rdtscp = code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9;
  if (!is_rdtscp && !(code[0] == 0x0f && code[1] == 0x31)) return SIGSEGV;
  now += step;
  r[RAX] = now & 0xffffffff;
  r[RDX] = now >> 32;
  r[RIP] += is_rdtscp ? 3 : 2;
  if (is_rdtscp) r[RCX] = 0;
  return now >= limit ? YIELD : 0;
}

// Adds the memory that the simulator is most likely to ask for, which saves it a round trip.
static void add_windows(word *r) {
  word address = 0, length = 0;
  switch (r[RAX]) {
    case __NR_write: case __NR_pwrite64: case __NR_sendto:
      address = r[RSI];
      length = r[RDX] < 0 || r[RDX] > BUFFER_WINDOW ? 0 : r[RDX];
      break;
    case __NR_futex:
      address = r[RDI];
      length = 4;
      break;
    case __NR_poll: case __NR_ppoll: case __NR_open: case __NR_stat: case __NR_lstat: case __NR_access: case __NR_readlink:
    case __NR_execve: case __NR_unlink: case __NR_chmod:
      address = r[RDI];
      length = PATH_WINDOW;
      break;
    case __NR_openat: case __NR_newfstatat: case __NR_statx: case __NR_writev: case __NR_rt_sigprocmask: case __NR_connect:
      address = r[RSI];
      length = PATH_WINDOW;
      break;
  }
  // The 128 bytes below the stack pointer may be in use too.
  word stack = r[RSP] - 128, needs_stack = r[RAX] == __NR_sched_yield;
  for (int i = 0; i < 6; i++) needs_stack |= (unsigned long)(report.args[i] - stack) < STACK_WINDOW;
  if (needs_stack) report.stack_length = STACK_WINDOW - copy(report.data, (char *)stack, STACK_WINDOW);
  report.buffer_address = address;
  report.buffer_length = address == 0 ? 0 : length - copy(report.data + report.stack_length, (char *)address, length);
}

static void send_report(int signal, struct info *info, word *r) {
  report.signal = signal;
  report.stack_length = report.buffer_length = 0;
  if (signal == SIGSYS) {
    static const char registers[] = {RDI, RSI, RDX, R10, R8, R9};
    // A call through INT 0x80 has other numbers.
    report.number = info->arch == AUDIT_ARCH_X86_64 ? (int)r[RAX] : -1;
    for (int i = 0; i < 6; i++) report.args[i] = r[(int)registers[i]];
    add_windows(r);
  } else {
    report.number = info->code;
    report.args[0] = info->address;
    report.args[1] = r[ERROR];
  }
  report.rip = r[RIP];
  report.rsp = r[RSP];
  report.now = now;
  report.spins_left = spins_left;
  report.ticks = ticks;
  report.failure = failure;
  report.pause = pause_rsp == r[RSP] + 8 ? pause_rip : 0;
  send(&report, report.data - (char *)&report + report.stack_length + report.buffer_length);
}

static void on_signal(int signal, struct info *info, struct context *c) {
  word *r = c->r;
  if (r[RIP] == (word)copying && (signal == SIGSEGV || signal == SIGBUS)) {
    r[RIP] = (word)after_copying;
    return;
  }
  if (signal == SIGPROF) {
    // Only a program that has computed for a whole tick is reported.
    word is_busy = !has_reported;
    ticks++;
    has_reported = 0;
    if (!is_busy || is_stepping) return;
  } else if (info->code <= 0) {
    // A signal from a real process is no part of the run.
    return;
  }
  if (is_stepping) {
    r[EFLAGS] &= ~TRAP_FLAG;
    if (signal == SIGSYS) r[R11] &= ~TRAP_FLAG;
  }
  if (signal == SIGSYS && r[RAX] == __NR_gettid && now < limit) {
    // A third of the JVM's calls.
    now += step;
    r[RAX] = tid;
    signal = 0;
  }
  if (signal == SIGSYS && r[RAX] == __NR_sched_yield && yields_left > 0) {
    yields_left--;
    r[RAX] = 0;
    signal = is_stepping ? SKIPPED_YIELD : 0;
  }
  if (signal == SIGSEGV && info->code == SI_KERNEL) signal = emulate(r);
  if (signal == 0 && !is_stepping) return;
  if (signal != SIGPROF) has_reported = 1;
  send_report(signal, info, r);
  obey(c);
}

// Start

static word install_filter(void) {
  enum { LOAD_WORD = 0x20, IF_EQUAL = 0x15, RETURN = 0x06, ALLOW = 0x7fff0000, TRAP = 0x00030000, AT_POINTER = 8 };
  word allowed = (word)after_real_syscall;
  struct { short code; char then, otherwise; unsigned value; } rules[] = {
      {LOAD_WORD, 0, 0, AT_POINTER},     {IF_EQUAL, 0, 3, allowed & 0xffffffff},
      {LOAD_WORD, 0, 0, AT_POINTER + 4}, {IF_EQUAL, 0, 1, allowed >> 32},
      {RETURN, 0, 0, ALLOW},             {RETURN, 0, 0, TRAP},
  };
  word filter[2] = {sizeof rules / sizeof rules[0], (word)rules};
  word result = SYS(prctl, 26 /* PR_SET_TSC */, 2 /* PR_TSC_SIGSEGV */);
  if (result == 0) result = SYS(prctl, 38 /* PR_SET_NO_NEW_PRIVS */, 1);
  if (result == 0) result = SYS(seccomp, 1 /* SECCOMP_SET_MODE_FILTER */, 4 /* SECCOMP_FILTER_FLAG_SPEC_ALLOW */, filter);
  return result;
}

static void install_handlers(void) {
  static const char handled[] = {SIGILL, SIGTRAP, SIGBUS, SIGFPE, SIGSEGV, SIGPROF, SIGSYS};
  // SA_SIGINFO, SA_ONSTACK, SA_RESTORER, and SA_NODEFER so that `copy` can fault inside the handler.
  word action[4] = {(word)on_signal, 0x4c000004, (word)restore, 1L << (SIGPROF - 1)};
  word stack[3] = {(word)own_stack, 0, sizeof own_stack}, ignore[4] = {1}, no_signals = 0;
  SYS(sigaltstack, stack);
  for (unsigned i = 0; i < sizeof handled; i++) SYS(rt_sigaction, handled[i], action, 0, 8);
  SYS(rt_sigaction, SIGPIPE, ignore, 0, 8);
  SYS(rt_sigprocmask, 2 /* SIG_SETMASK */, &no_signals, 0, 8);
}

__attribute__((used)) static void start(word *stack) {
  word *auxiliary = stack + stack[0] + 2;
  while (*auxiliary != 0) auxiliary++;
  for (auxiliary++; auxiliary[0] != 0; auxiliary += 2)
    if (auxiliary[0] == 26 /* AT_HWCAP2 */) has_fsgsbase = auxiliary[1] & 2;
  word no_core[2] = {0, 0};
  SYS(setrlimit, 4 /* RLIMIT_CORE */, no_core);
  // No signal of the terminal reaches it or its forks.
  SYS(setpgid, 0, 0);
  // Its descendants stay its own, and are reaped, when their parents end.
  SYS(prctl, 36 /* PR_SET_CHILD_SUBREAPER */, 1);
  for (int fd = 5; fd < 64; fd++) SYS(close, fd);
  install_handlers();
  word greeting[] = {install_filter(),   (word)scratch,          (word)hooks,       (word)hook_targets,
                     (word)read_clock,   (word)read_time_of_day, (word)read_seconds};
  send(greeting, sizeof greeting);
  if (greeting[0] != 0) SYS(exit_group, 1);
  // Where the processor can, this also traps a CPUID that the simulator has not found.
  SYS(arch_prctl, 0x1012 /* ARCH_SET_CPUID */, 0);
  // The first report. Every new process is a fork of this one.
  asm volatile("ud2");
}
