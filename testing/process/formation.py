"""The first moments of a new cluster of programs (tools/docs/layers/formation.md#first-start)."""

import json
from collections.abc import Sequence

from testing.process import ctl, nodes, programs


def await_registration(members: Sequence[programs.Member], *ctl_flags: str) -> None:
    """Call it before the first fault: on a busy machine, registration can end well after the first
    election."""
    def status_of(member: programs.Member) -> object:
        code, output, _ = ctl.run(member.raft_port, *ctl_flags, '--json', 'status')
        return json.loads(output) if code == ctl.DONE else None

    nodes.await_registration(members, status_of)
