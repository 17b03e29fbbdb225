"""Starts real node processes on loopback, with directories of the test, and waits for their
events."""

import atexit
import ctypes
import glob
import json
import os
import random
import resource
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from testing.process import resp

# Bazel starts a test in the folder of its data.
NODE = os.path.abspath('tools/node/node')
CTL = os.path.abspath('tools/ctl/ctl')
# For all nodes and ctl. A test that chooses one itself overrides it.
NETWORK = [f'--network={name}' for name in os.environ.get('TROUPE_NETWORK', '').split()]

# Twice the defaults, because machines that run tests are slow.
ELECTION_TIMEOUT_MAX = 0.6
TIMING = ('--election_timeout_min=300ms', '--election_timeout_max=600ms',
          '--heartbeat_interval=100ms')

# For tests in which a leader must not give up although the machine is busy for a second, as with
# values of several MiB.
PATIENT_ELECTION_TIMEOUT_MIN, PATIENT_ELECTION_TIMEOUT_MAX = 1.5, 3
PATIENT = (f'--election_timeout_min={int(1000 * PATIENT_ELECTION_TIMEOUT_MIN)}ms',
           f'--election_timeout_max={PATIENT_ELECTION_TIMEOUT_MAX}s', '--heartbeat_interval=300ms',
           '--sync=never')

# Sanitizers cost time and memory, so the limits for both are this much wider (.bazelrc sets these
# variables).
_SANITIZERS = [name for name in os.environ if name.endswith('SAN_OPTIONS')]
ALLOWANCE = 10 if _SANITIZERS else 1

_POLL_SECONDS = 0.01


def pause():
    """Sleeps for the one interval that all polling uses."""
    time.sleep(_POLL_SECONDS)


def _cpu_seconds_of_children():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def await_until(what, condition, seconds=20):
    """Returns the value of `condition` as soon as it is true; fails after `seconds`."""
    deadline = time.monotonic() + seconds
    while True:
        before = _cpu_seconds_of_children()
        value = condition()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError(f'not within {seconds} s: {what}')
        # Sleep four times the CPU time of the condition's programs, such as ctl, so that polling
        # takes about a fifth of a core.
        time.sleep(min(4 * (_cpu_seconds_of_children() - before), 0.5))
        pause()


# The ports of one test process. All of them are below the ports of outgoing connections.
_FIRST_PORT, _LAST_PORT, _BLOCK = 10000, 32000, 1000


def _claim_block():
    """Listens at the first port of a block while this process lives, and so reserves the other
    ports. Returns None while other tests have all blocks."""
    blocks = list(range(_FIRST_PORT, _LAST_PORT, _BLOCK))
    random.shuffle(blocks)
    for first in blocks:
        try:
            return socket.create_server(('127.0.0.1', first))
        except OSError:
            pass
    return None


def _tens():
    """Yields the first of ten ports, each once."""
    claim = await_until('a free block of ports', _claim_block, seconds=600)
    first = claim.getsockname()[1]
    yield from range(first + 10, first + _BLOCK, 10)


_TENS = _tens()


def _are_free(ports):
    try:
        for port in ports:
            socket.create_server(('127.0.0.1', port)).close()
        return True
    except OSError:
        return False


def free_ports(count=1):
    """Returns the first of `count` consecutive ports, at most 10. No other test and no other call
    gets them."""
    assert count <= 10
    for first in _TENS:
        if _are_free(range(first, first + count)):
            return first
    raise AssertionError('no ports are left')


def make_dir():
    """Returns a new directory that ends with this process. CI has it in memory (.bazelrc)."""
    path = tempfile.mkdtemp(dir=os.environ.get('TROUPE_TEST_DATA', os.environ.get('TEST_TMPDIR')))
    atexit.register(shutil.rmtree, path, ignore_errors=True)
    return path


def flip(path, offset):
    """Flips one bit of the byte at `offset`."""
    with open(path, 'r+b') as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 1]))


def _die_with_parent():
    ctypes.CDLL(None).prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG


class Node:
    """One node process. Tests pass `discard` to addCleanup, which always ends it."""

    def __init__(self, flags, client_port, directory=None):
        self.directory = directory or make_dir()
        self.flags = list(flags)
        self.number = next((f[5:] for f in flags if f.startswith('--id=')), '1')
        self.host = '127.0.0.1'
        self.client_port = client_port
        self.raft_port = None  # where ctl reaches it
        self.process = None
        self.program = NODE
        self.tls = None  # how Redis clients connect, if not without TLS
        self.wrapper: tuple[str, ...] = ()  # a command that runs the node's
        self._log = f'{self.directory}/log'

    def start(self):
        return self.launch().await_ready()

    def launch(self):
        """Starts the process, but does not wait until it is ready."""
        # Many nodes run at a time, and would take each other's default port. An older program knows
        # no such flag.
        no_pages = ['--http_address='] if self.program == NODE else []
        sanitizers = {name: os.environ[name] for name in _SANITIZERS}
        with open(self._log, 'wb') as log:
            self.process = subprocess.Popen(
                [*self.wrapper, self.program, *no_pages, *NETWORK, *self.flags],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={'HOME': self.directory, **sanitizers}, preexec_fn=_die_with_parent)
        return self

    def await_ready(self):
        await_until(f'ready: {self.flags}', self._ready_or_over, seconds=60)
        if self.process.poll() is not None:
            raise AssertionError(f'ended with {self.process.returncode}:\n{self.log()}')
        return self

    def _ready_or_over(self):
        return self.process.poll() is not None or '\nready\n' in self.log()

    def log(self):
        """Returns the log since the last start."""
        with open(self._log, encoding='utf-8', errors='replace') as log:
            return log.read()

    def await_said(self, *words):
        """Waits until the log since the last start has all of `words`."""
        def said():
            over = self.process.poll()
            log = self.log()
            if all(word in log for word in words):
                return True
            if over is not None:
                raise AssertionError(f'ended with {over} before it said {words}:\n{log}')
            return False
        await_until(f'it says {words}', said)

    def kill(self):
        """Sends SIGKILL; no effect if the process has ended or was never started."""
        if self.process:
            self.process.kill()
            self.process.wait()

    def discard(self):
        """Kills the process and removes its directory: each log begins with a file of 64 MiB."""
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)

    def stop(self):
        """Sends SIGTERM; returns the exit code and the time until the end."""
        start = time.monotonic()
        self.process.terminate()
        return self.process.wait(timeout=30), time.monotonic() - start

    def wipe(self):
        """Removes all data, like a new disk."""
        shutil.rmtree(f'{self.directory}/.local')

    def data_dir(self):
        """Returns the node's only data directory."""
        identity, = glob.glob(f'{self.directory}/.local/**/identity', recursive=True)
        return os.path.dirname(identity)

    def signal(self, number):
        self.process.send_signal(number)
        if number == signal.SIGSTOP:
            # Its other threads run on until one has taken the signal.
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def connect(self):
        return resp.Connection(self.client_port, host=self.host, tls=self.tls)

    def call(self, *words):
        """Runs one command on a new connection; again, as clients do, while that says that nothing
        happened: on a busy machine the leader may change at any moment."""
        deadline = time.monotonic() + 20
        while True:
            try:
                return self.call_once(*words)
            except resp.Error as error:
                if error.word not in ('NOLEADER', 'BUSY') or time.monotonic() > deadline:
                    raise
            pause()

    def call_once(self, *words):
        connection = self.connect()
        try:
            return connection.call(*words)
        finally:
            connection.close()

    def status(self):
        return json.loads(self.call('STATUS'))

    def resident_bytes(self):
        with open(f'/proc/{self.process.pid}/status', encoding='ascii') as file:
            line = next(line for line in file if line.startswith('VmRSS:'))
        return int(line.split()[1]) * 1024


def one_node(test, directory=None):
    """Returns a cluster of one node, not started, with only the flags that keep it apart from other
    tests."""
    raft, client = free_ports(), free_ports()
    node = Node([f'--raft_address=127.0.0.1:{raft}', f'--client_address=127.0.0.1:{client}'],
                client, directory)
    node.raft_port = raft
    test.addCleanup(node.discard)
    return node


def member(test, number, *more_flags):
    """Returns node `number` of some cluster, not started, with addresses of its own."""
    raft, client = free_ports(), free_ports()
    node = Node([f'--id={number}', f'--raft_address=127.0.0.1:{raft}',
                 f'--client_address=127.0.0.1:{client}', *TIMING, *more_flags], client)
    node.raft_port = raft
    test.addCleanup(node.discard)
    return node


def allow_joins(node):
    """Restarts a running cluster of one with --join, without which it stays alone."""
    await_leader([node])
    node.stop()
    node.flags.append(f'--join=127.0.0.1:{free_ports()}')
    return node.start()


def joining(test, number, door, *more_flags):
    """Returns a node that joins the cluster of `door`."""
    return member(test, number, f'--join=127.0.0.1:{door.raft_port}', *more_flags)


def three_nodes(test, *more_flags, tls=None):
    """Returns three started nodes with a leader."""
    return several_nodes(test, 3, *more_flags, tls=tls)


def several_nodes(test, count, *more_flags, program=NODE, tls=None, wrapper=(), directories=None):
    raft, client = free_ports(count), free_ports(count)
    cluster = ','.join(f'{i + 1}=127.0.0.1:{raft + i}' for i in range(count))
    nodes = []
    for i in range(count):
        node = Node([f'--id={i + 1}', f'--cluster={cluster}',
                     f'--client_address=127.0.0.1:{client + i}', *TIMING, *more_flags], client + i,
                    directories[i] if directories else None)
        node.raft_port = raft + i
        node.program = program
        node.tls = tls
        node.wrapper = wrapper
        nodes.append(node)
        test.addCleanup(node.discard)
        node.start()
    await_leader(nodes)
    if program == NODE:
        await_registration(nodes, Node.status)
    return nodes


def await_registration(members, status_of):
    """Until all data directories are registered, the cluster may be unable to replace its leader.
    `status_of` returns a member's status, or None if it has none yet."""
    def knows_all(member):
        status = status_of(member)
        return status and len(status['committed_membership']['registered']) == len(members)
    await_until('all nodes are registered', lambda: all(map(knows_all, members)), 60)


def await_leader(nodes, seconds=20):
    """Returns the one of `nodes` that all of them name as leader."""
    def agreed():
        said = {node.status()['leader_id'] for node in nodes}
        leader = str(said.pop())
        return None if said else next((node for node in nodes if node.number == leader), None)
    return await_until('a leader', agreed, seconds)


def await_same_log(test, nodes):
    """Waits until all nodes have applied the same entries, and compares their logs."""
    def caught_up():
        statuses = [node.status() for node in nodes]
        indices = {s[key] for s in statuses for key in ('last_log_index', 'applied_index')}
        return indices.pop() if len(indices) == 1 else 0
    index = await_until('the same applied index everywhere', caught_up)
    hashes = {node.call('LOGHASH', index) for node in nodes}
    test.assertEqual(len(hashes), 1, f'logs differ up to {index}: {hashes}')
    test.assertNotIn(None, hashes)
    return index
