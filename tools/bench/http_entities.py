"""Durable writes to entities over HTTP, beside those of connect_entities. It needs wrk.

Three hosts use the ports 7361 to 7364. Both clients keep 1,024 writes to 10,000 keys under way.
"""
import argparse
import contextlib
import pathlib
import resource
import statistics
import subprocess
import tempfile
import time
import uuid

from tools.bench.wrk_report import rate_and_count

SERVICE = 'tools/bench/entity_service'
ADDRESSES = [f'127.0.0.1:{port}' for port in (7361, 7362, 7363)]
API = '127.0.0.1:7364'
SCRIPT = r"""
local prefix, sent = nil, 0
function init(args) prefix = args[1] end
function request()
  sent = sent + 1
  return 'POST /counter/' .. math.random(0, 9999) .. '/add HTTP/1.1\r\nHost: localhost\r\n' ..
         (prefix and 'Idempotency-Key: ' .. prefix .. sent .. '\r\n' or '') ..
         'Content-Length: 7\r\n\r\n{"n":1}'
end
"""
# With this pause after each response, the writes come at a steady 2,000 a second or a little less.
PAUSE = 'function delay() return 500 end'


def start_host(number: int, directory: str, stack: contextlib.ExitStack) -> int:
    cluster = ','.join(f'{i + 1}={address}' for i, address in enumerate(ADDRESSES))
    host = stack.enter_context(subprocess.Popen(
        [SERVICE, f'--troupe.id={number}', f'--troupe.cluster={cluster}',
         f'--troupe.data-dir={directory}/{number}',
         *([f'--troupe.api-address={API}'] if number == 1 else [])],
        stderr=stack.enter_context(open(f'{directory}/{number}.log', 'wb'))))
    stack.callback(host.kill)
    return host.pid


def typed_rate() -> float:
    return float(subprocess.check_output([SERVICE, f'--call={ADDRESSES[0]}']))


def http_rate(script: pathlib.Path, seconds: int, with_keys: bool) -> float:
    report = subprocess.check_output(
        ['wrk', '-t1', '-c1024', f'-d{seconds}s', '--timeout=60s', f'-s{script}', f'http://{API}',
         *([uuid.uuid4().hex] if with_keys else [])], text=True)
    return rate_and_count(report)[0]


def resident_mib(pid: int) -> int:
    pages = int(pathlib.Path(f'/proc/{pid}/statm').read_text('ascii').split()[1])
    return pages * resource.getpagesize() >> 20


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--rounds', type=int, default=5, help='of the comparison')
    parser.add_argument('--minutes', type=int, default=0, help='then watch the memory so long')
    given = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(dir='/var/tmp'))
        script = pathlib.Path(directory, 'add.lua')
        script.write_text(SCRIPT, 'ascii')
        pids = [start_host(number, directory, stack) for number in (1, 2, 3)]
        time.sleep(5)
        typed_rate()  # until all shards lead, and have their keys
        ratios = []
        for _ in range(given.rounds):
            typed, plain = typed_rate(), http_rate(script, 5, with_keys=False)
            keyed = http_rate(script, 5, with_keys=True)
            print(f'connect_entities {typed:.0f}/s, HTTP {plain:.0f}/s, with keys {keyed:.0f}/s')
            ratios.append((plain / typed, keyed / typed))
        print('median ratios:', *(f'{statistics.median(r):.2f}' for r in zip(*ratios)))
        script.write_text(SCRIPT + PAUSE, 'ascii')
        for minute in range(1, given.minutes + 1):
            rate = http_rate(script, 60, with_keys=True)
            print(f'minute {minute}: {rate:.0f}/s, MiB:', *map(resident_mib, pids), flush=True)


if __name__ == '__main__':
    main()
