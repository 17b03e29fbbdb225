"""Uses each feature of feature_service.cc over HTTP, as its client does in C++."""

import contextlib
import http.client
import json
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

KEYS = 64  # each round has one operation for each, and all of them are under way at once
METHODS = {'row': 'add_row', 'call': 'call', 'timer': 'set_timer', 'task': 'start_task',
           'fill': 'fill'}


class Callers(contextlib.ExitStack):
    """A connection for each key."""

    def __init__(self, api: str, prefix: str) -> None:
        super().__init__()
        self.connections = {
            f'{prefix}-{number}': self.enter_context(
                contextlib.closing(http.client.HTTPConnection(api, timeout=120)))
            for number in range(KEYS)}

    def send(self, path: str, text: str | None = None,
             headers: Callable[[str], dict[str, str]] = lambda key: {},
             method: str = 'GET') -> None:
        """KEY in the path stands for the connection's."""
        body = None if text is None else json.dumps({'text': text}, ensure_ascii=False).encode()
        for key, connection in self.connections.items():
            connection.request('POST' if body else method, path.replace('KEY', key), body,
                               headers(key))

    def responses(self) -> dict[str, http.client.HTTPResponse]:
        found = {key: connection.getresponse() for key, connection in self.connections.items()}
        for response in found.values():
            if response.status != 200:
                raise SystemExit(f'{response.status} {response.read()!r}')
        return found

    def ask(self, path: str, text: str | None = None, method: str = 'GET') -> set[bytes]:
        self.send(path, text, method=method)
        return {response.read() for response in self.responses().values()}


def wake_waiters(writers: Callers, waiters: Callers, text: str, rounds: int) -> None:
    tags: dict[str, str] = {}
    for number in range(rounds + 1):
        waiters.send('/box/KEY/read', None,
                     lambda key: {'If-None-Match': tags.get(key, '"none"'), 'Prefer': 'wait=60'})
        if tags:
            writers.ask('/box/KEY/write', f'{number}{text}')
        for key, response in waiters.responses().items():
            response.read()
            tags[key] = response.headers['ETag']


def feed_streams(writers: Callers, readers: Callers, text: str, rounds: int) -> None:
    readers.send('/box/KEY/read', None, lambda key: {'Accept': 'text/event-stream'})
    streams = readers.responses().values()
    for number in range(rounds):
        writers.ask('/box/KEY/write', f'{number}.{text}')
        for stream in streams:
            next(line for line in stream if line.startswith(b'data: "%d.' % number))
    for stream in streams:
        stream.close()


def read_pages(api: str, path: str, following: Callable[[Any], dict[str, str] | None],
               **fields: str) -> None:
    query: dict[str, str] | None = {}
    with contextlib.closing(http.client.HTTPConnection(api, timeout=120)) as connection:
        while query is not None:
            connection.request('GET', f'{path}?{urllib.parse.urlencode(query | fields)}')
            query = following(json.load(connection.getresponse()))


def use(api: str, feature: str, prefix: str, rounds: int, text: str) -> None:
    if feature == 'listing':
        read_pages(api, '/box/list_entities',
                   lambda page: {'after': page['keys'][-1]} if page['has_more'] else None)
    elif feature == 'runs':
        read_pages(api, '/broken_job/list_runs',
                   lambda page: {'after': page['next']} if page['next'] else None, limit='1000')
    elif feature == 'feed':
        read_pages(api, '/box/read_changes',
                   lambda page: None if page['is_caught_up'] else {'cursor': page['cursor']})
    else:
        with Callers(api, prefix) as callers, Callers(api, prefix) as others:
            if feature in ('waiter', 'stream'):
                (wake_waiters if feature == 'waiter' else feed_streams)(
                    callers, others, text, rounds)
            else:
                send_rounds(callers, feature, rounds, text)


def send_rounds(callers: Callers, feature: str, rounds: int, text: str) -> None:
    for number in range(rounds):
        if feature == 'write':
            callers.ask('/box/KEY/write', f'{number}{text}')
        elif feature == 'create':
            callers.ask(f'/box/KEY-{number}/write', text)
        elif feature in ('read', 'scan'):
            callers.ask(f'/box/KEY/{feature}')
        elif feature in ('retry', 'erase'):
            callers.ask(f'/broken_job/KEY-{number}/{feature}', method='POST')
        elif feature == 'run':
            callers.ask(f'/job/KEY-{number}/run', text)
        else:
            callers.ask(f'/box/KEY/{METHODS[feature]}', text)
    if feature in ('call', 'timer', 'task'):
        path = '/box/KEY-target/count' if feature == 'call' else '/box/KEY/count'
        deadline = time.monotonic() + 120
        while callers.ask(path) != {b'%d' % rounds}:
            if time.monotonic() > deadline:
                raise SystemExit(f'not each {feature} has ended')
            time.sleep(0.05)
