"""The CMake project that the README shows, with the example bank, in a temporary folder."""

import pathlib
import re
import subprocess
import tempfile
import unittest

from tools.lint import source_tree

_FETCH = re.compile(r'(include\(FetchContent.*MakeAvailable\(troupe\))', re.DOTALL)
# The project has files named like Troupe's on every include path, and warnings are errors.
# Debian 12's Abseil causes a #warning in g++ 16.
_OWN_SETTINGS = ('include_directories(BEFORE .)\n'
                 'add_compile_options(-Wall -Wextra -Werror -Wno-cpp)\n')
_BANK = 'add_executable(bank bank.cc)\ntarget_link_libraries(bank troupe::troupe)\n'
_OWN_FILES = ('actors/node.h', 'proto/ids.h', 'proto/wire.pb.h', 'storage/log_storage.h')


class Project:

    def __init__(self, test: unittest.TestCase, get_troupe: str = '') -> None:
        """`get_troupe` replaces the README's lines, which here fetch HEAD of this clone."""
        self.folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        blocks = dict(re.findall(r'```(cmake|cpp)\n(.*?)```', source_tree.read('README.md'), re.S))
        start, fetch, rest = _FETCH.split(blocks['cmake'])
        fetch = fetch.replace('TAG main', 'TAG HEAD').replace('/srv/troupe', source_tree.ROOT)
        self.append('CMakeLists.txt', start + _OWN_SETTINGS + (get_troupe or fetch) + rest)
        self.append('counter.cc', blocks['cpp'])
        self.append('CMakeLists.txt', _BANK)
        # CAF 1.x deprecates `request`, which is all that 0.17 has.
        self.append('bank.cc', '#pragma GCC diagnostic ignored "-Wdeprecated-declarations"\n')
        self.append('bank.cc', source_tree.read('tools/examples/bank.cc'))
        for name in _OWN_FILES:
            self.append(name, '#error "Troupe has included a file of the program"\n')

    def append(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(exist_ok=True)
        with open(self.folder / name, 'a', encoding='utf-8') as file:
            file.write(text)

    def cmake(self, *words: str) -> str:
        """Returns its output, or raises an AssertionError with it."""
        done = subprocess.run(['cmake', *words], cwd=self.folder, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode != 0:
            raise AssertionError(done.stdout[-20000:])
        return done.stdout
