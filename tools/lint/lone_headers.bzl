"""New headers that no new source includes, so that clang-tidy must read them alone.

lint_test says when this list must change.
"""

LONE_HEADERS = [
    "actors/leader/write_spans.h",
    "actors/server/advice.h",
    "actors/state/commit_notifier.h",
    "storage/offline/sample_refounding.h",
    "testing/core/member_samples.h",
    "tools/lint/lone_sample.h",
]
