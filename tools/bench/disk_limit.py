"""How fast the disk writes for three logs at once, each with an fdatasync after every write."""

import concurrent.futures
import enum
import errno
import mmap
import os
import tempfile
import time

LOGS = 3
SEGMENT = 64 << 20


class Way(enum.Enum):
    """How a log may prepare the space that it writes to."""
    ALLOCATED = 'into space from `fallocate`'
    RECYCLED = 'over old data'
    DIRECT = 'over old data, with `O_DIRECT`'


def write_log(path: str, way: Way, size: int, seconds: float) -> float:
    """Writes `size` bytes at a time, and returns the bytes a second."""
    fd = os.open(path, os.O_WRONLY | os.O_CREAT | (os.O_DIRECT if way is Way.DIRECT else 0))
    try:
        # O_DIRECT needs memory that begins at a page.
        with mmap.mmap(-1, size) as block:
            block.write(os.urandom(size))
            written, start = 0, time.monotonic()
            while written == 0 or time.monotonic() - start < seconds:
                if way is Way.ALLOCATED and written % SEGMENT == 0:
                    os.posix_fallocate(fd, written, SEGMENT)
                offset = written if way is Way.ALLOCATED else written % SEGMENT
                written += os.pwrite(fd, block, offset)
                os.fdatasync(fd)
            return written / (time.monotonic() - start)
    finally:
        os.close(fd)


def measure(directory: str, way: Way, size: int, seconds: float) -> float | None:
    """Returns the mean bytes a second of one log, or None if the file system lacks that way."""
    with tempfile.TemporaryDirectory(dir=directory) as scratch:
        paths = [f'{scratch}/{log}' for log in range(LOGS)]
        for path in paths:
            with open(path, 'wb') as file:
                file.write(b'' if way is Way.ALLOCATED else b'x' * SEGMENT)
                file.flush()
                os.fsync(file.fileno())
        try:
            with concurrent.futures.ThreadPoolExecutor(LOGS) as pool:
                return sum(pool.map(lambda path: write_log(path, way, size, seconds), paths)) / LOGS
        except OSError as error:
            if way is Way.DIRECT and error.errno == errno.EINVAL:
                return None
            raise
