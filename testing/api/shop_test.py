"""The example shop under faults, with a payment service that fails."""
import collections
import contextlib
import http.client
import http.server
import json
import os
import pathlib
import random
import re
import shutil
import signal
import sqlite3
import subprocess
import tarfile
import threading
import unittest
import urllib.parse
import urllib.request
import uuid
from concurrent import futures

from testing.api import hosts
from testing.process import ctl, nodes, programs

SHOP, NEXT_SHOP = 'tools/examples/shop', 'testing/api/next_shop'
OLDER = os.environ.get('TROUPE_OLDER', '')  # a directory with the last release's `shop`
STOCK = {'tea': 100_000, 'cup': 100_000, 'pot': 5}
SEED = int(os.environ.get('TROUPE_SEED', random.randrange(1 << 30)))


class Payments(http.server.HTTPServer):
    """A failure comes before or after the effect, at random."""
    request_queue_size = 256

    def __init__(self, test):
        super().__init__(('127.0.0.1', 0), PaymentHandler)
        self.rng, self.failure_rate = random.Random(SEED), 0.2
        self.charges, self.cancelled, self.attempts = {}, set(), collections.Counter()
        self.answers = threading.Event()
        self.answers.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, request, client_address):
        """A killed host breaks its connections."""

    def take(self, key, form):
        self.attempts[key] += 1
        self.answers.wait(120)
        fails = self.rng.random() < self.failure_rate or form.get('card') == 'no answer'
        if fails and form.get('card') != 'no answer' and self.rng.random() < 0.5:
            return 503
        if 'charge' in form:
            self.cancelled.add(form['charge'])
        elif form['card'] == 'declined':
            return 402
        else:
            self.charges[key] = form['order'], int(form['cents'])
        return 500 if fails else 200


class PaymentHandler(http.server.BaseHTTPRequestHandler):
    timeout = 1  # a paused host may have sent half a request

    def do_POST(self):
        body = self.rfile.read(int(self.headers['Content-Length'])).decode()
        self.send_response_only(self.server.take(self.headers['Idempotency-Key'],
                                                 dict(urllib.parse.parse_qsl(body))))
        self.send_header('Content-Length', '0')
        self.end_headers()


class ShopTest(unittest.TestCase):
    def make(self, count, *flags, program=SHOP):
        print(f'to replay the choices: --test_env=TROUPE_SEED={SEED}')
        self.payments, port = Payments(self), nodes.free_ports(count)
        join = ','.join(f'127.0.0.1:{port + i}' for i in range(count))
        self.cluster = [
            hosts.Host(self, '', i + 1, port + i, f'--troupe.address=127.0.0.1:{port + i}',
                       f'--troupe.join={join}', f'--troupe.expect-hosts={count}',
                       f'--payment-url=http://127.0.0.1:{self.payments.server_port}', *flags,
                       program=program) for i in range(count)]
        for host in self.cluster:
            host.command.remove(f'--troupe.id={host.number}')

    def start(self, count, *flags, program=SHOP):
        self.make(count, *flags, program=program)
        for host in self.cluster:
            host.start()
        for item, amount in STOCK.items():
            self.insist(f'/stock/{item}/restock', {'count': amount})

    def insist(self, path, body=None, expected=200):
        """Repeats the request at any host, with one key. Some answers are lost on purpose."""
        key = str(uuid.uuid4())

        def attempt():
            port = random.choice(self.cluster).api_port
            with contextlib.closing(http.client.HTTPConnection('127.0.0.1', port, 3)) as c:
                with contextlib.suppress(OSError, http.client.HTTPException):
                    answer = hosts.call_over(c, path, body, Idempotency_Key=key, Prefer='wait=2')
                    return answer[0] not in (202, 503, 504) and random.random() < 0.8 and answer
            return None
        status, result = nodes.await_until(path, attempt, 180)
        self.assertEqual(status, expected, result)
        return result

    def begin_purchase(self, customer, card='good'):
        """Its key is CUSTOMER-1."""
        self.insist(f'/cart/{customer}/add', {'item': 'pot'})
        answer = self.cluster[0].call(f'/purchase/{customer}-1/run',
                                      {'customer': customer, 'card': card}, Prefer='respond-async')
        self.assertEqual(answer[0], 202, answer)

    def deploy(self, host, program, variant=''):
        host.process.terminate()
        self.assertEqual(host.end(), 0)
        host.command[1], host.command[3] = f'AS={variant}', program
        host.start().await_api()

    def keep_ordering(self, name, orders, stopped):
        rng = random.Random(f'{SEED}{name}')
        while not stopped.wait(0.2):
            items = {item: rng.randint(1, 3) for item in ('tea', 'cup')}
            items.update({'pot': 1} if orders and rng.random() < 0.2 else {})
            for item, count in items.items():
                self.insist(f'/cart/{name}/add', {'item': item, 'count': count})
            card = rng.choice(['good'] * 4 + ['declined', 'no answer']) if orders else 'no answer'
            key = f'{name}-{len(orders)}'
            status = self.insist(f'/purchase/{key}/run', {'customer': str(name), 'card': card})
            self.assertEqual(self.insist(f'/order/{key}/view'), status)
            orders[key] = items

    @contextlib.contextmanager
    def customers(self):
        """Yields the orders that have ended, while six customers keep ordering."""
        orders, stopped = {}, threading.Event()
        with futures.ThreadPoolExecutor(6) as pool:
            customers = [pool.submit(self.keep_ordering, n, orders, stopped) for n in range(6)]
            try:
                yield orders
            finally:
                stopped.set()
                for customer in customers:
                    customer.result()

    def await_orders(self, orders):
        goal = len(orders) + 8
        nodes.await_until('orders', lambda: len(orders) >= goal, 180)

    def cause_faults(self, reader, orders):
        killed, paused, replaced = self.cluster
        self.await_orders(orders)
        self.payments.failure_rate = 0.6
        killed.kill()
        reader.kill()
        self.await_orders(orders)
        self.payments.failure_rate = 0.2
        killed.command[3] = NEXT_SHOP
        killed.start().await_api()
        reader.start()
        for stopped in reader, paused:
            stopped.process.send_signal(signal.SIGSTOP)
        self.await_orders(orders)
        for stopped in reader, paused:
            stopped.process.send_signal(signal.SIGCONT)
        ctl.do(killed, 'may-stop', f'127.0.0.1:{replaced.raft_port}')
        replaced.kill()
        shutil.rmtree(f'{replaced.directory}/data')
        replaced.command[3] = NEXT_SHOP
        replaced.start().await_api()
        self.await_orders(orders)
        nodes.await_until('the replicas of the new host', lambda: ctl.run(
            killed.raft_port, 'may-stop', f'127.0.0.1:{paused.raft_port}')[0] == 0, 180)
        self.deploy(paused, NEXT_SHOP)
        nodes.await_until('the new step', lambda: 'fraud check' in ctl.do(
            killed, 'entity', 'purchase', list(orders)[-1]), 180)
        self.payments.failure_rate = 0

    def final_states(self):
        """None while a task or call is pending."""
        ctl.do(self.cluster[0], 'retry-tasks')
        code, out, _ = ctl.run(self.cluster[0].raft_port, 'entities', 'export', '-')
        states = collections.defaultdict(dict)
        for line in map(json.loads, out.splitlines()):
            states[line['type']][line['key']] = line['state']
        return states if code == 0 and '"tasks"' not in out else None

    def check_orders(self, orders):
        """Returns the states, if charges and stock agree with the orders."""
        states = nodes.await_until('the last task', self.final_states, 180)
        statuses = collections.Counter(o['status'] for o in states['order'].values())
        print(statuses)
        self.assertCountEqual(states['order'], orders)
        self.assertLessEqual(set(statuses), {'paid', 'declined', 'sold out', 'payment failed'})
        paid = {key: orders[key] for key, o in states['order'].items() if o['status'] == 'paid'}
        self.assertTrue(paid and max(self.payments.attempts.values()) > 1)
        self.assertTrue(self.payments.cancelled & self.payments.charges.keys())
        self.assertCountEqual(
            [c for key, c in self.payments.charges.items() if key not in self.payments.cancelled],
            [(key, 250 * sum(items.values())) for key, items in paid.items()])
        for item, amount in STOCK.items():
            sold = sum(items.get(item, 0) for items in paid.values())
            self.assertEqual(states['stock'][item]['available'] + sold, amount)
        return states

    def test_each_order_is_charged_once_or_not_at_all_and_the_read_model_ends_equal(self):
        self.start(3)
        database = f'{nodes.make_dir()}/orders.db'
        reader = programs.Program(self, SHOP, *programs.NO_POLLING, f'--read-model={database}',
                                  f'--follow=127.0.0.1:{self.cluster[0].raft_port}').start()
        with self.customers() as orders:
            self.cause_faults(reader, orders)
        states = self.check_orders(orders)
        rows = {(key, o['status'], o['cents']) for key, o in states['order'].items()}
        with contextlib.closing(sqlite3.connect(database)) as db:
            nodes.await_until('the read model',
                              lambda: set(db.execute('SELECT * FROM orders')) == rows, 120)

    @unittest.skipUnless(OLDER, 'needs TROUPE_OLDER')
    def test_open_runs_of_the_last_release_end_through_an_upgrade_and_a_rollback(self):
        older = f'{OLDER}/shop'
        self.start(3, program=older)
        first, second, third = self.cluster
        with self.customers() as orders:
            for host, program in ((first, SHOP), (second, SHOP), (first, older), (third, SHOP),
                                  (first, SHOP)):
                self.await_orders(orders)
                # Runs that wait for the payment service stay open while their leader changes.
                self.payments.answers.clear()
                attempts = self.payments.attempts.total()
                nodes.await_until('a task', lambda n=attempts: self.payments.attempts.total() > n)
                self.deploy(host, program)
                self.payments.answers.set()
            self.await_orders(orders)
            self.payments.failure_rate = 0
        self.check_orders(orders)
        ctl.do(first, 'check')

    def test_an_operator_ends_a_task_that_fails_for_ever_and_no_page_has_its_key(self):
        pages = f'127.0.0.1:{nodes.free_ports()}'
        self.start(1, f'--troupe.http-address={pages}', f'--read-model={nodes.make_dir()}/db')
        host, self.payments.failure_rate = self.cluster[0], 1
        self.begin_purchase('secret')

        def is_reported():
            ctl.do(host, 'retry-tasks')
            return '`cancel the charge` has failed' in ctl.do(host, 'failures')
        nodes.await_until('the failing task', is_reported, 120)
        self.assertIn('keeps failing', ctl.run(host.raft_port, 'health')[1])
        task, = json.loads(ctl.do(host, '--json', 'tasks'))['tasks']
        self.assertEqual((task['name'], task['key']), ('purchase/task/cancel_charge', 'secret-1'))
        self.assertIn(task['id'], ctl.do(host, 'entity', 'purchase', 'secret-1'))
        for path in ('cluster', 'metrics'):
            with urllib.request.urlopen(f'http://{pages}/{path}') as response:
                page = response.read().decode()
            self.assertNotRegex(page, 'secret|HTTP status')
        for line in ('entities{type="stock"} 3', 'entity_tasks{type="purchase"} 1',
                     'workflow_runs{type="purchase",phase="open"} 1',
                     'entity_request_errors_total{type="cart",message="add"} 0',
                     'entity_handler_errors_total{type="purchase",message="task/charge"} 3'):
            self.assertIn(f'troupe_{line}\n', page)
        for series in ('request_seconds_count{type="cart",message="add"}', 'bytes{type="stock"}',
                       'handler_seconds_count{type="cart",message="add"}'):
            self.assertRegex(page, f'troupe_entity_{series} [1-9]')
        ctl.do(host, 'fail-task', task['id'])
        self.assertEqual(ctl.do(host, 'tasks'), 'no task is pending\n')
        ctl.do(host, 'health')
        self.assertIn("the step 'cancel the charge' has failed",
                      self.insist('/purchase/secret-1/result', expected=422)['error'])
        self.assertEqual(self.insist('/stock/pot/view'), STOCK['pot'])
        host.process.terminate()
        self.assertEqual(host.end(), 0)

    def test_an_attempt_that_ends_after_a_freeze_changes_nothing_until_the_thaw(self):
        self.start(1)
        host, self.payments.failure_rate = self.cluster[0], 0
        self.payments.answers.clear()
        self.begin_purchase('ann')
        nodes.await_until('an attempt', lambda: self.payments.attempts, 120)
        ctl.do(host, 'entities', 'freeze')
        frozen = ctl.do(host, 'entities', 'export', '-')
        self.payments.answers.set()
        nodes.await_until('the charge', lambda: self.payments.charges, 120)
        self.assertEqual(ctl.do(host, 'entities', 'export', '-'), frozen)
        ctl.do(host, 'entities', 'thaw')
        nodes.await_until('the last task', self.final_states, 120)

    def test_a_careless_release_is_refused_by_the_check_and_stops_a_run_until_its_correction(self):
        self.start(1)
        host, self.payments.failure_rate = self.cluster[0], 0
        self.payments.answers.clear()
        self.begin_purchase('ann')
        nodes.await_until('an attempt', lambda: self.payments.attempts, 120)
        backup, difference = nodes.make_dir() + '/backup', '`fraud check` in place of `charge`'
        ctl.do(host, 'backup', backup)
        for against in f'127.0.0.1:{host.raft_port}', backup:
            for variant, code in ('careless', 1), ('careful', 0):
                done = subprocess.run([NEXT_SHOP, f'--troupe.check-against={against}'], text=True,
                                      env={'AS': variant}, capture_output=True, check=False)
                self.assertEqual((done.returncode, difference in done.stdout), (code, code == 1),
                                 done.stdout)
        host.kill()
        host.command[1], host.command[3] = 'AS=careless', NEXT_SHOP
        host.start().await_api()
        self.payments.answers.set()
        nodes.await_until('the failure',
                          lambda: difference in ctl.run(host.raft_port, 'failures')[1], 120)
        run = json.loads(ctl.do(host, 'entity', 'purchase', 'ann-1'))['state']
        self.assertEqual((run['phase'], run['steps'][0]['answer'], run['steps'][3]['name']),
                         ('stopped', {'pot': 1}, 'charge'))
        self.deploy(host, NEXT_SHOP, 'careful')
        nodes.await_until('a leader',
                          lambda: ctl.run(host.raft_port, 'retry-failures')[0] == 0, 120)
        # On a slow machine, all attempts may have timed out.
        self.assertIn(self.insist('/purchase/ann-1/result'), ('paid', 'payment failed'))
        self.assertEqual(len(self.payments.charges), 1)
        self.assertNotIn('ann-1', ctl.do(host, 'failures'))

    def restore_first_release(self, count, *flags):
        """Starts the first of so many hosts."""
        self.make(count)
        host, self.payments.failure_rate = self.cluster[0], 0
        with tarfile.open('testing/api/shop-0.6.0.tar.xz') as archive:
            archive.extractall(host.directory)
        subprocess.run([nodes.CTL, 'restore', f'{host.directory}/backup', f'{host.directory}/data',
                        f'1=127.0.0.1:{host.raft_port}'], check=True)
        host.command += flags
        return host.start()

    @staticmethod
    def held_charges(host):
        """By the key of its order: the group and the id of each."""
        groups = json.loads(ctl.do(host, '--json', 'held'))['groups']
        return {item['message']['message']['order']: (name, item['id'])
                for name, group in groups.items() for item in group['items']
                if item['name'].endswith('/task/charge')}

    def await_held_charges(self, host, *orders):
        nodes.await_until('the held charges',
                          lambda: set(self.held_charges(host)) == set(orders), 120)
        nodes.await_until('the advice', lambda: 'run `ctl release`' in
                          ctl.run(host.raft_port, 'health')[1], 120)
        self.assertFalse(self.payments.attempts)

    def test_a_restored_cluster_charges_only_what_an_operator_releases(self):
        port = nodes.free_ports()
        first = self.restore_first_release(3, f'--troupe.http-address=127.0.0.1:{port}',
                                           '--troupe.leader-restore=false')
        self.insist('/stock/pot/restock', {'count': 2})
        self.begin_purchase('dan')
        self.await_held_charges(first, 'bob-1', 'dan-1')
        _, second, third = self.cluster
        for host in second, third:
            host.start()

        def page(name):
            with contextlib.suppress(OSError):
                with urllib.request.urlopen(f'http://127.0.0.1:{port}/{name}') as response:
                    return response.read().decode()
            return ''
        nodes.await_until('a ready host', lambda: page('readyz'), 120)
        nodes.await_until('the metric', lambda: re.search(r'\ntroupe_awaiting_release\S* [1-9]',
                                                          page('metrics')), 120)
        nodes.await_until('replicas on the other hosts', lambda: ctl.run(
            first.raft_port, 'may-stop', f'127.0.0.1:{first.raft_port}')[0] == ctl.DONE, 180)
        first.kill()
        self.await_held_charges(second, 'bob-1', 'dan-1')

        group, number = self.held_charges(second)['dan-1']

        def cancel():
            ctl.run(second.raft_port, f'--group={group}', 'cancel-held', str(number))
            return 'dan-1' not in self.held_charges(second)
        nodes.await_until('the cancellation', cancel, 120)
        ctl.do(second, 'release')
        self.assertNotIn('released', ctl.do(third, 'release'))
        self.assertEqual(self.insist('/purchase/dan-1/result'), 'payment failed')
        nodes.await_until('the charge', lambda: self.payments.charges, 120)
        self.assertEqual([order for order, _ in self.payments.charges.values()], ['bob-1'])

    def test_the_timer_that_erases_an_ended_run_cannot_be_cancelled(self):
        self.start(1)
        host, self.payments.failure_rate = self.cluster[0], 0
        self.begin_purchase('dan')
        self.insist('/purchase/dan-1/result')
        host.kill()
        self.assertEqual(ctl.run(0, 'recover', f'{host.directory}/data', '--yes')[0], ctl.DONE)
        host.start()

        def find_timer():
            groups = json.loads(ctl.do(host, '--json', 'held'))['groups']
            return [(name, item['id']) for name, group in groups.items() if group['is_held']
                    for item in group['items'] if item['message']['message'].get('what') == 'erase']
        (group, number), = nodes.await_until('the timer', find_timer, 120)
        self.assertNotIn('erase', ctl.do(host, 'held'))
        nodes.await_until('the refusal', lambda: 'only erases a run' in ctl.run(
            host.raft_port, f'--group={group}', 'cancel-held', str(number))[2], 60)

    def test_an_import_and_a_recovery_hold_the_tasks_too(self):
        old = self.restore_first_release(1)
        self.insist('/stock/pot/restock', {'count': 2})
        self.begin_purchase('dan')
        self.await_held_charges(old, 'bob-1', 'dan-1')
        export = f'{old.directory}/export'
        ctl.do(old, 'entities', 'freeze')
        self.assertEqual(ctl.run(old.raft_port, 'entities', 'export', export, timeout=50)[0], 0)
        old.kill()

        self.make(1)
        host, self.payments.failure_rate = self.cluster[0].start(), 0
        ctl.do(host, 'entities')
        code, _, said = ctl.run(host.raft_port, 'entities', 'import', export, timeout=50)
        self.assertEqual((code, '`release`' in said), (ctl.DONE, True), said)
        self.await_held_charges(host, 'bob-1', 'dan-1')
        ctl.do(host, 'release')
        for order in 'bob-1', 'dan-1':
            nodes.await_until('a paid order', lambda view=f'/order/{order}/view':
                              self.insist(view) == 'paid', 120)
        ctl.do(host, 'health')

        host.kill()
        self.assertIn('`ctl release`', ctl.run(0, 'recover', f'{host.directory}/data', '--yes')[1])
        host.command.append('--troupe.leader-restore=false')
        host.start()
        self.payments.attempts.clear()
        self.begin_purchase('eve')
        self.await_held_charges(host, 'eve-1')

    def test_a_held_cluster_bars_older_releases_although_it_upgrades_manually(self):
        host = self.restore_first_release(1, '--troupe.manual-upgrade')
        self.await_held_charges(host, 'bob-1')
        groups = json.loads(ctl.do(host, '--json', 'versions'))['groups']
        self.assertGreaterEqual(min(members['1']['cluster_version'] for name, members
                                    in groups.items() if name.startswith('entities-')), 7)

    def test_the_orders_of_the_first_release_open_and_those_under_way_end(self):
        ctl.do(self.restore_first_release(1), 'release')
        self.assertEqual(self.insist('/order/ann-1/view'), 'paid')
        nodes.await_until('the order that was paying',
                          lambda: self.insist('/order/bob-1/view') == 'paid', 120)
        self.assertEqual(self.insist('/purchase/cy-1/run', {'customer': 'cy', 'card': 'good'}),
                         'paid')
        self.assertEqual(self.insist('/stock/tea/view'), 10 - 1 - 2 - 3)

    def test_the_feed_and_the_commands_for_tasks_serve_the_shards_that_are_left(self):
        self.start(1)
        host, self.payments.failure_rate = self.cluster[0], 0
        self.insist('/cart/bob/add', {'item': 'tea'})
        self.insist('/purchase/bob-1/run', {'customer': 'bob', 'card': 'good'})
        self.payments.failure_rate = 1
        self.begin_purchase('ann')
        nodes.await_until('the compensation', lambda: ctl.do(host, 'retry-tasks')
                          and 'cancel_charge' in ctl.do(host, 'tasks'), 120)
        used = {json.loads(ctl.do(host, 'entity', 'order', key))['shard']
                for key in ('ann-1', 'bob-1')}
        lost = min({'entities-1', 'entities-2', 'entities-3'} - used)
        ctl.do(host, '--yes', 'remove-group', lost)
        host.process.terminate()
        self.assertEqual(host.end(), 0)
        database = f'{nodes.make_dir()}/orders.db'
        host.command.append(f'--read-model={database}')
        host.start()
        self.insist('/order/ann-1/view')

        def has_order():
            with contextlib.closing(sqlite3.connect(f'file:{database}?mode=ro', uri=True)) as db:
                return list(db.execute('SELECT key FROM orders')) == [('bob-1',)]
        log = pathlib.Path(host.directory, 'log')
        nodes.await_until('the problem', lambda: b'model is incomplete' in log.read_bytes(), 120)
        nodes.await_until('the read model', has_order, 120)

        def run(*words):
            return ctl.run(host.raft_port, *words, timeout=5)
        code, out, said = run('--json', 'tasks')
        self.assertEqual((code, lost in said), (ctl.DEGRADED, True), said)
        task, = json.loads(out)['tasks']
        self.assertIn(lost, run('retry-tasks')[2])
        self.assertEqual(run('fail-task', task['id'])[0], 0)
        code, _, said = run('fail-task', task['id'])
        self.assertTrue(code != 0 and lost in said, 'the lost shard may have that task')
        code, out, said = run('--json', 'tasks')
        self.assertEqual((code, json.loads(out)['count']), (ctl.DEGRADED, 0), said)
        self.assertIn('1 of 16 shards are left out', said)


if __name__ == '__main__':
    unittest.main()
