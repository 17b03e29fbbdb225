"""Plays kube-proxy, and clients of the Service that never repeat a request."""

import collections
import functools
import http.client
import itertools
import random
import threading
import time

from testing.kubernetes.control_plane import ControlPlane, Object, in_background, say

KEYS = [f'account-{n}' for n in range(64)]
_CALLERS = 8
_PROXY_LAG = 1  # seconds until a change of the endpoints takes effect


class Service:
    """`fewest` is the lowest number of ready endpoints since it was last set."""

    def __init__(self, plane: ControlPlane, namespace: str, name: str) -> None:
        self._name = name
        self._history: list[tuple[float, list[tuple[str, int]]]] = [(0, [])]
        self.fewest = 0
        plane.watch(f'/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices', self._note)

    def _note(self, slices: list[Object]) -> None:
        ready = [(endpoint['addresses'][0], each['ports'][0]['port']) for each in slices
                 if each['metadata']['labels']['kubernetes.io/service-name'] == self._name
                 for endpoint in each['endpoints'] or [] if endpoint['conditions']['ready']]
        self.fewest = min(self.fewest, len(ready))
        self._history.append((time.monotonic() + _PROXY_LAG, ready))

    def endpoints(self) -> list[tuple[str, int]]:
        return next(ready for since, ready in reversed(self._history) if since <= time.monotonic())

    def connect(self) -> http.client.HTTPConnection:
        if not (ready := self.endpoints()):
            raise ConnectionRefusedError('the Service has no endpoints')
        ip, port = random.choice(ready)
        # Longer than request-timeout, so that the host's own answer is seen.
        return http.client.HTTPConnection(ip, port, timeout=35)


class Clients:
    """Each write adds a cent. Half of the callers keep their connections.

    A key has one caller, and each answer is the new balance. So a write that is lost or repeated
    shows in `wrong` at the next write of its key. `failures` has the requests without a 200."""

    def __init__(self, service: Service, token: str) -> None:
        self._service, self._token = service, token
        self._stopped = threading.Event()
        self._callers: list[threading.Thread] = []
        self.sent: collections.Counter[str] = collections.Counter()
        self.acknowledged: collections.Counter[str] = collections.Counter()
        self.failures: list[str] = []
        self.wrong: list[str] = []
        self.seconds: list[float] = []  # of each request

    def start(self) -> None:
        self._stopped.clear()
        self._callers = [in_background(functools.partial(self._write, KEYS[n::_CALLERS], n % 2 > 0))
                         for n in range(_CALLERS)]

    def stop(self) -> None:
        self._stopped.set()
        for caller in self._callers:
            caller.join()

    def balances(self) -> dict[str, int]:
        connection = self._service.connect()
        try:
            return {key: self._post(connection, f'/account/{key}/balance', '{}') for key in KEYS}
        finally:
            connection.close()

    def _post(self, connection: http.client.HTTPConnection, path: str, body: str) -> int:
        connection.request('POST', path, body, {'Authorization': f'Bearer {self._token}'})
        response = connection.getresponse()
        text = response.read().decode()
        if response.status != 200:
            raise http.client.HTTPException(f'{response.status} {text}')
        return int(text)

    def _write(self, keys: list[str], keeps_connection: bool) -> None:
        connection = None
        for key in itertools.takewhile(lambda _: not self._stopped.wait(0.05),
                                       itertools.cycle(keys)):
            began = time.monotonic()
            self.sent[key] += 1
            try:
                connection = connection or self._service.connect()
                balance = self._post(connection, f'/account/{key}/add', '{"cents": 1}')
                self.acknowledged[key] += 1
                if not self.acknowledged[key] <= balance <= self.sent[key]:
                    self.wrong.append(f'{key} has {balance} after {self.acknowledged[key]} writes')
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(f'a {"kept" if keeps_connection else "new"} connection to '
                                     f'{connection and connection.host}: {error!r}')
                say(self.failures[-1])
                if connection:
                    connection.close()
            self.seconds.append(time.monotonic() - began)
            # http.client would connect to the same pod again, and a client asks the Service.
            if connection and not (keeps_connection and connection.sock):
                connection.close()
                connection = None
        if connection:
            connection.close()
