"""BullMQ processes jobs while the leader is killed again and again, and all members are restarted
in turn: on three nodes, and on Redis with Sentinel. Fails if the nodes lose a job, or if a client
of a surviving node sees an error."""

import argparse
import json
import shutil
import sys
import time
import unittest
from collections.abc import Callable
from typing import Any

from testing.applications import npm_packages, redis_sentinel
from testing.process import nodes, programs

PATIENCE = 600  # seconds


class Troupe:

    def __init__(self, test: unittest.TestCase, machine: str) -> None:
        self.members = nodes.three_nodes(test, f'--machine={machine}')
        self.sentinels = self.direct = [member.client_port for member in self.members]

    def leader(self, members: list[nodes.Node]) -> nodes.Node | None:
        named = {str(member.status()['leader_id']) for member in members}
        return next((member for member in members if named == {member.number}), None)

    def restart(self, member: nodes.Node, _leader: nodes.Node) -> None:
        member.start()

    def is_whole(self) -> bool:
        applied = max(member.status()['applied_index'] for member in self.members)
        for member in self.members:
            until('it catches up', lambda: member.status()['applied_index'] >= applied)
        return self.leader(self.members) is not None


def until(what: str, condition: Callable[[], Any]) -> Any:
    """Asks seldom, so that the questions are no load."""
    def ask() -> Any:
        value = condition()
        if not value:
            time.sleep(0.05)
        return value
    return nodes.await_until(what, ask, PATIENCE)


def measure(cluster: Any, clients: programs.Program, jobs: int, kills: int) -> Any:
    """Returns the report of failover.js."""
    def order(line: str) -> Any:
        before = len(clients.lines)
        clients.tell(line)
        until(line, lambda: clients.lines[before:] or clients.process and clients.process.poll())
        if not clients.lines[before:]:
            with open(f'{clients.directory}/log', encoding='utf-8') as log:
                raise AssertionError(log.read())
        return json.loads(clients.lines[before])

    faults = kills + len(cluster.members)
    to_restart = list(cluster.members)
    for fault in range(faults):
        left = order(f'allow {jobs * (fault + 1) // (faults + 1)}')
        assert left, 'too few jobs for so many faults'
        leader = until('a leader', lambda: cluster.leader(cluster.members))
        # The leader is restarted last, so that the leadership moves only once.
        victim = leader if fault < kills else min(to_restart, key=lambda member: member is leader)
        order(f'down {victim.client_port}')
        began = time.monotonic()
        if fault < kills:
            victim.kill()
        else:
            to_restart.remove(victim)
            victim.stop()
        others = [member for member in cluster.members if member is not victim]
        cluster.restart(victim, until('another leader', lambda: cluster.leader(others)))
        until('all members are back', cluster.is_whole)
        order('recover')
        print(f'{"kill" if fault < kills else "restart"} with {left:,} jobs left: whole after '
              f'{time.monotonic() - began:.1f} s', file=sys.stderr)
    return order('finish')


def print_report(name: str, report: Any) -> None:
    print(f'{name}:\n'
          f'  acknowledged jobs lost: {report["lost"]}\n'
          f'  jobs run twice: {report["twice"]}\n'
          f'  jobs recorded as completed: {report["completed"]}\n'
          f'  longest pause of all workers: {report["longest"]["pause"] / 1000:.2f} s\n'
          f'  total time: {report["seconds"]:.0f} s')
    for kind, errors in report['errors'].items():
        print(f'  {kind} clients: slowest add {report["longest"][kind] / 1000:.2f} s, '
              f'{sum(errors.values())} errors {errors or ""}', flush=True)


def main(test: unittest.TestCase) -> int:
    """`test` only collects what must be cleaned up."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--jobs', type=int, default=100_000)
    parser.add_argument('--kills', type=int, default=20)
    parser.add_argument('--servers', nargs='+', choices=['troupe', 'redis'],
                        default=['troupe', 'redis'])
    parser.add_argument('--machine', choices=['memory', 'rocksdb'], default='memory')
    flags = parser.parse_args()
    directory = nodes.make_dir()
    test.addCleanup(shutil.rmtree, directory)
    node_js = npm_packages.install(directory)
    failed = False
    for name in flags.servers:
        run = unittest.TestCase()
        test.addCleanup(run.doCleanups)
        cluster: Any = (Troupe(run, flags.machine) if name == 'troupe'
                        else redis_sentinel.Cluster(run))
        until('all members are there', cluster.is_whole)
        clients = programs.Program(run, node_js, f'{directory}/failover.js', json.dumps(
            {'jobs': flags.jobs, 'sentinels': cluster.sentinels, 'direct': cluster.direct}))
        run.addCleanup(shutil.rmtree, clients.directory)
        report = measure(cluster, clients.start(), flags.jobs, flags.kills)
        run.doCleanups()
        print_report(name, report)
        if name == 'troupe':
            failed = bool(report['lost'] or report['errors']['surviving']
                          or report['completed'] != flags.jobs)
    return int(failed)


if __name__ == '__main__':
    cleanups = unittest.TestCase()
    try:
        sys.exit(main(cleanups))
    finally:
        cleanups.doCleanups()
