"""New headers that no new source includes, so that clang-tidy must read them alone.

lint_test says when this list must change.
"""

LONE_HEADERS = [
    "actors/protocol/leader/write_spans.h",
    "actors/protocol/server/advice.h",
    "storage/offline/sample_refounding.h",
    "storage/on_rocksdb.h",
    "testing/core/member_samples.h",
    "tools/lint/lone_sample.h",
]
