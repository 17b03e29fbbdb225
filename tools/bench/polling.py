"""Waits for the servers of a benchmark."""

import time
from collections.abc import Callable


def wait_until(what: str, holds: Callable[[], object], seconds: float = 1800,
               interval: float = 0.2) -> float:
    """Returns how long it took. A server that does not listen yet is asked again."""
    began, failure = time.monotonic(), ''
    while time.monotonic() < began + seconds:
        try:
            if holds():
                return time.monotonic() - began
        except (ConnectionError, TimeoutError) as error:
            failure = str(error)
        time.sleep(interval)
    raise SystemExit(f'Waited in vain until {what}. {failure}')
