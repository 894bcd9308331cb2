"""An NFS client that appends numbered lines to FILE, and prints each number that the server has stored.

It opens and locks the file only once, so a stale file handle or a lost lock ends it with an error.
"""
import fcntl
import os
import sys
import time

LINES_MAX = 1000000
PAUSE = 0.2

file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_SYNC, 0o644)
fcntl.lockf(file, fcntl.LOCK_EX)
for number in range(1, LINES_MAX + 1):
    os.write(file, b'%d\n' % number)
    print(number, flush=True)
    time.sleep(PAUSE)
