"""A small client for Redis' protocol, as simple as possible, so that it hides nothing."""

import select
import socket


class Error(Exception):
    """An error reply; a client decides by its first word, `word`."""

    @property
    def word(self):
        return str(self).split(' ', 1)[0]


class Connection:
    """One TCP connection. Every way in which it breaks raises an OSError."""

    def __init__(self, port, timeout=15, host='127.0.0.1', tls=None):
        self._socket = socket.create_connection((host, port), timeout)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self._socket = tls.wrap_socket(self._socket, server_hostname=host)
        self._file = self._socket.makefile('rb')

    def close(self):
        self._file.close()
        self._socket.close()

    def closed(self):
        """Returns whether the other side closed the connection; call it only when no reply is under
        way."""
        return bool(select.select([self._socket], [], [], 0)[0])

    def send(self, data):
        """Sends bytes unchanged."""
        self._socket.sendall(data)

    def call(self, *words):
        """Returns the reply to one command; raises an error reply."""
        reply = self.pipeline([words])[0]
        if isinstance(reply, Error):
            raise reply
        return reply

    def pipeline(self, commands):
        """Returns the replies to all commands, including errors."""
        self.send(b''.join(map(encode, commands)))
        return [self.read() for _ in commands]

    def read(self):
        line = self._file.readline()
        if not line.endswith(b'\r\n'):
            raise ConnectionError('the connection was closed')
        kind, rest = line[:1], line[1:-2]
        if kind == b'-':
            return Error(rest.decode())
        if kind == b'+':
            return rest.decode()
        if kind == b':':
            return int(rest)
        if rest == b'-1':
            return None
        if kind == b'*':
            return [self.read() for _ in range(int(rest))]
        return self._file.read(int(rest) + 2)[:-2].decode()

    def read_bytes(self):
        """Returns the bytes of one reply, in RESP2 or RESP3."""
        line = self._file.readline()
        if not line.endswith(b'\r\n'):
            raise ConnectionError('the connection was closed')
        kind, rest = line[:1], line[1:-2]
        if kind in b'$=' and rest != b'-1':
            return line + self._file.read(int(rest) + 2)
        if kind in b'*~>%' and rest != b'-1':
            elements = int(rest) * (2 if kind == b'%' else 1)
            return line + b''.join(self.read_bytes() for _ in range(elements))
        return line


def encode(words):
    parts = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b'*%d\r\n' % len(parts) + b''.join(b'$%d\r\n%s\r\n' % (len(p), p) for p in parts)
