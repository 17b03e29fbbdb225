"""split_test: one GoogleTest program as two tests, so that a run can omit its slow cases."""

load("@rules_cc//cc:defs.bzl", "cc_test")

def split_test(name, slow_name, slow_cases, slow_tag, deps, tags = [], **kwargs):
    """The test `slow_name` runs `slow_cases`, and the test `name` all others.

    Args:
      name: of the quicker test.
      slow_name: of the other.
      slow_cases: patterns of GoogleTest's filter.
      slow_tag: `ci` or `long_checks`.
      deps: libraries with the cases, and with `alwayslink`.
      tags: of the test `name`.
      **kwargs: further attributes of both tests.
    """
    slow = ":".join(slow_cases)
    for test, own_tags, cases in [(name, tags, "-" + slow), (slow_name, [slow_tag], slow)]:
        # Unlike an argument, this variable gives way to --test_filter.
        env = {"TESTBRIDGE_TEST_ONLY": cases}
        cc_test(name = test, env = env, tags = own_tags, deps = deps, **kwargs)
