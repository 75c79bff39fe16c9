/* Preloaded into a server: each fsync and fdatasync takes 1.2 s longer while the file named by SLOW_DISK exists. If that file is
   executable, they hang until it is deleted. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

static int slowly(const char *function, int file) {
  const char *mark = getenv("SLOW_DISK");
  if (mark != NULL && access(mark, F_OK) == 0) {
    do {
      usleep(1200 * 1000);
    } while (access(mark, X_OK) == 0);
  }
  return ((int (*)(int)) dlsym(RTLD_NEXT, function))(file);
}

int fsync(int file) { return slowly("fsync", file); }

int fdatasync(int file) { return slowly("fdatasync", file); }
