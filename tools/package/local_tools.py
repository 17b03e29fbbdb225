"""The g++ and CMake of tests that build a program as a user does."""

import os


def prefer() -> None:
    """Puts those of @local_tools first. A test's PATH has only Debian's, which are too old."""
    os.environ['PATH'] = f'{os.environ["TEST_SRCDIR"]}/local_tools/bin:{os.environ["PATH"]}'
    os.environ['CXX'] = 'g++'
