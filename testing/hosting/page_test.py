"""What a browser shows of a host. Pictures are among the test's outputs.

TROUPE_GROUPS is the number of groups."""

import os
import time
import unittest

from testing.hosting import depots
from testing.process import browser, nodes

GROUPS = int(os.environ.get('TROUPE_GROUPS', '300'))


class PageTest(unittest.TestCase):

    def await_row(self, number, *texts):
        script = f'document.querySelectorAll("#groups tr")[{number}]?.innerText ?? ""'
        nodes.await_until(f'row {number} shows {texts}',
                          lambda: all(text in self.page.run(script) for text in texts), 90)

    def test_the_worst_groups_come_first_and_any_can_be_found(self):
        port = nodes.free_ports(3)
        hosts = [depots.Host(self, number, port, '--troupe.election-timeout=1s',
                             f'--groups={GROUPS if number == 1 else 0}').start()
                 for number in (1, 2, 3)]
        nodes.await_until('all groups',
                          lambda: f'"matches":{GROUPS},' in hosts[0].get('/cluster')[1], 1500)
        hosts[0].await_ready()
        for path in '/readyz', '/cluster', '/metrics':
            time.sleep(1)  # so that the host looks at its groups anew
            began = time.monotonic()
            size = len(hosts[0].get(path)[1])
            print(f'{GROUPS} groups, {path}: {size} bytes in {time.monotonic() - began:.3f} s')

        client = depots.Client(self, hosts[0], GROUPS).start()
        client.tell('poison g77')
        self.page = browser.Page(self, f'http://127.0.0.1:{hosts[0].http_port}/')
        self.await_row(1, 'g77', 'it has failed')
        self.assertNotIn('poison', self.page.run('document.body.innerText'))
        self.await_row(2, 'healthy')
        self.assertLessEqual(self.page.run('document.querySelectorAll("#groups tr").length'), 201)
        hosts[2].kill()
        self.page.run('const box = document.getElementById("find"); box.value = "g29";'
                      'box.dispatchEvent(new Event("input"))')
        self.await_row(1, 'g29', 'host 3 does not answer')
        for width, scheme in (1200, 'light'), (360, 'dark'):
            self.page.resize(width, scheme)
            self.assertLessEqual(self.page.run('document.documentElement.scrollWidth'), width)
            self.page.save_picture(f'host-{width}-{scheme}')


if __name__ == '__main__':
    unittest.main()
