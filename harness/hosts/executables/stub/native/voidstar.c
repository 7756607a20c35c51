// Stands in for /usr/lib/libvoidstar.so: see files/sdk-library.ts. It uses no C library, so one build serves glibc and musl.
#include <asm/unistd.h>
#include <linux/fcntl.h>

typedef unsigned long word;

static long system_call(long number, word first, word second, word third) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
  return number;
}

// It keeps no descriptor open, since a program may close all that it does not know.
void fuzz_json_data(const char *text, word length) {
  long fd = system_call(__NR_open, (word) "/.seedquake/sdk.jsonl", O_WRONLY | O_CLOEXEC, 0);
  system_call(__NR_write, fd, (word)text, length);
  system_call(__NR_close, fd, 0, 0);
}

void fuzz_flush(void) {}

word fuzz_get_random(void) {
  word value = 0;
  system_call(__NR_getrandom, (word)&value, sizeof value, 0);
  return value;
}

// Instrumented programs need these to load. Their coverage is not used.
word init_coverage_module(word edges, const char *symbols) { return 0; }
_Bool notify_coverage(word edge) { return 0; }
void __sanitizer_cov_trace_pc_guard_init(unsigned *first, unsigned *end) {}
void __sanitizer_cov_trace_pc_guard(unsigned *guard) {}
void __sanitizer_cov_trace_pc_guard_internal(unsigned *guard, word edge) {}
