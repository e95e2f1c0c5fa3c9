"""Decides whether a leader whose data volume has stalled is fenced. A service's fence-hook describes the members, and prints `decide`."""
import os
import socket
import struct
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

# Members are a few milliseconds apart. A slower answer counts as none, and the query is repeated.
TIMEOUT_SECONDS = 2

# The source port for which fence.sh signals a working volume.
SIGNAL_PORT = 1022

# Another voting member. `problem` says why it cannot vote and acknowledge writes, and is None if it can.
Peer = namedtuple('Peer', 'address problem may_lead')


def has_working_volume(address):
    """Whether a member signals that its volume works. A closed port looks the same, so the member must also answer a query."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        # Closing with a reset leaves no connection in TIME_WAIT, which would block the next probe.
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
        probe.settimeout(TIMEOUT_SECONDS)
        try:
            probe.bind(('', SIGNAL_PORT))
            probe.connect((address, int(os.environ['FENCE_PEER_PORT'])))
        except OSError as error:
            return isinstance(error, ConnectionRefusedError)
    return False


def query_peers(addresses, query):
    """Queries the other voting members. `query` returns a Peer for an address, or raises."""

    def query_peer(address):
        try:
            peer = query(address)
        except Exception:  # Every client library has errors of its own.
            return Peer(address, 'does not answer', False)
        if peer.problem is None and not has_working_volume(address):
            return peer._replace(problem='does not report a working volume')
        return peer

    with ThreadPoolExecutor(max(1, len(addresses))) as pool:
        return list(pool.map(query_peer, addresses))


def decide(peers):
    """The decision for a leader. Safety rule: the others must form a majority without it, and one of them must be able to lead."""
    ready = [peer for peer in peers if peer.problem is None]
    if 2 * len(ready) <= len(peers) + 1:
        problems = [f'{peer.address} {peer.problem}' for peer in peers if peer.problem is not None]
        return f"blocked {', '.join(problems) or 'the other members are no majority'}"
    if not any(peer.may_lead for peer in ready):
        return 'blocked no other member may lead'
    return 'due'
