// System V semaphores. See probe.h.

#include "probe.h"
#include <sys/sem.h>

#define OPERATE(...) ({ struct sembuf list[] = {__VA_ARGS__}; RAW(semop, set, list, COUNT(list)); })
#define TAKE(index, flags) OPERATE({index, -1, flags})
#define GIVE(index) OPERATE({index, 1, 0})

static int set;

static void show_values(int line) {
  unsigned short values[3] = {0};
  RAW(semctl, set, 0, GETALL, values);
  SAY("%d: values %d %d %d", line, values[0], values[1], values[2]);
}

static void set_values(int a, int b, int c) { RAW(semctl, set, 0, SETALL, ((unsigned short[]){a, b, c})); }

static void await_waiters(int index, int command, int count) {
  while (RAW(semctl, set, index, command) != count) usleep(200);
}

static void keys(void) {
  int key = 0x5e000000 + getpid();
  TRY(semget, key, 1, 0600);
  TRY(semget, key, 0, IPC_CREAT | 0600);
  TRY(semget, key, -1, IPC_CREAT | 0600);
  TRY(semget, key, 1 << 20, IPC_CREAT | 0600);
  int id = TRY(semget, key, 2, IPC_CREAT | IPC_EXCL | 0640);
  if (id < 0) abort();
  TRY(semget, key, 2, IPC_CREAT | IPC_EXCL | 0600);
  TRY(semget, key, 3, 0);
  SHOW(RAW(semget, key, 0, 0) == id);
  struct semid_ds status;
  CALL(semctl, id, 0, IPC_STAT, &status);
  SHOW(status.sem_perm.__key == key && status.sem_perm.uid == geteuid() && status.sem_perm.cgid == getegid());
  SAY("%o %lu %d %d", status.sem_perm.mode, status.sem_nsems, status.sem_otime != 0, labs(status.sem_ctime - time(0)) < 1000);
  status.sem_perm.mode = 07600;
  CALL(semctl, id, 0, IPC_SET, &status);
  CALL(semop, id, (&(struct sembuf){1, 0, 0}), 1);
  CALL(semctl, id, 0, IPC_STAT, &status);
  SAY("%o %d", status.sem_perm.mode, status.sem_otime != 0);
  CALL(semctl, id, 0, IPC_RMID);
  CALL(semctl, id, 0, GETVAL);
  TRY(semget, key, 0, 0);
}

static void errors(void) {
  static struct sembuf many[5000];
  CALL(semop, set, many, 0);
  CALL(semop, set, many, COUNT(many));
  CALL(semop, set, BAD_ADDRESS, 1);
  CALL(semop, -1, many, 1);
  SHOW(GIVE(3));
  CALL(semtimedop, set, many, 1, BAD_ADDRESS);
  CALL(semtimedop, set, many, 1, (&(struct timespec){0, -1}));
  CALL(semctl, set, 3, GETVAL);
  CALL(semctl, set, -1, SETVAL, 1);
  CALL(semctl, set, 0, SETVAL, -1);
  CALL(semctl, set, 0, SETVAL, 32768);
  CALL(semctl, set, 0, SETALL, ((unsigned short[]){1, 1, 40000}));
  CALL(semctl, set, 0, GETALL, BAD_ADDRESS);
  // The rest of union semun may hold anything.
  CALL(semctl, set, 1, SETVAL, 0x7654321000000005);
  show_values(__LINE__);
  SHOW(RAW(semctl, set, 1, GETPID) == getpid());
  CALL(semctl, set, 2, GETPID);
}

static void on_alarm(int signal, siginfo_t *info, void *context) {}

static void waits(void) {
  set_values(0, 1, 0);
  CALL(semtimedop, set, (&(struct sembuf){0, -1, 0}), 1, (&(struct timespec){0, 2000000}));
  CALL(semtimedop, set, (&(struct sembuf){1, 0, 0}), 1, (&(struct timespec){0, 0}));
  IN_CHILD(on_signal(SIGALRM, on_alarm, SA_RESTART); ualarm(2000, 2000); long result = TAKE(0, 0); ualarm(0, 0); SHOW(result));
  CALL(semctl, set, 0, GETNCNT);

  // The first waiter gets the semaphore, before the one that has given it can take it back.
  pid_t first = SPAWN(_exit(TAKE(0, 0)));
  await_waiters(0, GETNCNT, 1);
  pid_t second = SPAWN(_exit(TAKE(0, 0)));
  await_waiters(0, GETNCNT, 2);
  GIVE(0);
  SHOW(TAKE(0, IPC_NOWAIT));
  SHOW(RAW(semctl, set, 0, GETPID) == first);
  show_end(__LINE__, first);
  kill(second, SIGKILL);
  show_end(__LINE__, second);
  GIVE(0);
  show_values(__LINE__);

  // A zero that lasts only for a moment is seen, and one waiter can release another.
  set_values(0, 1, 0);
  first = SPAWN(_exit(OPERATE({1, 0, 0})));
  await_waiters(1, GETZCNT, 1);
  second = SPAWN(_exit(OPERATE({0, -1, 0}, {1, -1, 0})));
  await_waiters(0, GETNCNT, 1);
  CALL(semctl, set, 1, GETNCNT);
  CALL(semctl, set, 0, SETVAL, 1);
  GIVE(1);
  show_end(__LINE__, first);
  show_end(__LINE__, second);
  show_values(__LINE__);

  first = SPAWN(_exit(TAKE(2, 0) < 0 && errno == EINTR));
  await_waiters(2, GETNCNT, 1);
  kill(first, SIGSTOP);
  waitpid(first, 0, WUNTRACED);
  GIVE(2);
  show_values(__LINE__);
  kill(first, SIGCONT);
  show_end(__LINE__, first);
}

static void *take_in_thread(void *unused) { return (void *)TAKE(0, SEM_UNDO); }

static void undo(void) {
  set_values(2, 0, 0);
  IN_CHILD(TAKE(0, SEM_UNDO); IN_CHILD(); show_values(__LINE__));
  show_values(__LINE__);
  IN_CHILD(pthread_t thread; pthread_create(&thread, 0, take_in_thread, 0); pthread_join(thread, 0); show_values(__LINE__));
  IN_CHILD(TAKE(0, SEM_UNDO); execl("/proc/self/exe", "probe", "0", "end", NULL));
  show_values(__LINE__);
  IN_CHILD(TAKE(0, SEM_UNDO); RAW(semctl, set, 0, SETVAL, 7));
  IN_CHILD(OPERATE({1, 3, SEM_UNDO}); TAKE(1, 0));
  show_values(__LINE__);

  set_values(1, 0, 0);
  pid_t holder = SPAWN(TAKE(0, SEM_UNDO); GIVE(1); pause());
  TAKE(1, 0);
  pid_t waiter = SPAWN(_exit(TAKE(0, 0)));
  await_waiters(0, GETNCNT, 1);
  kill(holder, SIGKILL);
  show_end(__LINE__, holder);
  show_end(__LINE__, waiter);
  show_values(__LINE__);
}

static void random_operations(void) {
  for (int i = 0; i < 25; i++) {
    struct sembuf list[3];
    int count = 1 + below(3);
    for (int j = 0; j < count; j++)
      list[j] = (struct sembuf){below(3), PICK(-20000, -2, -1, -1, 0, 1, 1, 2, 20000), IPC_NOWAIT | PICK(0, SEM_UNDO)};
    CALL(semop, set, list, count);
    if (below(20) == 0) CALL(semctl, set, 1, SETVAL, 3);
    show_values(__LINE__);
  }
}

int main(int count, char **argv) {
  if (count > 2) return 0;
  begin(argv);
  keys();
  set = TRY(semget, IPC_PRIVATE, 3, 0600);
  if (set < 0) abort();
  errors();
  waits();
  undo();
  for (int i = 0; i < 8; i++) {
    random_state += below(1000);
    IN_CHILD(random_operations());
    show_values(__LINE__);
  }
  set_values(0, 0, 0);
  pid_t waiter = SPAWN(_exit(TAKE(0, 0) < 0 && errno == EIDRM));
  await_waiters(0, GETNCNT, 1);
  CALL(semctl, set, 0, IPC_RMID);
  show_end(__LINE__, waiter);
}
