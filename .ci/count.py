"""Counts test cases in Bazel's own record of a run, and names those that were skipped.

count.py BAZEL_EXIT_CODE BUILD_EVENT_JSON_FILE
"""

import dataclasses
import json
import re
import sys
import urllib.parse
import xml.etree.ElementTree as ElementTree
from collections.abc import Iterable
from typing import Any

# What `unittest -v` prints. A case's own output may stand between its name and its result.
_NAME_OR_SKIP = re.compile(r"""(?m)(\w+) \(__main__\.(\w+)[\w.]*\)|\bskipped ['"](.*)['"]$""")
_SUMMARY = re.compile(r'(?m)^Ran (\d+) tests? in \S+\n\n(?:OK|FAILED)(?:.*skipped=(\d+))?')


@dataclasses.dataclass
class Cases:
    passed: int = 0
    failed: int = 0
    skipped: list[str] = dataclasses.field(default_factory=list)  # each as "name: reason"


def xml_cases(path: str) -> Cases:
    """The cases in one test.xml. For a test that writes none, Bazel does, with one case."""
    found = Cases()
    for case in ElementTree.parse(path).iter('testcase'):
        name = f'{case.get("classname")}.{case.get("name")}'
        if case.find('failure') is not None or case.find('error') is not None:
            found.failed += 1
        elif (skip := case.find('skipped')) is not None:
            found.skipped.append(f'{name}: {" ".join(skip.get("message", "").split())}')
        elif case.get('status') == 'notrun':
            found.skipped.append(f'{name}: disabled')
        else:
            found.passed += 1
    return found


def add_unittest_skips(found: Cases, log_path: str) -> None:
    """unittest writes no test.xml, so its skips are only in the log."""
    with open(log_path, encoding='utf-8', errors='replace') as file:
        log = file.read()
    summaries = _SUMMARY.findall(log)
    if not summaries or not summaries[-1][1]:
        return
    ran, skipped = map(int, summaries[-1])
    name, named = '', []
    for method, suite, reason in _NAME_OR_SKIP.findall(log):
        if method:
            name = f'{suite}.{method}'
        elif name:
            named.append(f'{name}: {reason}')
    # The summary has the number; the names are there only with -v (third_party/python/python.sh).
    found.skipped += (named + ['a case that the log does not name'] * skipped)[:skipped]
    # Nothing has passed if all was skipped. unittest counts a skip in setUpClass as no run.
    if ran == sum('.setUpClass: ' not in line for line in found.skipped):
        found.passed = 0


def result_cases(result: dict[str, Any]) -> Cases:
    """The cases of one attempt at one shard."""
    files = {
        output.get('name'): urllib.parse.unquote(output['uri'].removeprefix('file://'))
        for output in result.get('testActionOutput', [])
        if output.get('uri', '').startswith('file://')
    }
    found = xml_cases(files['test.xml']) if 'test.xml' in files else Cases()
    if 'test.log' in files:
        add_unittest_skips(found, files['test.log'])
    return found


def is_test_of_ci(configured: dict[str, Any]) -> bool:
    """Bazel also reports the tests that CI only lints."""
    return 'testSize' in configured and 'long_checks' not in configured.get('tag', [])


def count(events: Iterable[dict[str, Any]]) -> Cases:
    """The cases of all test targets.

    A target that did not pass counts as one failure at least, whatever its cases say.
    """
    tests: dict[str, dict[object, Cases]] = {}  # label -> {(run, shard): its last attempt}
    good = set()
    for event in events:
        ident: Any
        kind, ident = next(iter(event.get('id', {}).items()), ('', {}))
        label = ident.get('label', '') if isinstance(ident, dict) else ''
        if kind == 'targetConfigured' and is_test_of_ci(event.get('configured', {})):
            tests.setdefault(label, {})
        elif kind == 'testResult' and 'testResult' in event:
            shard = (ident.get('run'), ident.get('shard'))
            tests.setdefault(label, {})[shard] = result_cases(event['testResult'])
        elif kind == 'testSummary':
            tests.setdefault(label, {})
            if event.get('testSummary', {}).get('overallStatus') in ('PASSED', 'FLAKY'):
                good.add(label)

    total = Cases()
    for label, shards in tests.items():
        total.passed += sum(shard.passed for shard in shards.values())
        own_failures = sum(shard.failed for shard in shards.values())
        total.failed += own_failures if label in good else max(1, own_failures)
        total.skipped += [f'{label} {line}' for shard in shards.values() for line in shard.skipped]
    return total


def main() -> int:
    bazel_code = int(sys.argv[1])
    try:
        with open(sys.argv[2], encoding='utf-8') as file:
            total = count(json.loads(line) for line in file if line.strip())
    except (OSError, ValueError, ElementTree.ParseError) as error:
        print(f'count.py: {error}')
        total = Cases(failed=1)
    if bazel_code != 0 or total.passed == 0:
        total.failed = max(1, total.failed)  # a build that failed, or nothing tested at all
    for line in sorted(total.skipped):
        print(f'skipped: {line}')
    print(f'{len(total.skipped)} skipped')
    print(f'{total.passed} passed, {total.failed} failed')
    return 1 if total.failed else 0


if __name__ == '__main__':
    sys.exit(main())
