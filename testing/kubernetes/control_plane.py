"""A real control plane of Kubernetes and CoreDNS, in namespaces that have no route out."""

import http.client
import json
import os
import pathlib
import secrets
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

from testing.process import nodes

ADDRESS = '10.244.0.1'  # of the API server and of DNS, on the bridge of the pods
Object = dict[str, Any]

_CONTROLLERS = ('statefulset,disruption,endpoint,endpointslice,garbagecollector,namespace,job,'
                'cronjob,nodelifecycle,taint-eviction-controller,podgc,persistentvolume-binder,'
                'pvc-protection,pv-protection')
# The cache is kubeadm's. The second block stands for the upstream server.
_COREFILE = """\
.:53 {
  errors
  kubernetes cluster.local {
    kubeconfig kubeconfig lab
    ttl 30
  }
  cache 30
  loadbalance
}
svc:53 {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
"""


def enter() -> None:
    """Starts this program again as process 1 of new namespaces, so that all processes, mounts and
    links end with it. Call it first."""
    if os.getpid() != 1:
        os.execvp('unshare', ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child',
                              '--mount-proc', sys.executable, *sys.argv])


def shell(script: str, folder: pathlib.Path | None = None) -> None:
    subprocess.run(['sh', '-ec', script], cwd=folder, check=True)


def in_background(work: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=work, daemon=True)
    thread.start()
    return thread


def say(text: str) -> None:
    print(f'{time.strftime("%T")} {text}\n', end='', flush=True)


class ControlPlane:

    def __init__(self, programs: pathlib.Path, folder: pathlib.Path, logs: pathlib.Path) -> None:
        assert os.getpid() == 1, 'enter() keeps these mounts and links from the machine'
        self._programs, self._folder, self._logs = programs, folder, logs
        self._token = secrets.token_hex(16)
        self._certificate = folder / 'certs/apiserver.crt'
        self._daemons: list[subprocess.Popen[bytes]] = []
        self.kubeconfig = folder / 'kubeconfig'
        self._write_settings()
        # A bridge without an address of its own takes that of a pod, and loses it with the pod.
        shell(f"""mount -t tmpfs tmpfs /run
                  ip link set lo up
                  ip link add pods address 02:00:00:00:00:01 type bridge
                  ip addr add {ADDRESS}/16 dev pods
                  ip link set pods up
                  openssl genrsa -out accounts.key 2048""", folder)
        self._start('etcd', '--data-dir=/run/etcd', '--election-timeout=5000',
                    '--heartbeat-interval=500')
        self._start('kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', '--cert-dir=certs',
                    f'--advertise-address={ADDRESS}', f'--bind-address={ADDRESS}',
                    '--token-auth-file=tokens', '--service-cluster-ip-range=10.96.0.0/16',
                    '--service-account-issuer=lab', '--service-account-key-file=accounts.key',
                    '--service-account-signing-key-file=accounts.key',
                    '--disable-admission-plugins=ServiceAccount')
        nodes.await_until('the API server', self._answers, 180)
        alone = '--kubeconfig=kubeconfig', '--leader-elect=false', '--secure-port=0'
        self._start('kube-controller-manager', *alone, '--pvclaimbinder-sync-period=2s',
                    f'--controllers={_CONTROLLERS}')
        self._start('kube-scheduler', *alone)
        self._start('coredns')

    def _write_settings(self) -> None:
        (self._folder / 'tokens').write_text(f'{self._token},admin,1,system:masters\n')
        (self._folder / 'Corefile').write_text(_COREFILE)
        self.kubeconfig.write_text(json.dumps({
            'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'lab',
            'users': [{'name': 'lab', 'user': {'token': self._token}}],
            'clusters': [{'name': 'lab', 'cluster': {
                'server': f'https://{ADDRESS}:6443',
                'certificate-authority': str(self._certificate)}}],
            'contexts': [{'name': 'lab', 'context': {'cluster': 'lab', 'user': 'lab'}}]}))

    def _start(self, program: str, *flags: str) -> None:
        with open(self._logs / f'{program}.log', 'wb') as log:
            self._daemons.append(subprocess.Popen(
                [self._programs / program, *flags], cwd=self._folder, stdout=log, stderr=log,
                env={'HOME': str(self._folder)}))

    def _answers(self) -> bool:
        try:
            return self.call('GET', '/api/v1/namespaces/default')['kind'] == 'Namespace'
        except OSError:
            time.sleep(0.5)
            return False

    def _send(self, method: str, path: str, body: Object | None) -> http.client.HTTPResponse:
        server = http.client.HTTPSConnection(
            ADDRESS, 6443, context=ssl.create_default_context(cafile=self._certificate))
        form = 'strategic-merge-patch+json' if method == 'PATCH' else 'json'
        server.request(method, path, json.dumps(body) if body else None, {
            'Authorization': f'Bearer {self._token}', 'Content-Type': f'application/{form}',
            'Connection': 'close'})
        return server.getresponse()

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        """Returns the object, or a Status if the server refuses."""
        with self._send(method, path, body) as response:
            return json.load(response)

    def watch(self, path: str,
              on_change: Callable[[list[Object]], None] = lambda _: None) -> dict[str, Object]:
        """The objects by their uids, kept up to date."""
        objects: dict[str, Object] = {}

        def follow() -> None:
            # Without a version, the server would wait for news from etcd, and time out.
            query = 'watch=1&resourceVersion=0&timeoutSeconds=86400'
            for line in self._send('GET', f'{path}?{query}', None):
                event = json.loads(line)
                assert event['type'] != 'ERROR', event
                uid = event['object']['metadata']['uid']
                if event['type'] == 'DELETED':
                    del objects[uid]
                else:
                    objects[uid] = event['object']
                on_change(list(objects.values()))
        in_background(follow)
        return objects
