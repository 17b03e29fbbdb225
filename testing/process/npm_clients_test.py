"""Programs with npm's newest Redis clients run on a real Redis, and unchanged on a node.

npm/ has the programs, and the versions of the packages."""

import shutil
import subprocess
import unittest

from testing.applications import npm_packages
from testing.process import nodes, redis_server


class NpmClientsTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.directory = nodes.make_dir()
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        cls.node_js = npm_packages.install(cls.directory, 'testing/process/npm')

    def run_on(self, port, program):
        done = subprocess.run(
            [self.node_js, '--test', program], cwd=self.directory,
            env={'REDIS_PORT': str(port)}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)

    def check(self, program):
        self.run_on(redis_server.start(self), program)
        self.run_on(nodes.one_node(self).start().client_port, program)

    def test_node_redis(self):
        self.check('node_redis_test.js')

    def test_ioredis(self):
        self.check('ioredis_test.js')

    def test_sessions_of_a_web_server(self):
        self.check('sessions_test.js')


if __name__ == '__main__':
    unittest.main()
