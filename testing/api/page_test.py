"""What a browser shows of entities. Pictures are among the test's outputs."""

import unittest

from testing.api import hosts
from testing.process import browser, nodes

# The space between the texts of the columns "lag" and "problem", in pixels.
GAP = '''(() => {
  const box = name => {
    const range = document.createRange();
    range.selectNodeContents([...document.querySelectorAll("#groups th")].find(
        cell => cell.textContent === name));
    return range.getBoundingClientRect();
  };
  return box("problem").left - box("lag").right;
})()'''


class PageTest(unittest.TestCase):
    def test_types_requests_and_handlers_are_shown_without_keys(self):
        address = f'127.0.0.1:{nodes.free_ports()}'
        host, = hosts.start(self, 'entities', 1, f'--troupe.http-address={address}')
        self.assertEqual(host.call('/shelf/secret/put')[0], 200)
        self.assertEqual(host.call('/shelf/secret/put', {'count': -7})[0], 422)
        page = browser.Page(self, f'http://{address}/')

        def rows_with_rates():
            text = page.run('document.getElementById("entities")?.innerText ?? ""')
            return 'put\t2\t0\t' in text and text
        text = nodes.await_until('the rates', rows_with_rates, 90)
        self.assertRegex(text, r'shelf\t1\t1 KiB\t0')
        self.assertRegex(text, r'(?is)requests.*put\t2\t0\t1\t.*slowest first.*put\t2\t0\t1\t')
        self.assertNotIn('secret', page.run('document.body.innerText'))
        for width, scheme in (1200, 'light'), (360, 'dark'):
            page.resize(width, scheme)
            self.assertLessEqual(page.run('document.documentElement.scrollWidth'), width)
            self.assertGreaterEqual(page.run(GAP), 8)
            page.save_picture(f'entities-{width}-{scheme}')


if __name__ == '__main__':
    unittest.main()
