"""What clients asked of the cluster, when, and what it answered."""

import dataclasses
import enum
import math


class Kind(enum.Enum):
    READ = enum.auto()
    WRITE = enum.auto()
    CAS = enum.auto()  # compare-and-set; it returns the value that it found


class Outcome(enum.Enum):
    OK = enum.auto()
    REFUSED = enum.auto()  # It has no effect, ever.
    UNKNOWN = enum.auto()  # It may take effect at any time after its start, or never.


@dataclasses.dataclass(frozen=True, eq=False)
class Operation:
    """One command. A value of None stands for an absent key."""

    kind: Kind
    start: float  # before it was sent
    end: float  # after the reply, or when the client gave up
    outcome: Outcome = Outcome.OK
    key: str = 'k'
    value: str | None = None  # to be written; no two operations have the same
    expected: str | None = None  # by a CAS
    found: str | None = None  # the reply to a read or a CAS
    mode: str = ''  # of a read
    node: int = 0

    @property
    def deadline(self) -> float:
        """The latest time at which it can have taken effect."""
        return self.end if self.outcome is Outcome.OK else math.inf

    @property
    def seen(self) -> str | None:
        """The value before a read or a CAS, given that it took effect."""
        return self.found if self.outcome is Outcome.OK else self.expected

    @property
    def writes(self) -> bool:
        """Whether it changed the value, given that it took effect."""
        return self.kind is Kind.WRITE or (self.kind is Kind.CAS and self.seen == self.expected)

    @property
    def label(self) -> str:
        """The name under which it is counted if it succeeded."""
        if self.kind is Kind.CAS:
            return 'cas' if self.writes else 'cas without a match'
        return f'{self.mode} read' if self.kind is Kind.READ else 'write'

    def __str__(self) -> str:
        request = {Kind.READ: f'{self.mode} read {self.key}',
                   Kind.WRITE: f'write {self.key} = {self.value}',
                   Kind.CAS: f'cas {self.key} = {self.value} if {self.expected}'}[self.kind]
        has_result = self.outcome is Outcome.OK and self.kind is not Kind.WRITE
        reply = f'found {self.found or "nothing"}' if has_result else self.outcome.name.lower()
        return f'{self.start:11.6f} to {self.end:11.6f}  node {self.node}  {request}: {reply}'
