"""The applications that need only small packages."""

import unittest

from testing.applications import servers


class QuickTest(servers.ApplicationTest):

    def test_lock_of_redis_py(self):
        self.check_python('lock_test')

    def test_rq(self):
        self.check_python('rq_test')


if __name__ == '__main__':
    unittest.main()
