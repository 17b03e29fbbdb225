"""Runs the commands of the manual's page "Deploying" on the shipped manifests, under load."""

import base64
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest

from testing.kubernetes import clients, control_plane, kubelet
from testing.kubernetes.control_plane import say
from testing.process import nodes

PAGE = pathlib.Path('tools/docs/guide/deploying.md').read_text(encoding='utf-8')
STEPS = dict(re.findall(r'<!-- run: (\S+) -->\n```sh\n(.*?)```', PAGE, re.DOTALL))
FILES = pathlib.Path('tools/deploy/kubernetes')
STOP_DELAY = int(re.search(r'stop-delay=(\d+)s', (FILES / 'accounts.yaml').read_text())[1])
NAMESPACES = (f'shop-{n}' for n in itertools.count(1))


class OperationsTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.programs = pathlib.Path(os.environ['KUBERNETES_BIN'])
        cls.folder = pathlib.Path(tempfile.mkdtemp(dir=os.environ.get('TEST_TMPDIR')))
        logs = pathlib.Path(os.environ.get('TEST_UNDECLARED_OUTPUTS_DIR', cls.folder))
        image = cls.folder / 'image'
        image.mkdir()
        for file in nodes.CTL, 'tools/examples/accounts', '../local_tools/lib/libstdc++.so.6':
            shutil.copy(file, image)
        cls.plane = control_plane.ControlPlane(cls.programs, cls.folder, logs)
        cls.kubelets = kubelet.Kubelets(cls.plane, image, cls.folder, logs)

    def setUp(self):
        self.namespace, self.variables = next(NAMESPACES), {}
        say(f'\n{self.id()} has the namespace {self.namespace}')
        self.files = shutil.copytree(FILES, self.folder / self.namespace)
        self.kubelets.incidents.clear()
        self.shell("""kubectl create namespace $NS
                      kubectl label namespace $NS pod-security.kubernetes.io/enforce=restricted
                      kubectl config set-context --current --namespace=$NS""")
        self.addCleanup(self.remove_pods)
        self.service = clients.Service(self.plane, self.namespace, 'accounts-api')
        self.follow('install')
        self.await_endpoints(5)
        self.clients = clients.Clients(self.service, self.token())
        self.addCleanup(self.clients.stop)
        self.clients.start()
        self.await_writes()
        self.service.fewest = 5

    def remove_pods(self):
        self.kubelets.powerless.clear()
        self.shell('kubectl delete cronjob,job,statefulset --all')
        nodes.await_until('the end of all pods', lambda: not self.kubelets.running, 180)

    def shell(self, script):
        return subprocess.run(
            ['bash', '-euo', 'pipefail', '-c', script], cwd=self.files, check=True, text=True,
            stdout=subprocess.PIPE, timeout=900,
            env={'PATH': f'{self.programs}:{os.environ["PATH"]}', 'HOME': self.folder,
                 'KUBECONFIG': self.plane.kubeconfig, 'NS': self.namespace,
                 **self.variables}).stdout

    def follow(self, step):
        """Runs a block of the manual, and returns the seconds that it took."""
        say(f'the step "{step}" begins')
        began = time.monotonic()
        self.shell(re.sub(r'kubectl exec (\S+) --', rf'sh {self.folder}/exec-\1', STEPS[step]))
        seconds = time.monotonic() - began
        say(f'FIGURE: the step "{step}" took {seconds:.1f} s')
        return seconds

    def token(self):
        secret = json.loads(self.shell('kubectl get secret accounts-tokens -o json'))
        return base64.b64decode(secret['data']['tokens']).decode().strip()

    def images(self):
        return {pod.name: pod.image for pod in list(self.kubelets.running.values())}

    def await_endpoints(self, count):
        nodes.await_until(f'{count} endpoints', lambda: len(self.service.endpoints()) == count, 180)

    def await_writes(self):
        """Waits for a further acknowledged write of each key."""
        before = self.clients.acknowledged.copy()
        nodes.await_until('writes', lambda: all(
            self.clients.acknowledged[key] > before[key] for key in clients.KEYS), 90)

    def await_shares(self, count):
        def replicas():
            pods = [self.kubelets.pod(f'accounts-{n}').container for n in range(count)]
            return [len(json.loads(pod.get(8371, '/status', 30)[1])['groups']) for pod in pods]
        # 16 shards and the cluster map have three replicas each.
        nodes.await_until('even shares', lambda: time.sleep(1) or (
            sum(shares := replicas()) == 51 and max(shares) - min(shares) <= 1), 240)

    def await_job(self, condition):
        self.shell(f'kubectl wait --for=condition={condition} job/accounts-restore --timeout=3m')

    def log_of_last(self, job):
        logs = self.kubelets.logs.glob(f'{self.namespace}.{job}-*.log')
        return max(logs, key=os.path.getmtime).read_text()

    def assert_balances_between(self, lowest, highest):
        self.assertEqual({key: (lowest[key], balance, highest[key])
                          for key, balance in self.clients.balances().items()
                          if not lowest[key] <= balance <= highest[key]}, {})

    def assert_clients_noticed_nothing(self):
        self.await_writes()
        self.clients.stop()
        say(f'FIGURE: {len(self.clients.failures)} of {len(self.clients.seconds)} writes failed, '
            f'the longest took {max(self.clients.seconds):.2f} s, '
            f'and the Service had at least {self.service.fewest} endpoints')
        self.assertEqual(self.clients.wrong[:10], [])
        self.assert_balances_between(self.clients.acknowledged, self.clients.sent)
        self.assertGreater(self.service.fewest, 0)
        self.assertEqual(self.clients.failures[:10], [])
        self.assertEqual(self.kubelets.incidents, [])

    def test_a_rollout_takes_under_a_minute_beyond_the_delays_of_its_pods(self):
        seconds = self.follow('roll-out')
        self.assertEqual(list(self.images().values()), ['accounts:2'] * 5)
        self.assert_clients_noticed_nothing()
        self.assertLess(seconds - 5 * (kubelet.START_DELAY + STOP_DELAY), 60)

    def test_a_rollout_begins_while_a_node_is_drained(self):
        node = self.kubelets.pod('accounts-0').node
        self.addCleanup(self.shell, f'kubectl uncordon {node}')
        drain = control_plane.in_background(lambda: self.shell(f'kubectl drain {node}'))
        nodes.await_until('the eviction', lambda: self.service.fewest < 5, 60)
        time.sleep(2)
        self.follow('roll-out')
        drain.join()
        self.assertNotEqual(self.kubelets.pod('accounts-0').node, node)
        self.assertEqual(list(self.images().values()), ['accounts:2'] * 5)
        self.assert_clients_noticed_nothing()

    def test_a_rollout_passes_a_node_that_stays_down(self):
        self.kubelets.powerless.add(self.kubelets.pod('accounts-2').node)
        # Requests go to the dead pod until Kubernetes notices, and then wait for their timeouts.
        self.await_endpoints(4)
        self.await_writes()
        self.clients.failures.clear()
        self.clients.seconds.clear()
        self.follow('node-down')
        self.assertEqual(self.images(), {f'accounts-{n}': 'accounts:1' if n == 2 else 'accounts:2'
                                         for n in range(5)})
        self.kubelets.powerless.clear()
        self.await_endpoints(5)
        self.await_shares(5)
        self.assertEqual(list(self.images().values()), ['accounts:2'] * 5)
        self.assert_clients_noticed_nothing()

    def test_the_set_shrinks_and_grows_and_a_second_apply_changes_nothing(self):
        token = self.token()
        for step, count in ('shrink', 3), ('grow', 7):
            self.follow(step)
            nodes.await_until(f'{count} pods', lambda: len(self.images()) == count, 180)
            self.await_endpoints(count)
            self.await_shares(count)
            generation = 'kubectl get statefulset accounts -o jsonpath={.metadata.generation}'
            before = self.shell(generation)
            self.shell('kubectl apply -f .')
            self.assertEqual((self.shell(generation), self.token()), (before, token))
        self.assert_clients_noticed_nothing()

    def test_a_volume_is_replaced(self):
        claim = 'kubectl get pvc data-accounts-1 -o jsonpath={.metadata.uid}'
        old = self.shell(claim)
        self.follow('replace-volume')
        self.assertNotEqual(self.shell(claim), old)
        self.await_shares(5)
        self.assert_clients_noticed_nothing()

    def back_up(self):
        """Has the CronJob make a backup beside as many old ones as it keeps."""
        uid = self.shell('kubectl get pvc accounts-backups -o jsonpath={.metadata.uid}')
        old = [f'202001{day:02}-031700' for day in range(1, 15)]
        for name in old:
            (self.folder / uid / name).mkdir()
        self.shell("""kubectl patch cronjob accounts-backup -p '{"spec":{"schedule":"* * * * *"}}'
            kubectl wait --for=jsonpath={.status.lastScheduleTime} cronjob/accounts-backup \
              --timeout=2m
            kubectl apply -f .
            kubectl wait --for=condition=Complete job --all --timeout=3m""")
        *kept, new = re.search('backups: (.*)', self.log_of_last('accounts-backup'))[1].split()
        self.assertEqual(kept, old[1:])
        return new

    def assert_restore_is_refused(self, reason):
        self.shell('sed "s/NAME-OF-BACKUP/$BACKUP/" once/restore.yaml | kubectl apply -f -')
        self.await_job('Failed')
        self.assertIn(reason, self.log_of_last('accounts-restore'))
        self.shell('kubectl delete job accounts-restore --cascade=foreground')

    def test_the_job_restores_a_backup_of_the_cronjob_and_never_over_data(self):
        before_backup = self.clients.acknowledged.copy()
        self.variables['BACKUP'] = self.back_up()
        after_backup = self.clients.sent.copy()
        self.assert_restore_is_refused('pods of accounts still run')
        self.assert_clients_noticed_nothing()
        self.assertTrue(all(self.clients.acknowledged[key] > after_backup[key]
                            for key in clients.KEYS))
        self.follow('stop-all')
        self.assert_restore_is_refused('not empty')
        self.follow('restore')
        self.await_endpoints(5)
        self.await_shares(5)
        self.assert_balances_between(before_backup, after_backup)
        self.assertEqual(self.kubelets.incidents, [])


if __name__ == '__main__':
    control_plane.enter()
    os.umask(0o022)  # the containers' user reads what root has written
    unittest.main()
