"""python delay_relay.py MILLISECONDS: relays TCP connections on loopback, and delays each direction by that time.

For each line of input with a server's port, it prints the port that leads there.
This is Python because `select` waits for fractions of a millisecond, which Node's timers can't.
"""

import select
import socket
import sys
import time
from collections import deque
from contextlib import suppress

HOST = "127.0.0.1"


class Relay:
    def __init__(self, delay_seconds: float) -> None:
        self.delay_seconds = delay_seconds
        self.server_ports: dict[socket.socket, int] = {}
        self.targets: dict[socket.socket, socket.socket] = {}
        # The time at which each chunk is due, its target and its bytes. No bytes stand for the end of the stream.
        self.chunks: deque[tuple[float, socket.socket, bytes]] = deque()

    def run(self) -> None:
        while True:
            timeout = max(0, self.chunks[0][0] - time.monotonic()) if self.chunks else None
            readable, _, _ = select.select([sys.stdin, *self.server_ports, *self.targets], [], [], timeout)
            for source in readable:
                if source is sys.stdin:
                    self.listen(int(input()))
                elif source in self.server_ports:
                    self.accept(source)
                else:
                    self.receive(source)
            self.send_due_chunks()

    def listen(self, server_port: int) -> None:
        listener = socket.create_server((HOST, 0))
        self.server_ports[listener] = server_port
        print(listener.getsockname()[1], flush=True)

    def accept(self, listener: socket.socket) -> None:
        client, _ = listener.accept()
        try:
            server = socket.create_connection((HOST, self.server_ports[listener]))
        except ConnectionError:
            client.close()
            return
        for source, target in ((client, server), (server, client)):
            source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.targets[source] = target

    def receive(self, source: socket.socket) -> None:
        data = b""
        with suppress(OSError):
            data = source.recv(65536)
        self.chunks.append((time.monotonic() + self.delay_seconds, self.targets[source], data))
        if not data:
            del self.targets[source]

    def send_due_chunks(self) -> None:
        while self.chunks and self.chunks[0][0] <= time.monotonic():
            _, target, data = self.chunks.popleft()
            with suppress(OSError):
                if data:
                    target.sendall(data)
                else:
                    target.shutdown(socket.SHUT_WR)


if __name__ == "__main__":
    Relay(float(sys.argv[1]) / 1000).run()
