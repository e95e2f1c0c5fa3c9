#!/usr/bin/python3 -I
"""The description's calls that need the NATS protocol. The first argument names the command."""

import json
import os
import sys
from pathlib import Path

sys.path.append("/usr/lib/moult/files")
from client import Client

ADDRESS = os.environ["MOULT_ADDRESS"]
SECRETS = Path(os.environ["MOULT_SECRETS"])
MARKER_STREAM = "marker"
# While clients write, one follower is often a few log entries behind, and NATS then calls it not
# current. Waiting for no lag at all would block a busy cluster's upgrade.
MAX_LAG_ENTRIES = 100
# A leader sends a heartbeat every second.
MAX_SILENCE_NANOSECONDS = 2_000_000_000


def connect(user):
    password = (SECRETS / f"{user.upper()}_PASSWORD").read_text().strip()
    return Client(ADDRESS, SECRETS / "ca.pem", user, password)


def query_servers():
    """Returns the JetStream report of each server that answers, by the server's name."""
    client = connect("system")
    details = {"accounts": True, "streams": True, "consumer": True, "config": True}
    client.send("$SYS.REQ.SERVER.PING.JSZ", details)
    reports = {}
    try:
        for _ in os.environ["MOULT_MEMBERS"].split():
            reply = client.receive()
            reports[reply["server"]["name"]] = reply["data"]
    except TimeoutError:
        pass  # A server without a report counts as a replica that is not current.
    return reports


def list_groups(report):
    """Yields the name and the Raft state of the metadata, each stream and each durable consumer."""
    yield "metadata", report["meta_cluster"]
    for account in report.get("account_details", []):
        for stream in account.get("stream_detail", []):
            name = f"{account['name']}/{stream['name']}"
            yield name, stream["cluster"]
            for consumer in stream.get("consumer_detail", []):
                if "durable_name" in consumer["config"]:
                    yield f"{name}/{consumer['name']}", consumer["cluster"]


def is_current(follower):
    # `active` is the time since the follower's last reply, or 0 if it has never replied.
    is_replying = 0 < follower["active"] < MAX_SILENCE_NANOSECONDS
    return follower["current"] or (is_replying and follower.get("lag", 0) <= MAX_LAG_ENTRIES)


def describe_group(name, views):
    """Returns a group's replicas as its leader sees them, because only it knows their progress."""
    leader = views[ADDRESS][name].get("leader")
    view = views.get(leader, {}).get(name, {})
    if leader is None or view.get("leader") != leader:
        return {"name": name, "replicas": [], "current": []}
    replicas, current = [leader], [leader]
    for follower in view.get("replicas", []):
        replicas.append(follower["name"])
        # A leader reports a stopped follower as current for some seconds more.
        if is_current(follower) and name in views.get(follower["name"], {}):
            current.append(follower["name"])
    return {"name": name, "replicas": replicas, "current": current}


def print_groups():
    """Prints the Raft groups that have a replica on this server."""
    views = {server: dict(list_groups(report)) for server, report in query_servers().items()}
    groups = [describe_group(name, views) for name in views[ADDRESS]]
    print(json.dumps(groups, separators=(",", ":")))


def write_marker(marker):
    connect("marker").request(MARKER_STREAM, marker)


def print_marker():
    """Prints this server's copy of the marker. The stream keeps only its last message."""
    print(*connect("marker").read_own_copy(MARKER_STREAM))


COMMANDS = {"groups": print_groups, "write-marker": write_marker, "read-marker": print_marker}
COMMANDS[sys.argv[1]](*sys.argv[2:])
