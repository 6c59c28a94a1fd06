"""The network between two sites: a TCP relay on loopback that delays and counts bytes. It limits no bandwidth."""

import contextlib
import queue
import socket
import threading
import time
from collections.abc import Callable
from typing import Self

from harness.process import free_port

CHUNK_BYTES = 1 << 20
# A chunk with the time at which it arrives on the other side. An empty chunk ends the stream.
Chunks = queue.SimpleQueue[tuple[float, bytes]]


class Relay:
    """Forwards `address` to `listener_port`, which is a listener of a broker. The latency is that of a round trip."""

    def __init__(self, latency_ms: int) -> None:
        self.listener_port = free_port()
        self.bytes = 0
        self._delay = latency_ms / 2000
        self._lock = threading.Lock()
        self._server = socket.create_server(("127.0.0.1", free_port()))
        self.address = f"127.0.0.1:{self._server.getsockname()[1]}"

    def __enter__(self) -> Self:
        _start(self._accept)
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown(socket.SHUT_RDWR)
        self._server.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self._server.accept()[0]
                broker = socket.create_connection(("127.0.0.1", self.listener_port))
                for sender, receiver in ((client, broker), (broker, client)):
                    receiver.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    chunks = Chunks()
                    _start(self._receive, sender, chunks)
                    _start(_deliver, receiver, chunks)

    def _receive(self, sender: socket.socket, chunks: Chunks) -> None:
        with contextlib.suppress(OSError):
            while chunk := sender.recv(CHUNK_BYTES):
                with self._lock:
                    self.bytes += len(chunk)
                chunks.put((time.monotonic() + self._delay, chunk))
        chunks.put((0, b""))


def _deliver(receiver: socket.socket, chunks: Chunks) -> None:
    with contextlib.suppress(OSError):
        while True:
            arrival, chunk = chunks.get()
            if not chunk:
                break
            time.sleep(max(0, arrival - time.monotonic()))
            receiver.sendall(chunk)
        receiver.shutdown(socket.SHUT_RDWR)


def _start(function: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()
