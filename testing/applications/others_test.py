"""The applications whose packages are too large for CI (README.md)."""

import shutil
import unittest

from testing.applications import npm_packages, servers
from testing.process import nodes


class DebianTest(servers.ApplicationTest):

    def test_celery(self):
        self.check_python('celery_test')

    def test_django_redis(self):
        self.check_python('django_test')

    def test_limits(self):
        self.check_python('limits_test')

    def test_sidekiq(self):
        self.check('ruby', 'testing/applications/ruby/sidekiq_test.rb')


class NpmTest(servers.ApplicationTest):

    @classmethod
    def setUpClass(cls):
        cls.directory = nodes.make_dir()
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        cls.node_js = npm_packages.install(cls.directory)

    def check_js(self, program):
        self.check(self.node_js, '--test', '--test-force-exit', '--test-timeout=60000',
                   f'{self.directory}/{program}')

    def test_bullmq(self):
        self.check_js('bullmq_test.js')

    def test_redlock(self):
        self.check_js('redlock_test.js')

    def test_socket_io(self):
        self.check_js('socket_io_test.js')


if __name__ == '__main__':
    unittest.main()
