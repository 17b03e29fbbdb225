"""Offline commands on mounted volumes, for a node that runs as another user. Needs root."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from testing.process import ctl, disks, nodes

USER = 54321
AS_USER = ('setpriv', f'--reuid={USER}', f'--regid={USER}', '--clear-groups')


class VolumesTest(unittest.TestCase):

    def setUp(self):
        # The user reaches neither Bazel's directories nor the programs there.
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir='/tmp')))
        self.top.chmod(0o755)
        self.dir, self.link = self.top / 'volume', self.top / 'link'
        self.dir.mkdir()
        self.link.symlink_to(self.dir)

    def mount(self, *source, at=None):
        subprocess.check_call(['mount', *source, at or self.dir])
        self.addCleanup(subprocess.call, ['umount', at or self.dir])

    def restore_on_a_new_volume(self, *flags):
        self.mount('--bind', disks.Disk(self).path)
        old = nodes.one_node(self).start()
        old.call('SET', 'k', 'v')
        ctl.do(old, 'backup', f'{self.top}/backup')
        self.node = nodes.member(self, 1, f'--data_dir={self.link}', '--http_address=')
        self.node.wrapper = AS_USER
        self.node.program = shutil.copy(nodes.NODE, self.top)
        self.succeed('restore', self.top / 'backup', f'{self.link}/',
                     f'1=127.0.0.1:{self.node.raft_port}', *flags)
        self.assert_the_user_serves()

    def succeed(self, *words):
        done = ctl.pipe(*words)
        self.assertEqual(done.returncode, ctl.DONE, done)

    def assert_the_user_serves(self):
        others = [p.name for p in (self.dir, *self.dir.rglob('*')) if p.stat().st_uid != USER]
        self.assertEqual(others, ['lost+found'])
        self.assertEqual(self.node.start().call('GET', 'k'), 'v')
        self.assertGreater(self.node.status()['disk']['snapshot_bytes'], 0)
        self.node.kill()

    def test_root_leaves_all_files_to_the_owner(self):
        os.chown(self.top, USER, USER)
        self.restore_on_a_new_volume()
        for command in ('verify', 'log', 'recover'):
            self.succeed(command, '--yes', self.link)
            self.assert_the_user_serves()
        self.succeed('verify', self.dir / 'before-recovery')

    def test_the_user_recovers_below_a_parent_that_it_cannot_write(self):
        self.restore_on_a_new_volume(f'--owner={USER}')
        program = shutil.copy(nodes.CTL, self.top)
        subprocess.check_call([*AS_USER, program, 'recover', '--yes', self.link])
        self.assert_the_user_serves()

    def test_a_read_only_volume_is_verified(self):
        self.restore_on_a_new_volume(f'--owner={USER}')
        subprocess.check_call(['mount', '-o', 'remount,bind,ro', self.dir])
        self.succeed('verify', self.dir)
        self.succeed('log', self.dir)
        self.assertEqual(ctl.pipe('recover', '--yes', self.dir).returncode, ctl.REFUSED)

    def test_a_mount_point_inside_is_refused_before_anything_moves(self):
        self.restore_on_a_new_volume(f'--owner={USER}')
        self.mount('--bind', self.dir / 'log', at=self.dir / 'log')
        self.assertIn(b'is a mount point', ctl.pipe('recover', '--yes', self.dir).stderr)
        self.assert_the_user_serves()

    def test_a_volume_without_a_size_gets_snapshots_only_when_they_are_wanted(self):
        self.mount('-t', 'tmpfs', '-o', 'size=0', 'tmpfs')
        for machine in ('memory', 'rocksdb'):
            node = nodes.member(self, 1, f'--data_dir={self.dir}/{machine}',
                                f'--machine={machine}').start()
            for i in range(200):
                node.call('SET', 'k', i)
            self.assertEqual(node.status()['snapshot_index'], 0)
            self.assertIn('free unknown', ctl.do(node, 'status'))
            ctl.do(node, 'snapshot', '1')


if __name__ == '__main__':
    unittest.main()
