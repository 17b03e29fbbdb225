"""The StatefulSet and the systemd unit of tools/deploy. This file plays their controller."""

import itertools
import json
import os
import pathlib
import random
import re
import secrets
import shutil
import subprocess
import threading
import unittest
import urllib.error
import urllib.request

from testing.process import certificates, nodes, partitions, programs

MANIFEST = pathlib.Path('tools/deploy/kubernetes/accounts.yaml').read_text(encoding='utf-8')
UNIT = pathlib.Path('tools/deploy/accounts.service').read_text(encoding='utf-8')
SECRET = certificates.secret_file()
SERVICE = 'accounts.shop.svc'
KEYS = [f'account-{i}' for i in range(64)]
# Longer timeouts for a busy machine.
TUNING = ['--troupe.election-timeout=500ms', '--troupe.request-timeout=120s',
          *programs.NO_POLLING]


class Pod(programs.Program):

    def __init__(self, test, number):
        super().__init__(test)
        self.name, self.volume = f'accounts-{number}', f'{self.directory}/data'
        self.address, self.machine = f'{self.name}.{SERVICE}:7101', number + 1
        pathlib.Path(self.directory, 'tokens').write_text(secrets.token_hex(16), encoding='ascii')
        self.arguments = [
            word.replace('$(POD)', self.name).replace('$(NAMESPACE)', 'shop')
            .replace('=/data', f'={self.volume}').replace('=/secret', f'={self.directory}')
            .replace('=/raft/secret', f'={SECRET}')
            for word in re.findall(r'- (--troupe\S+)', MANIFEST)]
        self.variables = []

    @property
    def ip(self):
        return partitions.address(self.machine)

    def runs(self):
        return self.process is not None and self.process.poll() is None

    def start(self):
        self.command = ['ip', 'netns', 'exec', f'host{self.machine}', 'env', *self.variables,
                        'tools/examples/accounts', *self.arguments, *TUNING]
        return super().start()

    def get(self, path):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with direct.open(f'http://{self.ip}:8371{path}', timeout=30) as page:
                return page.read().decode().strip()
        except urllib.error.HTTPError as page:
            return page.read().decode().strip()
        except OSError as error:
            return str(error)

    def ctl(self, *words):
        done = subprocess.run([nodes.CTL, f'--node={self.ip}:7101', '--timeout=60s',
                               f'--secret_file={SECRET}', *words],
                              capture_output=True, text=True, timeout=600, check=False)
        return done.returncode, done.stdout + done.stderr


class PageTest(unittest.TestCase):
    maxDiff = None

    def test_the_manual_shows_the_whole_manifest_and_the_whole_unit(self):
        page = pathlib.Path('tools/docs/guide/deploying.md').read_text(encoding='utf-8')
        for language, text in ('yaml', MANIFEST), ('ini', UNIT):
            self.assertEqual(re.findall(f'```{language}\n(.*?)```', page, re.DOTALL), [text])


class PodsTest(unittest.TestCase):
    """Seven machines with names. It has no cases of its own."""

    def setUp(self):
        self.addCleanup(partitions.Router(7).close)
        self.names = pathlib.Path(nodes.make_dir(), 'hosts')
        for path, text in (self.names, ''), (self.names.with_name('nsswitch.conf'), 'hosts: files'):
            path.write_text(text + '\n', encoding='ascii')
            subprocess.run(['mount', '--bind', path, f'/etc/{path.name}'], check=True)
        os.environ['RESOLV_MULTI'] = 'on'
        seed = int(os.environ.get('TROUPE_SEED', random.randrange(1 << 30)))
        print(f'replay the order with --test_env=TROUPE_SEED={seed}')
        self.rng = random.Random(seed)
        self.pods = [Pod(self, n) for n in range(7)]
        self.serving, self.balancer = [], threading.Lock()
        self.expected, self.errors = dict.fromkeys(KEYS, 0), []

    def publish_names(self):
        lines = [f'{pod.ip} {name}\n' for pod in self.pods if pod.runs()
                 for name in (SERVICE, f'{pod.name}.{SERVICE}', f'db{pod.machine}')]
        with self.names.open('r+', encoding='ascii') as file:  # in place, and never cut short
            file.write(''.join(lines).ljust(2000) + '\n')

    def start(self, pods):
        for pod in self.rng.sample(pods, len(pods)):
            pod.start()
            nodes.await_until('its probe', lambda p=pod: p.get('/healthz') == 'ok', 60)
            self.publish_names()

    def await_ready(self, pods):
        for pod in pods:
            try:
                nodes.await_until(pod.name, lambda p=pod: p.get('/readyz') == 'ok', 240)
            except AssertionError as error:
                self.fail(f'{error}: {pod.get("/readyz")}\n{pod.ctl("hosts")[1]}')
            self.serving.append(pod)

    def stop(self, pod, keeps_volume=True):
        with self.balancer:
            self.serving.remove(pod)
        pod.kill()
        self.publish_names()
        if not keeps_volume:
            shutil.rmtree(pod.volume)


class ResizingTest(PodsTest):

    def write_until(self, stopped):
        """Each answer is the new balance, so it shows a lost or repeated write at once."""
        for turn, key in enumerate(itertools.cycle(KEYS)):
            if stopped.wait(0.002):
                return
            self.expected[key] += 1
            with self.balancer:
                answer = self.serving[turn % len(self.serving)].ask(f'add {key} 1')
            if answer != str(self.expected[key]):
                self.errors.append((key, answer))

    def test_no_request_is_lost_while_all_volumes_are_replaced_and_the_set_shrinks_and_grows(self):
        five = self.pods[:5]
        self.start(five)
        self.await_ready(five)
        stopped = threading.Event()
        writer = threading.Thread(target=self.write_until, args=[stopped], daemon=True)
        writer.start()
        self.addCleanup(stopped.set)
        for pod in reversed(five):
            self.stop(pod, keeps_volume=False)
            self.start([pod])
            self.await_ready([pod])
        first, kept, renewed = self.pods[0], self.pods[3], self.pods[4]
        for pod in kept, renewed:
            self.assertEqual(first.ctl('drain', pod.address)[0], 0)
        self.stop(kept)
        self.stop(renewed, keeps_volume=False)
        self.start(self.pods[3:])
        self.await_ready(self.pods[3:])
        nodes.await_until('seven shares', lambda: all(
            len(json.loads(pod.get('/status'))['groups']) >= 7 for pod in self.pods), 240)
        self.assertTrue(writer.is_alive())
        stopped.set()
        writer.join()
        self.assertEqual(self.errors, [])
        self.assertGreater(min(self.expected.values()), 0)
        self.assertEqual({key: int(renewed.ask(f'get {key}')) for key in KEYS}, self.expected)


class DeployingTest(PodsTest):

    def test_the_unit_founds_a_cluster_whose_hosts_say_whether_they_may_stop(self):
        pods = self.pods[:3]
        for pod in pods:
            pod.arguments = []
            pod.variables = [word.replace('%H', f'db{pod.machine}').replace('%S', pod.volume)
                             .replace('%d/secret', SECRET)
                             for word in re.findall(r'TROUPE_\w+=\S+', UNIT)]
        self.start(pods)
        self.await_ready(pods)
        nodes.await_until('a yes', lambda: pods[0].get('/may-stop') == 'ok', 60)
        self.stop(pods[2])
        self.assertIn('17 of 17 groups have no quorum', pods[0].get('/may-stop'))
        self.assertEqual(pods[0].ctl('may-stop', 'db2:7101')[0], 1)
        nodes.await_until('a yes', lambda: pods[0].ctl('may-stop', 'db3:7101')[0] == 0, 60)

        stranger = self.pods[3]
        self.start([stranger])
        nodes.await_until('the reason', lambda: "belongs to the cluster 'accounts'"
                          in stranger.get('/readyz'), 60)

    def test_init_founds_one_cluster_and_join_finds_it_when_all_addresses_change(self):
        pods = self.pods[:3]

        def start_by_ip():
            for pod in pods:
                pod.arguments = [f'--troupe.address={pod.ip}:7101',
                                 *(a for a in pod.arguments[1:] if 'expect' not in a)]
            self.start(pods)
        start_by_ip()
        nodes.await_until('the reason', lambda: '`ctl init`' in pods[1].get('/readyz'), 60)
        self.assertEqual(pods[1].ctl('init'), (0, 'done\n'))
        self.await_ready(pods)
        self.assertEqual(pods[0].ctl('init')[0], 1)
        self.assertEqual([pods[0].ask(f'add {key} 7') for key in KEYS], ['7'] * len(KEYS))
        for pod in pods:
            self.stop(pod)
            pod.machine += 3
        start_by_ip()
        self.await_ready(pods)
        self.assertEqual([pods[2].ask(f'get {key}') for key in KEYS], ['7'] * len(KEYS))


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
