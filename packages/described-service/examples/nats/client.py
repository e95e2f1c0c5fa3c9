"""A small NATS client for this folder's scripts, because Debian has no command-line client."""

import json
import socket
import ssl
import uuid

PORT = 4222
TIMEOUT_SECONDS = 1
# Each attempt has a chance of one in the number of replicas, which is at most five.
PLACEMENT_ATTEMPTS = 100


class RequestError(OSError):
    """The server refused a request, or no server handles its subject."""


class Client:
    """One TLS connection to one server. Every failure is an OSError."""

    def __init__(self, address, ca_file, user, password):
        self.address = address
        self.subscription = 0
        plain = socket.create_connection((address, PORT), TIMEOUT_SECONDS)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # The server sends its INFO line before the TLS handshake.
        plain.makefile("rb").readline()
        context = ssl.create_default_context(cafile=ca_file)
        self.lines = context.wrap_socket(plain, server_hostname=address).makefile("rwb")
        login = {"user": user, "pass": password}
        options = {"verbose": False, "headers": True, "no_responders": True}
        self.write(f"CONNECT {json.dumps(login | options)}")

    def write(self, *lines):
        self.lines.write("".join(f"{line}\r\n" for line in lines).encode())
        self.lines.flush()

    def send(self, subject, body):
        """Publishes a request, whose replies `receive` returns."""
        inbox = f"_INBOX.{uuid.uuid4().hex}"
        payload = "" if body is None else json.dumps(body)
        # Each request has its own subscription, so that a late reply is not taken for the next one's.
        previous, self.subscription = self.subscription, self.subscription + 1
        self.write(f"UNSUB {previous}", f"SUB {inbox} {self.subscription}")
        self.write(f"PUB {subject} {inbox} {len(payload)}", payload)

    def receive(self):
        """Returns the body of the next reply."""
        while line := self.lines.readline().decode():
            operation, *fields = line.split()
            if operation == "PING":
                self.write("PONG")
            elif operation == "-ERR":
                raise RequestError(line.strip())
            elif operation in ("MSG", "HMSG"):
                message = self.lines.read(int(fields[-1]) + 2).decode()
                if int(fields[1]) != self.subscription:
                    continue
                if operation == "HMSG":
                    # These scripts set no headers, so this is a status such as 503.
                    raise RequestError(message.strip())
                return json.loads(message)
        raise ConnectionError(f"{self.address} closed the connection")

    def request(self, subject, body=None):
        """Returns JetStream's reply. For a message to a stream, that is its acknowledgement."""
        self.send(subject, body)
        reply = self.receive()
        if "error" in reply:
            raise RequestError(f"{subject}: {reply['error']['description']}")
        return reply

    def create_stream(self, name, **limits):
        """Creates a stream with three replicas for the subject `name`, unless it exists."""
        config = {"name": name, "subjects": [name], "storage": "file", "num_replicas": 3}
        self.request(f"$JS.API.STREAM.CREATE.{name}", config | limits)

    def read_own_copy(self, stream):
        """Returns the messages in the connected server's own replica of a stream."""
        consumer = self.create_local_consumer(stream)
        name, count = f"{stream}.{consumer['name']}", consumer["num_pending"]
        if count > 0:
            self.send(f"$JS.API.CONSUMER.MSG.NEXT.{name}", {"batch": count})
        messages = [self.receive() for _ in range(count)]
        self.request(f"$JS.API.CONSUMER.DELETE.{name}")
        return messages

    def create_local_consumer(self, stream):
        """A consumer reads the replica on its own server, which NATS picks at random."""
        config = {"ack_policy": "none", "num_replicas": 1, "mem_storage": True}
        for _ in range(PLACEMENT_ATTEMPTS):
            consumer = self.request(
                f"$JS.API.CONSUMER.CREATE.{stream}", {"stream_name": stream, "config": config}
            )
            if consumer["cluster"]["leader"] == self.address:
                return consumer
            self.request(f"$JS.API.CONSUMER.DELETE.{stream}.{consumer['name']}")
        raise RequestError(f"{self.address} serves no replica of {stream}")
