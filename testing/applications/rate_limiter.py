"""A rate limiter's script beside INCR, each on one hot key with 50 clients at the leader of three
durable nodes. Fails if the script has less than half the rate."""

import argparse
import csv
import statistics
import subprocess
import sys
import unittest

from testing.process import nodes

# A fixed window, as in Redis' own documentation and in most libraries.
SCRIPT = '''
local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
return count <= tonumber(ARGV[1]) and 1 or 0
'''
LIMIT, WINDOW_MS = '1000', '3600000'
CLIENTS = 50


def rate(node: nodes.Node, requests: int, command: list[str]) -> float:
    """Returns how many times a second `command` counts in the key `hot`."""
    node.call('DEL', 'hot')
    run = subprocess.run(
        ['redis-benchmark', '-h', node.host, '-p', str(node.client_port), '-n', str(requests),
         '-c', str(CLIENTS), '--csv', *command],
        stdout=subprocess.PIPE, check=True, text=True, timeout=900)
    counted = int(node.call('GET', 'hot'))
    assert counted == requests, f'{command[0]} counted {counted} of {requests} requests'
    row, = csv.DictReader(run.stdout.splitlines())
    return float(row['rps'])


def main(test: unittest.TestCase) -> int:
    """`test` only collects what must be cleaned up."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--rounds', type=int, default=7)
    parser.add_argument('--requests', type=int, default=100_000)
    parser.add_argument('--machine', choices=['memory', 'rocksdb'], default='memory')
    flags = parser.parse_args()
    leader = nodes.await_leader(nodes.three_nodes(test, f'--machine={flags.machine}'))
    sha = leader.call('SCRIPT', 'LOAD', SCRIPT)
    commands = {'INCR': ['INCR', 'hot'], 'script': ['EVALSHA', sha, '1', 'hot', LIMIT, WINDOW_MS]}
    ratios = []
    for number in range(flags.rounds):
        # Each is first in every other round, so that a drift of the machine favours neither.
        rates = {name: rate(leader, flags.requests, commands[name])
                 for name in sorted(commands, reverse=number % 2 == 1)}
        ratios.append(rates['script'] / rates['INCR'])
        print(f'INCR {rates["INCR"]:,.0f}/s, script {rates["script"]:,.0f}/s: {ratios[-1]:.2f}',
              flush=True)
    median = statistics.median(ratios)
    print(f'median ratio: {median:.2f}')
    return int(median < 0.5)


if __name__ == '__main__':
    cleanups = unittest.TestCase()
    try:
        sys.exit(main(cleanups))
    finally:
        cleanups.doCleanups()
