"""Measures rows, and entities on disk beside those in memory. It uses the ports 7401 to 7434."""

import argparse
import itertools
import json
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from tools.bench.polling import wait_until
from tools.bench.stored_cluster import Cluster, Writer, three_hosts

ADD = '{"amount":1}'
STATE_BYTES = 1000
MIB = 1 << 20
PLENTY_MIB = 16_000
CONNECTIONS = 256


def compare(what: str, pairs: int, one: Callable[[int], float],
            other: Callable[[int], float]) -> None:
    """Each function gets the number of the pair, and returns a rate."""
    rates = [(one(pair), other(pair)) for pair in range(pairs)]
    ratios = sorted(first / second for first, second in rates)
    print(f'{what}: {statistics.median(ratios):.2f} ({ratios[0]:.2f} to {ratios[-1]:.2f});',
          ' / '.join(f'{statistics.median(column):.0f}' for column in zip(*rates)), 'a second',
          flush=True)


def count_of(cluster: Cluster, name: str) -> int:
    return int(json.loads(cluster.ctl('--json', 'entities').stdout)['types'].get(name, 0))


def shard_of(cluster: Cluster, room: str) -> str:
    return str(json.loads(cluster.ctl('entity', 'room', room).stdout)['shard'])


def measure_rows(store: str, given: argparse.Namespace) -> None:
    with three_hosts(7400, store, given.memory if store == 'disk' else PLENTY_MIB) as cluster:
        # All rooms are in one shard, since a request costs less at the host that leads it.
        shard = shard_of(cluster, 'full')
        rooms = (f'new-{i}' for i in itertools.count() if shard_of(cluster, f'new-{i}') == shard)
        new_rooms = list(itertools.islice(rooms, given.pairs))
        while cluster.call('/room/full/post', {'copies': 2000}) < 1_000_000:
            pass

        def posts_to(room: str) -> float:
            return cluster.load(f"'/room/{room}/post'", '{}', 16, given.seconds)[1]
        compare(f'{store}: a post beside a million rows costs', given.pairs,
                lambda pair: posts_to(new_rooms[pair]), lambda _: posts_to('full'))
        measure_erasure(cluster, store, shard)


def measure_erasure(cluster: Cluster, store: str, shard: str) -> None:
    """The counter with the key `full` has the shard of that room."""
    def take_snapshot(host: str) -> None:
        cluster.ctl(f'--group={shard}', 'snapshot', host).check_returncode()
    # All hosts purge at the same time, and here they share their cores.
    for hosts_at_once in 1, 3:
        with Writer(cluster, ['full']) as writer, ThreadPoolExecutor(hosts_at_once) as pool:
            for _ in range(3):
                list(pool.map(take_snapshot, '123'))
        print(f'{store}: beside snapshots, {hosts_at_once} at a time: {writer.latencies()}')
    left = count_of(cluster, 'room/row/line') - cluster.call('/room/full/post') + 1
    with Writer(cluster, ['full']) as writer:
        cluster.call('/room/full/close_room')
        seconds = wait_until('the rows are purged',
                             lambda: count_of(cluster, 'room/row/line') <= left, interval=2)
    print(f'{store}: in the {seconds:.0f} s of an erasure: {writer.latencies()}', flush=True)


def fill(cluster: Cluster, keys: int) -> None:
    """Requests under way at the end of a load may be lost, so the next load repeats some."""
    cluster.call('/counter/0/add', {'amount': 1})  # wrk does not send its first request
    done = 0
    while done < keys:
        count, _ = cluster.load(f"'/counter/' .. math.min({done} + n, {keys - 1}) .. '/add'", ADD,
                                CONNECTIONS, 5)
        done += max(count - 4 * CONNECTIONS, 0) if count > 8 * CONNECTIONS else 0


def compare_rates(on_disk: Cluster, keys: int, given: argparse.Namespace) -> None:
    with three_hosts(7420, 'memory', PLENTY_MIB) as in_memory:
        fill(in_memory, keys)
        for what, count in ('1,000 hot keys', 1000), ('random keys', keys):
            def rate(cluster: Cluster, count: int = count) -> float:
                time.sleep(2)  # for the compactions of the load before
                return cluster.load(f"'/counter/' .. math.random(0, {count - 1}) .. '/add'", ADD,
                                    CONNECTIONS, given.seconds)[1]
            compare(f'{what} on disk, of the rate in memory', given.pairs,
                    lambda _: rate(on_disk), lambda _: rate(in_memory))


def kill_and_replace(cluster: Cluster, keys: int) -> None:
    gigabytes = keys * STATE_BYTES / 1e9
    load = cluster.start_load(f"'/counter/' .. math.random(0, {keys - 1}) .. '/add'", ADD, 8, 3600)
    with load, Writer(cluster, [f'checked-{i}' for i in range(64)]) as writer:
        try:
            time.sleep(2)
            cluster.kill(2)
            wait_until('host 2 is missed', lambda: cluster.ctl('health').returncode != 0)
            cluster.start(2)
            print(f'a start under load: {cluster.await_health() / gigabytes:.0f} s for each GB')
            cluster.kill(3, loses_data=True)
            began = time.monotonic()
            cluster.start(4)
            wait_until('the shards have moved', lambda: cluster.ctl('drain', '3').returncode == 0)
            print(f'a move under load: {(time.monotonic() - began) / gigabytes:.0f} s for each GB')
        finally:
            load.kill()
    print(f'{writer.wrong} wrong results of the checked writes: {writer.latencies()}')


def measure_large(given: argparse.Namespace) -> None:
    keys = 10 * given.memory * MIB // STATE_BYTES
    with three_hosts(7400, 'disk', given.memory) as cluster:
        empty = cluster.memory()

        def print_peak(when: str) -> None:
            peak = cluster.peak_memory()
            print(f'{when}: the peak is {peak // MIB} MiB; beyond the {empty // MIB} MiB of an',
                  f'empty host, {(peak - empty) / MIB / given.memory:.2f} of the limit', flush=True)
        fill(cluster, keys)
        stored = count_of(cluster, 'counter')
        print_peak(f'{stored} states of 1 KB')
        compare_rates(cluster, keys, given)
        print_peak('after those rates')
        kill_and_replace(cluster, stored)
        lost = stored + 64 - count_of(cluster, 'counter')
        print(f'{lost} entities are lost, and `ctl check` exits with',
              cluster.ctl('check').returncode)
        print_peak('in the end')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--only', choices=['rows', 'large'])
    parser.add_argument('--memory', type=int, default=128, help='entity-memory on disk, in MiB')
    parser.add_argument('--pairs', type=int, default=5)
    parser.add_argument('--seconds', type=int, default=4, help='of each measurement')
    given = parser.parse_args()
    if given.only != 'large':
        for store in 'memory', 'disk':
            measure_rows(store, given)
    if given.only != 'rows':
        measure_large(given)


if __name__ == '__main__':
    main()
