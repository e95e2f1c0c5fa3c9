#!/usr/bin/python3 -I
"""Prints the keys in one server's own replica of the stream."""

import os
import sys

sys.path.append("/usr/lib/moult/files")
from client import Client

login = [os.environ[name] for name in ("MOULT_CA_FILE", "MOULT_USER", "MOULT_PASSWORD")]
for key in Client(os.environ["MOULT_ADDRESS"], *login).read_own_copy("rehearsal"):
    print(key)
