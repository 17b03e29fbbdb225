"""CMake builds the README's project, and its bank survives the kill of each node (README.md)."""

import os
import shlex
import shutil
import subprocess
import unittest

from testing.process import formation, nodes, programs
from tools.cmake.project import Project

_OPTIONS = shlex.split(os.environ.get('CMAKE_OPTIONS', ''))
_SYSROOT = os.environ.get('ARM64_SYSROOT')

_PLUGIN = '''#include <troupe/storage/on_rocksdb.h>
#include <troupe/testing/kit/kit.h>
#include "storage/on_disk.h"
bool opens() { return troupe::storage::open_on_rocksdb("data", troupe::node_id(1)).ok(); }
'''
_PLUGIN_TARGETS = '''add_library(plugin SHARED plugin.cc)
target_link_libraries(plugin PRIVATE troupe::troupe)
add_executable(plugin_host plugin_host.cc)
target_link_libraries(plugin_host plugin)
'''


def build(project, *options):
    project.cmake('-B', 'build', *_OPTIONS, *options)
    project.cmake('--build', 'build', f'--parallel={os.cpu_count()}')
    return f'{project.folder}/build'


class BuildTest(unittest.TestCase):

    def survives_each_kill(self, *commands):
        """Returns the raft port of the first node."""
        port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        members = [programs.Member(self, '', i + 1, port + i, f'--troupe.cluster={cluster}')
                   for i in range(3)]
        for member, command in zip(members, commands):
            member.command[:1] = command
            member.start()
        formation.await_registration(members)
        self.assertEqual([member.ask('ann 1') for member in members], ['1', '2', '3'])
        for i, victim in enumerate(members):
            victim.kill()
            self.assertEqual(members[i - 1].ask('ann 1'), str(4 + i))
            self.assertEqual(victim.start().ask('ann 0'), str(4 + i))
        return port

    def test_fetched_and_installed(self):
        fetched, finding = Project(self), Project(self, 'find_package(troupe 0.5 REQUIRED)')
        built = build(fetched, '-DTROUPE_INSTALL=ON', '-DTROUPE_WITH_ROCKSDB=ON')
        port = self.survives_each_kill(*[[f'{built}/bank']] * 3)

        prefix = f'{finding.folder}/installed'
        fetched.cmake('--install', 'build', '--prefix', prefix)
        shutil.rmtree(built)
        ctl = [f'{prefix}/bin/troupe-ctl', f'--node=127.0.0.1:{port}']
        nodes.await_until('health', lambda: subprocess.call([*ctl, 'health']) == 0)
        with open(f'{prefix}/include/troupe/proto/version_check.h', encoding='utf-8') as header:
            self.assertRegex(header.read(), r'TROUPE_BUILT_WITH "Abseil \d+.*\n#include .*\n$')

        finding.append('CMakeLists.txt', _PLUGIN_TARGETS)
        finding.append('plugin.cc', _PLUGIN)
        finding.append('plugin_host.cc', 'bool opens();\nint main() { return opens() ? 0 : 1; }\n')
        built = build(finding, f'-Dtroupe_ROOT={prefix}')
        self.assertEqual(subprocess.call(f'{built}/plugin_host', cwd=built), 0)
        self.survives_each_kill([f'{built}/bank'], [f'{built}/bank'], ['tools/examples/bank'])

    @unittest.skipUnless(_SYSROOT, 'ARM64_SYSROOT is not set')
    def test_arm64_beside_two_native_nodes(self):
        built = build(Project(self), f'--toolchain={_SYSROOT}/toolchain.cmake')
        self.survives_each_kill(['qemu-aarch64', '-L', _SYSROOT, f'{built}/bank'],
                                ['tools/examples/bank'], ['tools/examples/bank'])


if __name__ == '__main__':
    unittest.main()
