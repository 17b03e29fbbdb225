"""Plays a container: process 1 of its own namespaces, with a new IP address and its own root.

Every image is the machine's /usr and a folder /app, and its entry point is /app/accounts."""

import base64
import http.client
import itertools
import os
import pathlib
import shlex
import signal
import subprocess

from testing.kubernetes.control_plane import ADDRESS, Object, shell

_NUMBERS = itertools.count()
_PATH = '/app:/usr/bin:/usr/sbin'


class Container:

    def __init__(self, pod: Object, folder: pathlib.Path) -> None:
        number = next(_NUMBERS)
        self.ip = f'10.244.{1 + number // 250}.{2 + number % 250}'
        self._network, self._folder, self._root = f'pod{number}', folder, folder / 'root'
        self._name, self._namespace = pod['metadata']['name'], pod['metadata']['namespace']
        self._spec = pod['spec']
        self._main, = self._spec['containers']
        self._parent: subprocess.Popen[bytes] | None = None

    def store(self, name: str, secret: dict[str, str]) -> pathlib.Path:
        """Returns a folder with a file for each key of the Secret."""
        (self._folder / name).mkdir(parents=True, exist_ok=True)
        for key, value in secret.items():
            (self._folder / name / key).write_bytes(base64.b64decode(value))
        return self._folder / name

    def start(self, image: pathlib.Path, volumes: dict[str, pathlib.Path],
              log: pathlib.Path) -> None:
        self._make_sandbox()
        mounts = [(pathlib.Path('/usr'), '/usr', True), (image, '/app', True)]
        mounts += [(volumes[mount['name']], mount['mountPath'], mount.get('readOnly', False))
                   for mount in self._main['volumeMounts']]
        script = [f'mkdir -p .{target}; mount -o bind,{"ro" if read_only else "rw"} '
                  f'{shlex.quote(str(source))} .{target}' for source, target, read_only in mounts]
        user = self._spec['securityContext']['runAsUser']
        script += ['for d in null urandom; do touch dev/$d; mount --bind /dev/$d dev/$d; done',
                   'mount -t proc proc proc', f'hostname {self._name}',
                   f'exec /usr/sbin/chroot --userspec={user}:{user} . '
                   + shlex.join(self._command())]
        with log.open('ab') as output:
            self._parent = subprocess.Popen(
                ['nsenter', f'--net=/run/netns/{self._network}', 'unshare', '--mount', '--uts',
                 '--pid', '--fork', 'sh', '-ec', '\n'.join(script)],
                cwd=self._root, stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def _make_sandbox(self) -> None:
        (self._root / 'etc').mkdir(parents=True, exist_ok=True)
        (self._root / 'etc/resolv.conf').write_text(
            f'search {self._namespace}.svc.cluster.local svc.cluster.local cluster.local\n'
            f'nameserver {ADDRESS}\noptions ndots:5\n')
        names = self._name
        if 'subdomain' in self._spec:
            names = f'{names}.{self._spec["subdomain"]}.{self._namespace}.svc.cluster.local {names}'
        (self._root / 'etc/hosts').write_text(f'127.0.0.1 localhost\n{self.ip} {names}\n')
        net = self._network
        shell(f"""mkdir -p dev proc
                  for d in bin lib lib64; do ln -sfn usr/$d $d; done
                  cp -a /etc/ld.so.cache /etc/alternatives etc/
                  ip netns add {net}
                  ip link add {net} type veth peer name eth0 netns {net}
                  ip link set {net} master pods up
                  ip -n {net} addr add {self.ip}/16 dev eth0
                  ip -n {net} link set eth0 up
                  ip -n {net} link set lo up""", self._root)

    def _variables(self) -> dict[str, str]:
        fields = {'metadata.name': self._name, 'metadata.namespace': self._namespace}
        variables = {'PATH': _PATH, 'LD_LIBRARY_PATH': '/app'}
        for each in self._main['env']:
            variables[each['name']] = (each['value'] if 'value' in each
                                       else fields[each['valueFrom']['fieldRef']['fieldPath']])
        return variables

    def _in_environment(self, *words: str) -> list[str]:
        return ['env', '-i', *(f'{name}={value}' for name, value in self._variables().items()),
                *words]

    def _command(self) -> list[str]:
        words: list[str] = self._main.get('command', ['/app/accounts']) + self._main.get('args', [])
        for name, value in self._variables().items():
            words = [word.replace(f'$({name})', value) for word in words]
        return self._in_environment(*words)

    def _pid(self) -> int | None:
        assert self._parent is not None
        found = subprocess.run(['pgrep', '-P', str(self._parent.pid)], capture_output=True,
                               check=False).stdout
        return int(found) if found else None

    def _send(self, how: signal.Signals) -> None:
        if self.runs() and (pid := self._pid()):
            os.kill(pid, how)

    def runs(self) -> bool:
        return self._parent is not None and self._parent.poll() is None

    def terminate(self) -> None:
        self._send(signal.SIGTERM)

    def remove(self) -> int:
        """Returns the exit code. The link goes first, so that peers hear nothing of a kill."""
        assert self._parent is not None
        shell(f'ip link del {self._network}; ip netns del {self._network}')
        self._send(signal.SIGKILL)
        return self._parent.wait()

    def exec_script(self) -> str:
        """A script that runs its arguments in the container, as `kubectl exec` does."""
        return (f'exec nsenter -t {self._pid()} --net --mount --uts --pid --root --wd '
                f'{shlex.join(self._in_environment())} "$@"\n')

    def get(self, port: int, path: str, timeout: float) -> tuple[int, str]:
        connection = http.client.HTTPConnection(self.ip, port, timeout=timeout)
        try:
            connection.request('GET', path, headers={'Connection': 'close'})
            response = connection.getresponse()
            return response.status, response.read().decode().strip()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        finally:
            connection.close()
