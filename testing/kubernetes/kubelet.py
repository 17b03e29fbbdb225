"""Plays the nodes, their kubelets, and a provisioner of volumes that any node can attach."""

import os
import pathlib
import random
import threading
import time
from collections.abc import Callable

from testing.kubernetes.container import Container
from testing.kubernetes.control_plane import ControlPlane, Object, in_background, say

NODES = [f'node-{n}' for n in range(1, 9)]
START_DELAY = 2  # seconds to attach a volume and make a sandbox


def _now() -> str:
    return time.strftime('%FT%TZ', time.gmtime())


class Kubelets:
    """`incidents` has what a real kubelet would mend by force. This one only records that."""

    def __init__(self, plane: ControlPlane, image: pathlib.Path, folder: pathlib.Path,
                 logs: pathlib.Path) -> None:
        self.plane, self.image, self.folder, self.logs = plane, image, folder, logs
        self.powerless: set[str] = set()
        self.incidents: list[str] = []
        self.running: dict[str, Pod] = {}
        self.pods = plane.watch('/api/v1/pods')
        self._claims = plane.watch('/api/v1/persistentvolumeclaims')
        for node in NODES:
            plane.call('POST', '/api/v1/nodes',
                       {'metadata': {'name': node, 'labels': {'kubernetes.io/hostname': node}}})
        in_background(self._send_heartbeats)
        in_background(self._follow)

    def pod(self, name: str) -> 'Pod':
        return next(pod for pod in list(self.running.values()) if pod.name == name)

    def _send_heartbeats(self) -> None:
        while True:
            for node in set(NODES) - self.powerless:
                self.plane.call('PATCH', f'/api/v1/nodes/{node}/status', {'status': {
                    'capacity': {'cpu': '8', 'memory': '32Gi', 'pods': '110'},
                    'conditions': [
                        {'type': 'Ready', 'status': 'True', 'lastHeartbeatTime': _now()}]}})
            time.sleep(10)

    def _follow(self) -> None:
        while True:
            for uid, claim in list(self._claims.items()):
                if not (self.folder / uid).exists():
                    self._provide(claim, self.folder / uid)
            for uid, pod in list(self.pods.items()):
                node = pod['spec'].get('nodeName')
                if node and node not in self.powerless and uid not in self.running:
                    self.running[uid] = Pod(self, pod)
                    in_background(self.running[uid].live)
            time.sleep(0.1)

    def _provide(self, claim: Object, volume: pathlib.Path) -> None:
        (volume / 'lost+found').mkdir(parents=True)
        self.plane.call('POST', '/api/v1/persistentvolumes', {
            'metadata': {'name': volume.name},
            'spec': {'capacity': claim['spec']['resources']['requests'],
                     'accessModes': claim['spec']['accessModes'],
                     'hostPath': {'path': str(volume)},
                     'claimRef': {key: claim['metadata'][key]
                                  for key in ('name', 'namespace', 'uid')}}})


class Pod:
    """A pod with one container, from its start on a node until its object is gone."""

    def __init__(self, kubelets: Kubelets, pod: Object) -> None:
        self._kubelets, self._pod, self._spec = kubelets, pod, pod['spec']
        self._main, = self._spec['containers']
        self._uid, self._namespace, self.name = (
            pod['metadata'][key] for key in ('uid', 'namespace', 'name'))
        self._api = f'/api/v1/namespaces/{self._namespace}'
        self._reporting = threading.Lock()
        self.node, self.image = self._spec['nodeName'], self._main['image']
        self.log = kubelets.logs / f'{self._namespace}.{self.name}.log'
        self.container = Container(pod, kubelets.folder / self._uid)

    def live(self) -> None:
        try:
            code = self._run() if self._pause(START_DELAY) else 0
        except Exception as error:
            self._incident(f'cannot be run: {error!r}')
            raise
        self._report('Failed' if code else 'Succeeded', {'terminated': {'exitCode': code}})
        self._pause(float('inf'))
        while self._is_powerless():
            time.sleep(0.1)
        if self._must_end():
            self._kubelets.plane.call('DELETE', f'{self._api}/pods/{self.name}', {
                'gracePeriodSeconds': 0, 'preconditions': {'uid': self._uid}})
            while self._uid in self._kubelets.pods:
                time.sleep(0.05)
        del self._kubelets.running[self._uid]

    def _run(self) -> int:
        self.container.start(self._kubelets.image, self._volumes(), self.log)
        say(f'{self.name} starts {self.image} on {self.node} at {self.container.ip}')
        self._pause(1)  # a kubelet learns of a container by listing them once a second
        (self._kubelets.folder / f'exec-{self.name}').write_text(self.container.exec_script())
        self._set_ready('readinessProbe' not in self._main)
        if 'readinessProbe' in self._main:
            in_background(lambda: self._probe('readinessProbe', False, self._set_ready))
        if 'livenessProbe' in self._main:
            in_background(lambda: self._probe('livenessProbe', True, self._set_alive))
        if not self._pause(float('inf'), until=lambda: not self.container.runs()):
            self._stop()
        elif self._spec['restartPolicy'] == 'Always':
            self._incident('has exited by itself')
        code = self.container.remove()
        say(f'{self.name} exits with {code}')
        if code and self._spec['restartPolicy'] == 'Always' and not self._is_powerless():
            self._incident(f'has exited with {code}')
        return code

    def _stop(self) -> None:
        if self._is_powerless():
            return
        say(f'{self.name} gets SIGTERM')
        self.container.terminate()
        limit = time.monotonic() + self._spec['terminationGracePeriodSeconds']
        while self.container.runs() and time.monotonic() < limit:
            time.sleep(0.05)
        if self.container.runs():
            self._incident('has outlasted its grace period')

    def _volumes(self) -> dict[str, pathlib.Path]:
        found, call = {}, self._kubelets.plane.call
        group = self._spec['securityContext']['fsGroup']
        for volume in self._spec['volumes']:
            if 'secret' in volume:
                secret = call('GET', f'{self._api}/secrets/{volume["secret"]["secretName"]}')
                path = self.container.store(volume['name'], secret['data'])
            else:
                name = volume['persistentVolumeClaim']['claimName']
                claim = call('GET', f'{self._api}/persistentvolumeclaims/{name}')
                path = self._kubelets.folder / claim['metadata']['uid']
                os.chown(path, 0, group)
                path.chmod(0o2775)
            found[volume['name']] = path
        return found

    def _probe(self, kind: str, verdict: bool, on_change: Callable[[bool], None]) -> None:
        probe, dissent = self._main[kind], 0
        time.sleep(random.random() * probe['periodSeconds'])
        while self.container.runs():
            due = time.monotonic() + probe['periodSeconds']
            status, text = self.container.get(probe['httpGet']['port'], probe['httpGet']['path'],
                                              probe['timeoutSeconds'])
            dissent = dissent + 1 if (status == 200) != verdict else 0
            if dissent == probe['failureThreshold' if verdict else 'successThreshold']:
                verdict, dissent = not verdict, 0
                say(f'{self.name} has a new verdict of its {kind}: {text}')
                on_change(verdict)
            time.sleep(max(0, due - time.monotonic()))

    def _set_alive(self, is_alive: bool) -> None:
        if not is_alive and not self._must_end():
            self._incident('has failed its liveness probe')

    def _set_ready(self, is_ready: bool) -> None:
        self._report('Running', {'running': {}}, is_ready)

    def _report(self, phase: str, state: Object, is_ready: bool = False) -> None:
        # A probe that ends late must not report a pod as running again.
        with self._reporting:
            if self._is_powerless() or (phase == 'Running' and not self.container.runs()):
                return
            self._kubelets.plane.call('PATCH', f'{self._api}/pods/{self.name}/status', {
                'metadata': {'uid': self._uid},
                'status': {
                    'phase': phase,
                    'podIP': self.container.ip,
                    'podIPs': [{'ip': self.container.ip}, {'$patch': 'replace'}],
                    'conditions': [
                        {'type': kind, 'status': str(is_ready), 'lastTransitionTime': _now()}
                        for kind in ('ContainersReady', 'Ready')],
                    'containerStatuses': [{
                        'name': self._main['name'], 'image': self.image, 'imageID': '',
                        'ready': is_ready, 'restartCount': 0, 'state': state}]}})

    def _incident(self, text: str) -> None:
        self._kubelets.incidents.append(f'{self.name} {text}')
        say(f'{self.name} {text}')

    def _is_powerless(self) -> bool:
        return self.node in self._kubelets.powerless

    def _must_end(self) -> bool:
        pod = self._kubelets.pods.get(self._uid)
        return self._is_powerless() or pod is None or 'deletionTimestamp' in pod['metadata']

    def _pause(self, seconds: float, until: Callable[[], bool] = lambda: False) -> bool:
        """Returns False, and early, if the pod must end."""
        limit = time.monotonic() + seconds
        while time.monotonic() < limit and not self._must_end() and not until():
            time.sleep(0.05)
        return not self._must_end()
