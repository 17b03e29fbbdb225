"""Clients with a cache at a follower read their own writes, and keep no stale value."""

import os
import re
import shutil
import signal
import unittest

from testing.applications import npm_packages
from testing.process import nodes, programs


class CachingClientsTest(unittest.TestCase):

    def check_own_writes(self, client):
        for value in map(str, range(200)):
            self.assertEqual(client.ask(value), value)

    def check_that_it_caches(self, client, node):
        node.call('CONFIG', 'RESETSTAT')
        for _ in range(50):
            client.ask('')
        self.assertLess(int(re.search(r'commands_processed:(\d+)', node.call('INFO'))[1]), 10)

    def check(self, *command):
        for fault in signal.SIGKILL, signal.SIGSTOP:
            cluster = nodes.three_nodes(self, '--retry_timeout=60s')
            leader = nodes.await_leader(cluster)
            follower, other = (node for node in cluster if node is not leader)
            client = programs.Program(self, *command, str(follower.client_port)).start()
            self.check_own_writes(client)
            self.check_that_it_caches(client, follower)
            leader.call('SET', 'k', 'before')
            leader.signal(fault)
            nodes.await_until('the last write of the leader', lambda: client.ask('') == 'before')
            other.call('SET', 'k', 'after')
            nodes.await_until('the first write of the next', lambda: client.ask('') == 'after')
            self.check_own_writes(client)
            self.doCleanups()

    def test_redis_py(self):
        self.check(os.environ['REDIS_PY_PYTHON'], 'testing/applications/python/caching_client.py')

    def test_node_redis(self):
        directory = nodes.make_dir()
        self.addClassCleanup(shutil.rmtree, directory)
        self.check(npm_packages.install(directory), f'{directory}/caching_client.js')


if __name__ == '__main__':
    unittest.main()
