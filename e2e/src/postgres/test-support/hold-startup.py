"""Waits on a node for PostgreSQL's next startup process, and suspends it, as if its recovery took long.

Usage: hold-startup.py SECONDS [kill]. With `kill`, the running postmaster is killed first.
"""
import os
import signal
import sys
import time
from contextlib import suppress
from pathlib import Path


def read_postmaster():
    with suppress(OSError, ValueError):
        return int(Path('/var/lib/moult/data/postgres/17/postmaster.pid').read_text().split('\n')[0])
    return None


def find_startup(postmaster):
    with suppress(OSError):
        for child in Path(f'/proc/{postmaster}/task/{postmaster}/children').read_text().split():
            if 'startup' in Path(f'/proc/{child}/cmdline').read_text():
                return int(child)
    return None


if sys.argv[2:] == ['kill']:
    os.kill(read_postmaster(), signal.SIGKILL)
while (startup := find_startup(read_postmaster())) is None:
    time.sleep(0.002)
os.kill(startup, signal.SIGSTOP)
print('suspended the startup process', flush=True)
time.sleep(int(sys.argv[1]))
with suppress(ProcessLookupError):
    os.kill(startup, signal.SIGCONT)
