"""moved_tests: keeps the labels of released tests that share another test's program."""

def moved_tests(names, now):
    """Each of `names` runs the tests `now`. As manual suites, they get no test past a tag filter."""
    for name in names:
        native.test_suite(name = name, tags = ["manual"], tests = now)
