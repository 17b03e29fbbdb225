"""What each signal does to a node, as tools/docs/redis/configuration.md has it."""

import signal
import unittest

from testing.process import nodes


class SignalsTest(unittest.TestCase):

    def setUp(self):
        self.node = nodes.one_node(self).start()

    def test_those_that_end_the_node_in_order(self):
        for number in (signal.SIGTERM, signal.SIGINT):
            self.assertEqual(self.node.call('SET', 'k', str(number)), 'OK')
            self.node.signal(number)
            self.assertEqual(self.node.process.wait(timeout=30), 0, self.node.log())
            self.assertEqual(self.node.start().call('GET', 'k'), str(number))

    def test_those_that_it_outlives(self):
        outlived = (signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2, signal.SIGPIPE, signal.SIGXFSZ,
                    signal.SIGTTIN, signal.SIGTTOU)
        for count, number in enumerate(outlived, start=1):
            self.node.signal(number)
            self.assertEqual(self.node.call('INCR', 'outlived'), count)
        code, _ = self.node.stop()
        self.assertEqual(code, 0, self.node.log())


if __name__ == '__main__':
    unittest.main()
