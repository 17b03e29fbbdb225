"""What the Debian package installs works: its service's own command, settings and completion."""

import configparser
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest

from testing.process import nodes

_DEB = os.path.abspath('tools/package/troupe.deb')


class PackageTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.root = cls.enterClassContext(tempfile.TemporaryDirectory())
        subprocess.run(['dpkg-deb', '--raw-extract', _DEB, cls.root], check=True)

    def _unit(self):
        unit = configparser.ConfigParser(strict=False, interpolation=None)
        unit.optionxform = str
        unit.read(f'{self.root}/lib/systemd/system/troupe.service')
        return unit

    def _start_service(self, data, notify):
        """Runs the command of the unit as systemd does, but below the folder of this test."""
        unit = self._unit()
        self.assertEqual(unit['Service']['Type'], 'notify')
        program, config = unit['Service']['ExecStart'].split()
        port = nodes.free_ports(3)
        settings = pathlib.Path(self.root, 'etc/troupe/node.conf').read_text(encoding='utf-8')
        secret = re.search('^secret_file = (.*)', settings, re.MULTILINE)[1]
        return subprocess.Popen(
            [self.root + program, config.replace('/etc', f'{self.root}/etc')],
            env={'NOTIFY_SOCKET': notify, 'WATCHDOG_USEC': '300000', 'TROUPE_DATA_DIR': data,
                 'TROUPE_SECRET_FILE': self.root + secret,
                 'TROUPE_RAFT_ADDRESS': f'127.0.0.1:{port}',
                 'TROUPE_CLIENT_ADDRESS': f'127.0.0.1:{port + 1}',
                 'TROUPE_HTTP_ADDRESS': f'127.0.0.1:{port + 2}'}), port

    def _configure(self):
        """Runs postinst below the folder of this test, without a new user; returns the secret."""
        script = pathlib.Path(self.root, 'DEBIAN/postinst').read_text(encoding='utf-8')
        script = re.sub(r'^\. .*', 'db_stop() { :; }; adduser() { :; }', script, flags=re.MULTILINE)
        script = re.sub('/(etc|run|var)/', rf'{self.root}/\1/', re.sub('-[og] troupe', '', script))
        subprocess.run(['sh', '-c', script, 'postinst', 'configure'], check=True)
        return pathlib.Path(self.root, 'etc/troupe/secret')

    def test_the_installation_makes_a_private_secret_and_an_upgrade_keeps_it(self):
        secret = self._configure()
        first = secret.read_text(encoding='ascii')
        self.assertRegex(first, r'\A[0-9a-f]{64}\n\Z')
        self.assertEqual(secret.stat().st_mode & 0o777, 0o640)
        self.assertEqual(self._configure().read_text(encoding='ascii'), first)

    def test_the_service_tells_systemd_how_it_is(self):
        secret = self._configure()
        with tempfile.TemporaryDirectory(dir='/tmp') as folder, \
                socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(f'{folder}/notify')
            manager.settimeout(60)

            def await_word(word):
                while manager.recv(100) != word:
                    pass

            node, port = self._start_service(f'{folder}/data', f'{folder}/notify')
            self.addCleanup(node.wait)
            self.addCleanup(node.kill)
            await_word(b'READY=1')
            await_word(b'WATCHDOG=1')
            ctl = [f'{self.root}/usr/bin/troupe-ctl', f'--node=127.0.0.1:{port}',
                   f'--secret_file={secret}']
            self.assertEqual(subprocess.check_output([*ctl, 'leader'], timeout=60), b'1\n')
            node.send_signal(signal.SIGTERM)
            await_word(b'STOPPING=1')
            self.assertEqual(node.wait(timeout=60), 0)

    def test_the_service_outlasts_a_slow_boot(self):
        unit = self._unit()['Unit']
        self.assertIn('time-sync.target', unit['After'].split())
        self.assertEqual(unit['StartLimitIntervalSec'], '0')

    def test_the_package_depends_on_the_program_that_reloads(self):
        program = self._unit()['Service']['ExecReload'].split()[0]
        depends = subprocess.check_output(['dpkg-deb', '--field', _DEB, 'Depends'], text=True)
        self.assertIn({'/bin/kill': 'procps'}[program], depends.split(', '))

    @unittest.skipUnless(shutil.which('systemd-analyze'), 'there is no systemd')
    def test_systemd_understands_the_unit(self):
        unit = f'{self.root}/troupe.service'
        with open(f'{self.root}/lib/systemd/system/troupe.service', encoding='utf-8') as installed:
            text = installed.read()
        with open(unit, 'w', encoding='utf-8') as out:
            out.write(text.replace('/usr/bin', f'{self.root}/usr/bin'))
        run = subprocess.run(['systemd-analyze', 'verify', '--man=no', unit], timeout=60, text=True,
                             check=False, capture_output=True)
        self.assertEqual((run.returncode, run.stderr), (0, ''))

    def test_both_programs_tell_the_version_and_commit_of_the_package(self):
        version = subprocess.check_output(['dpkg-deb', '--field', _DEB, 'Version'], text=True)
        number, _, built = version.strip().partition('+')
        commit = built.split('.', 2)[2] if built else 'not recorded'
        for program in 'troupe-node', 'troupe-ctl':
            command = [f'{self.root}/usr/bin/{program}', '--version']
            said = subprocess.check_output(command, text=True)
            self.assertEqual(said, f'troupe {number} (commit {commit})\n')

    def test_both_programs_load_the_libstdcxx_of_the_package(self):
        for program in 'troupe-node', 'troupe-ctl':
            loaded = subprocess.check_output(['ldd', f'{self.root}/usr/bin/{program}'], text=True)
            self.assertIn(f'libstdc++.so.6 => {self.root}/usr/bin/../lib/troupe/', loaded)

    def test_every_file_has_its_checksum(self):
        subprocess.run(['md5sum', '--check', '--quiet', 'DEBIAN/md5sums'], cwd=self.root,
                       check=True)

    def test_bash_completes_flags_and_commands(self):
        def completed(program, word, before=''):
            script = f'''. {self.root}/usr/share/bash-completion/completions/{program}
                compopt() {{ :; }}
                COMP_WORDS=({program} '{before}' '{word}') COMP_CWORD=2
                _{program.replace('-', '_')} {program} '{word}' '{before}'
                echo "${{COMPREPLY[@]}}"'''
            return subprocess.check_output(['bash', '-uc', script], text=True).split()
        self.assertEqual(completed('troupe-node', '--client_a'), ['--client_address='])
        self.assertEqual(completed('troupe-ctl', 'mem', 'troupe-ctl'), ['members'])
        self.assertEqual(completed('troupe-ctl', 'mem', '='), [], 'files, after a flag')
        self.assertEqual(completed('troupe-ctl', 'mos', 'troupe-ctl'), [], 'the exit codes')
        self.assertEqual(completed('troupe-ctl', 'mem', 'restore'), [], 'files, after a command')
        self.assertEqual(completed('troupe-ctl', '--js'), ['--json'], 'a switch has no value')

    def _purge(self, db_get):
        """Runs postrm below a folder whose data is behind a link; returns what is left of it."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path in 'disk/data', 'var/lib', 'usr/share/debconf':
            (folder / path).mkdir(parents=True)
        (folder / 'var/lib/troupe').symlink_to(folder / 'disk')
        (folder / 'usr/share/debconf/confmodule').write_text(
            f'db_input() {{ :; }}; db_go() {{ :; }}; db_get() {{ {db_get}; }}\n'
            f'db_purge() {{ RET=; ls {folder}/disk; }}\n')
        script = re.sub('/(etc|run|usr|var)/', rf'{folder}/\1/',
                        pathlib.Path(self.root, 'DEBIAN/postrm').read_text())
        said = subprocess.check_output(['sh', '-c', script, 'postrm', 'purge'], text=True)
        self.assertEqual(said, 'data\n', 'the answer is forgotten before anything can fail')
        return os.listdir(folder / 'disk')

    def test_a_purge_deletes_the_data_only_after_a_yes(self):
        self.assertEqual(self._purge('RET=true'), [])
        self.assertEqual(self._purge('RET=false'), ['data'])
        self.assertEqual(self._purge('return 10'), ['data'])


if __name__ == '__main__':
    unittest.main()
