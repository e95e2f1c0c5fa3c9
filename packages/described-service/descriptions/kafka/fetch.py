# Reads a partition from one broker, which may be a follower. No client library lets its caller choose the replica.
# The formats are those of https://kafka.apache.org/protocol, and of RFC 5802 for SCRAM.
import base64
import hashlib
import hmac
import io
import secrets
import socket
import ssl
import struct
from collections.abc import Iterator

SASL_HANDSHAKE, SASL_AUTHENTICATE = (17, 1), (36, 1)
# From version 11, a consumer may fetch from a follower.
FETCH = (1, 11)
FETCH_BYTES = 4 * 1024 * 1024


class Reader(io.BytesIO):
    """Decodes the protocol's types."""

    def unpack(self, layout: str) -> tuple:
        return struct.unpack(layout, self.read(struct.calcsize(layout)))

    def read_sized(self, layout: str) -> bytes:
        return self.read(max(self.unpack(layout)[0], 0))

    def read_varint(self) -> int:
        value = shift = 0
        while True:
            (byte,) = self.read(1)
            value |= (byte & 0x7F) << shift
            if byte < 0x80:
                return (value >> 1) ^ -(value & 1)
            shift += 7


def pack_sized(layout: str, content: bytes) -> bytes:
    return struct.pack(layout, len(content)) + content


class Broker:
    """An authenticated connection to one broker."""

    def __init__(self, host: str, port: int) -> None:
        context = ssl.create_default_context(cafile=CONNECTION["ssl.ca.location"])
        connection = socket.create_connection((host, port), timeout=30)
        self.stream = context.wrap_socket(connection, server_hostname=host).makefile("rwb")
        mechanism, user, password = (CONNECTION["sasl." + name] for name in ("mechanism", "username", "password"))
        self.send(SASL_HANDSHAKE, pack_sized(">h", mechanism.encode()))
        if mechanism == "PLAIN":
            self.authenticate(f"\0{user}\0{password}")
        else:
            self.authenticate_with_scram(user, password)

    def send(self, api: tuple[int, int], body: bytes) -> Reader:
        header = struct.pack(">hhi", *api, 0) + pack_sized(">h", b"moult")
        self.stream.write(pack_sized(">i", header + body))
        self.stream.flush()
        size, _ = struct.unpack(">ii", self.stream.read(8))
        return Reader(self.stream.read(size - 4))

    def authenticate(self, message: str) -> str:
        response = self.send(SASL_AUTHENTICATE, pack_sized(">i", message.encode()))
        (error,) = response.unpack(">h")
        reason = response.read_sized(">h").decode()
        if error != 0:
            raise PermissionError(reason)
        return response.read_sized(">i").decode()

    def authenticate_with_scram(self, user: str, password: str) -> None:
        first = f"n={user},r={secrets.token_hex()}"
        challenge = self.authenticate("n,," + first)
        fields = dict(field.split("=", 1) for field in challenge.split(","))
        salted = hashlib.pbkdf2_hmac("sha512", password.encode(), base64.b64decode(fields["s"]), int(fields["i"]))
        key = hmac.digest(salted, b"Client Key", "sha512")
        final = f"c=biws,r={fields['r']}"
        signature = hmac.digest(hashlib.sha512(key).digest(), f"{first},{challenge},{final}".encode(), "sha512")
        proof = bytes(left ^ right for left, right in zip(key, signature))
        self.authenticate(f"{final},p={base64.b64encode(proof).decode()}")

    def fetch(self, topic: str, partition: int, offset: int) -> tuple[int, bytes]:
        """Returns the partition's high watermark on this broker, and its batches from an offset."""
        # A consumer that waits for no data, and has no fetch session, leader epoch or rack.
        limits = struct.pack(">iiiibii", -1, 0, 0, FETCH_BYTES, 0, 0, -1)
        position = struct.pack(">iiiqqi", 1, partition, -1, offset, -1, FETCH_BYTES)
        topics = struct.pack(">i", 1) + pack_sized(">h", topic.encode()) + position
        response = self.send(FETCH, limits + topics + struct.pack(">ih", 0, 0))
        response.unpack(">ihii")
        response.read_sized(">h")
        _, _, error, high_watermark, _, _, aborted = response.unpack(">iihqqqi")
        if error != 0:
            raise OSError(f"the fetch of {topic}-{partition} has failed with Kafka's error code {error}")
        # The aborted transactions and the preferred replica precede the batches.
        response.read(16 * max(aborted, 0) + 4)
        return high_watermark, response.read_sized(">i")

    def read_records(self, topic: str, partition: int) -> Iterator[tuple[str, bool]]:
        """Yields each committed record's key, and whether it has a value. The batches must not be compressed."""
        offset = 0
        end, batches = self.fetch(topic, partition, offset)
        while offset < end:
            reader = Reader(batches)
            while reader.tell() + 12 <= len(batches):
                base_offset, size = reader.unpack(">qi")
                # A response may end in the middle of a batch.
                if reader.tell() + size > len(batches):
                    break
                batch = Reader(reader.read(size))
                last_offset_delta, count = batch.unpack(">11xi30xi")
                yield from (parse_record(Reader(batch.read(batch.read_varint()))) for _ in range(count))
                offset = base_offset + last_offset_delta + 1
            _, batches = self.fetch(topic, partition, offset)


def parse_record(record: Reader) -> tuple[str, bool]:
    # The attributes, the timestamp and the offset precede the key.
    record.read(1)
    record.read_varint()
    record.read_varint()
    key = record.read(record.read_varint()).decode()
    return key, record.read_varint() >= 0
