"""A host whose surroundings change or fail while it runs."""
import re
import resource
import unittest
import urllib.request

from testing.api import hosts
from testing.process import nodes


class LimitsTest(unittest.TestCase):

    @unittest.skipIf(nodes.ALLOWANCE != 1, 'a sanitizer needs more address space than any limit')
    def test_the_limit_of_the_entities_follows_that_of_the_process(self):
        pages = f'127.0.0.1:{nodes.free_ports()}'
        host, = hosts.start(self, 'entities', 1, f'--troupe.http-address={pages}')

        def limit():
            with urllib.request.urlopen(f'http://{pages}/metrics') as response:
                found = re.search(rb'\ntroupe_maxmemory_bytes\S* (\S+)', response.read())
            return float(found[1]) if found else 0
        first = nodes.await_until('the first limit', limit, 60)
        soft, hard = resource.prlimit(host.process.pid, resource.RLIMIT_DATA)
        resource.prlimit(host.process.pid, resource.RLIMIT_DATA, (int(first * 3 * 0.9), hard))
        nodes.await_until('the lower limit', lambda: round(limit() / first, 2) == 0.9, 60)
        resource.prlimit(host.process.pid, resource.RLIMIT_DATA, (soft, hard))
        nodes.await_until('the first limit again', lambda: limit() == first, 60)


if __name__ == '__main__':
    unittest.main()
