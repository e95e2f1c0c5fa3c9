#!/usr/bin/python3 -I
"""Publishes each key to a stream with three replicas, and moves to the next server after a failure."""

import itertools
import os
import sys

sys.path.append("/usr/lib/moult/files")
from client import Client

login = [os.environ[name] for name in ("MOULT_CA_FILE", "MOULT_USER", "MOULT_PASSWORD")]
addresses = itertools.cycle(os.environ["MOULT_MEMBERS"].split())
client = None
has_stream = False

for line in sys.stdin:
    key = line.strip()
    try:
        client = client or Client(next(addresses), *login)
        # Created only once, so that a stream that is lost cannot come back empty.
        if not has_stream:
            client.create_stream("rehearsal")
            has_stream = True
        client.request("rehearsal", key)
        print("ok", key, flush=True)
    except OSError as error:
        print(key, error, file=sys.stderr)
        client = None
