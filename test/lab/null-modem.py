"""null-modem.py PATH PATH: joins two pseudo-terminals, and links the paths to them.

It stops forwarding while the first PATH with the suffix ".hold" exists, and ends with its input.
"""
import os
import select
import sys

ends = []
for path in sys.argv[1:]:
    master, slave = os.openpty()
    os.set_blocking(master, False)
    os.spawnlp(os.P_WAIT, "stty", "stty", "-F", os.ttyname(slave), "raw", "-echo")
    os.symlink(os.ttyname(slave), path + ".new")
    os.rename(path + ".new", path)
    ends.append(master)

try:
    while True:
        held = os.path.exists(sys.argv[1] + ".hold")
        for end in select.select([0] + ([] if held else ends), [], [], 0.2)[0]:
            if end == 0:
                sys.exit()
            try:
                os.write(ends[1 - ends.index(end)], os.read(end, 4096))
            except BlockingIOError:
                pass  # Nothing reads the other end.
finally:
    # The numbers of the terminals are reused, so no link to them may remain.
    for path in sys.argv[1:]:
        if os.path.islink(path):
            os.unlink(path)
