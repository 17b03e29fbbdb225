"""The report turns what the benchmark prints into tables and plots."""

import pathlib
import shutil
import tempfile
import unittest
from xml.etree import ElementTree

from tools.bench import disk_limit, page, report

HEAD = ' clients        put/s      ns/op   cpu-s/M puts     p50 us     p99 us    p999 us    MiB\n'


def printed(rate):
    return f'{HEAD}    4096 {rate:12.0f}     500           1.00     1500.0    12340.0   9.0  70\n'


class FakeMachine(report.Machine):
    """A closed loop reaches 2,000 writes a second, a plain actor 8,000, and the disk 8.192 MB."""
    disk_rates = {disk_limit.Way.ALLOCATED: [1e6, 2e6, 8.192e6, 4e6],
                  disk_limit.Way.DIRECT: [None] * 4}

    def __init__(self):
        super().__init__('', 1)

    def output(self, clients, *flags):
        given = dict(flag.split('=') for flag in flags)
        return ('bench: created 8 groups in 0.250 s\n' + printed(float(given.get('--rate', 2000)))
                + (printed(8000) if '--handle' in given else ''))


class ReportTest(unittest.TestCase):

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def test_numbers_have_three_digits(self):
        self.assertEqual([page.number(n) for n in (0, 0.012345, 99.96, 45_649, 999_999, 7_894_000)],
                         ['0', '0.0123', '100', '45,600', '1 M', '7.89 M'])

    def test_a_table_refuses_a_row_of_another_width(self):
        self.assertEqual(page.table(['a', 'b'], [['1', '2']]), '| a | b |\n|---|---|\n| 1 | 2 |')
        self.assertRaises(ValueError, page.table, ['a', 'b'], [['1']])

    def test_only_the_text_between_the_markers_changes(self):
        other = '<!-- begin b -->\nkept\n<!-- end b -->\n'
        old = f'x\n<!-- begin a -->\nold\n<!-- end a -->\n{other}'
        self.assertEqual(page.replace(old, 'a', r'\1'),
                         f'x\n<!-- begin a -->\n\n\\1\n\n<!-- end a -->\n{other}')
        self.assertRaises(ValueError, page.replace, old, 'c', '')
        self.assertRaises(ValueError, page.replace, old + other, 'b', '')

    def test_points_lie_where_the_axes_say(self):
        svg = ElementTree.fromstring(page.plot(page.Axis('a < b'), page.Axis('y', logarithmic=True),
                                               {'line': [(30, 10), (60, 100), (15, 1)]}))
        self.assertEqual(svg.find('{*}polyline').get('points'), '337,165 610,40 200,290')
        self.assertEqual([text.text for text in svg.findall('{*}text')],
                         ['a < b', 'y', *map(str, range(0, 70, 10)), '1', '10', '100', 'line'])

    def test_failed_commands_give_no_figure(self):
        self.assertEqual(report.parse(printed(2000)), [report.Row(2000, 1.5, 12.34, 70)])
        self.assertRaises(ValueError, report.parse, printed(2000) + '   3 commands failed\n')
        self.assertRaises(ValueError, report.parse, HEAD)

    def test_every_section_has_its_place_in_the_manual(self):
        path = self.folder / 'page.md'
        shutil.copyfile('tools/docs/internals/benchmarks.md', path)
        report.write(path, 'machine', report.Section('a machine'))
        for name, measure in report.SECTIONS.items():
            report.write(path, name, measure(FakeMachine()))
        lines = path.read_text('utf-8').splitlines()
        for line in ('a machine', '| 1 KiB | 4,096 | 2,000 | 2.05 | 25 % | 12.3 |',
                     '| 75 % | 1,500 | 1.5 | 12.3 |', '| 64 | 64 | tuned | 2,000 | 8,000 | 0.25 |',
                     '| 1,024 | 8,000 | 1.5 | 12.3 | 4.00 |',
                     '| 1,000 | 2,000 | 1.5 | 12.3 | 0.25 |'):
            self.assertIn(line, lines)
        self.assertEqual({plot.name for plot in self.folder.glob('*.svg')},
                         {'page-latency.svg', 'page-groups.svg'})

    def test_the_disk_is_measured_and_left_clean(self):
        self.assertGreater(disk_limit.measure(self.folder, disk_limit.Way.ALLOCATED, 4096, 0.2), 0)
        self.assertEqual(list(self.folder.iterdir()), [])


if __name__ == '__main__':
    unittest.main()
