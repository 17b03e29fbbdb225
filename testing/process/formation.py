"""The first moments of a new cluster of programs (tools/docs/formation.md#first-start)."""

import json
from collections.abc import Sequence

from testing.process import ctl, nodes, programs


def await_registration(members: Sequence[programs.Member], *ctl_flags: str) -> None:
    """Call it before the first fault. Until all data directories are registered, the cluster may
    be unable to replace its leader; on a busy machine that can be well after the first election."""
    def knows_all(member: programs.Member) -> bool:
        code, output, _ = ctl.run(member.raft_port, *ctl_flags, '--json', 'status')
        if code != ctl.DONE:
            return False
        return len(json.loads(output)['committed_membership']['registered']) == len(members)

    nodes.await_until('all nodes are registered', lambda: all(map(knows_all, members)), 60)
