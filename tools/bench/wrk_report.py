"""Reads what wrk prints."""

import re


def rate_and_count(report: str) -> tuple[float, int]:
    """Of the responses. Exits if a request has failed, so that such a run gives no figure."""
    if 'Non-2xx' in report or 'Socket errors' in report:
        raise SystemExit(report)
    return (float(re.findall(r'Requests/sec: +(\S+)', report)[0]),
            int(re.findall(r'(\d+) requests in', report)[0]))
