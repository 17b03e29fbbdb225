"""`record_guide PROGRAMS OUT.tar.xz` stores the data of the services in a release's guide.

PROGRAMS is a directory with those programs, and with the library of //tools/node:fake_clock. Their
clock is far ahead, and the time of a log never goes back, so their timers wait for guide_test."""

import json
import os
import pathlib
import subprocess
import sys
import tarfile
import time

from testing.process import nodes
from testing.released import record

YEAR_2100 = 4102444800
# Each program is killed after its requests.
REQUESTS: dict[str, list[tuple[str, dict[str, object]]]] = {
    'counter': [('counter/visits/add', {'amount': 5})],
    'wallet': [('wallet/ann/deposit', {'cents': 1000}),
               ('wallet/ann/pay', {'to': 'bob', 'cents': 300})],
    'chat': [('room/lobby/post', {'author': 'ann', 'text': text}) for text in ('one', 'two')],
    'signup': [('user/ann/sign_up', {'address': 'ann@example.com'}),
               ('user/bob/sign_up', {'address': 'bob@mail.invalid'})],
    'subscriptions_host': [('account/ann/credit', {'cents': 250}),
                           ('subscription/ann/subscribe', {})],
    'booking_host': [('booking/done/run', {'title': 'opera', 'seats': 40}),
                     ('booking/done/confirm', {}),
                     ('booking/kept/run', {'title': 'opera', 'seats': 35}),
                     ('booking/dropped/run', {'title': 'opera', 'seats': 25})]}


def record_service(programs: str, name: str, archive: tarfile.TarFile) -> None:
    home, api = pathlib.Path(nodes.make_dir()), f'127.0.0.1:{nodes.free_ports()}'
    (home / 'clock').write_text(f'0 {YEAR_2100 - int(time.time())}', encoding='ascii')
    with subprocess.Popen(
            [f'{programs}/{name}', f'--troupe.data-dir={home}/data', f'--troupe.api-address={api}',
             f'--troupe.address=127.0.0.1:{nodes.free_ports()}'],
            env={'HOME': str(home), 'LD_PRELOAD': f'{programs}/fake_clock.so'}) as host:
        try:
            for path, body in REQUESTS[name]:
                subprocess.run(['curl', '-fs', '--noproxy', '*', '--retry', '9',
                                '--retry-connrefused', f'{api}/{path}', '-d', json.dumps(body),
                                '-H', 'Prefer: respond-async',
                                '-H', f'Idempotency-Key: {body.get("text", path)}'], check=True)
            time.sleep(0.3)  # for the calls, and the first attempts of the tasks
        finally:
            host.kill()
    archive.add(home / 'data', name, filter=record.stored)


if __name__ == '__main__':
    with tarfile.open(sys.argv[2], 'w:xz') as out:
        for program in REQUESTS:
            record_service(os.path.abspath(sys.argv[1]), program, out)
