"""The g++ and CMake of tests that build a program as a user does."""

import os


def prefer() -> None:
    """Bazel's PATH has Debian's tools first. A user's shell prefers newer ones in /usr/local."""
    os.environ['PATH'] = f'/usr/local/bin:{os.environ["PATH"]}'
