#!/usr/bin/python3 -I
"""Creates the stream that holds Moult's marker."""

import os
import sys
from pathlib import Path

sys.path.append("/usr/lib/moult/files")
from client import Client

secrets = Path(os.environ["MOULT_SECRETS"])
password = (secrets / "MARKER_PASSWORD").read_text().strip()
client = Client(os.environ["MOULT_ADDRESS"], secrets / "ca.pem", "marker", password)
client.create_stream("marker", max_msgs=1)
